apiVersion: v1
kind: Service
metadata:
  name: bench-node
spec:
  clusterIP: None
  publishNotReadyAddresses: true # members must resolve each other before they can become ready
  selector: { app: bench-node }
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
