# The members have no TLS or authentication, so any pod that reaches them can read and write all keys.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bench-node
spec:
  podSelector:
    matchLabels: { app: bench-node }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 2379 }]
      from:
        - podSelector: {} # this namespace; add a namespaceSelector for clients or a Prometheus in another one
    - ports: [{ port: 2380 }]
      from:
        - podSelector:
            matchLabels: { app: bench-node }
