# The minimal permissions for `bench check --kube --namespace milvus`, as an example of an application's etcd.
# Replace the namespace and the resourceNames with your own. If the pods have CPU or memory limits, only the nodes/proxy
# permission of optional.yaml shows their throttling and memory use.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-check
  namespace: milvus
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd-check
  namespace: milvus
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list]
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  - apiGroups: ['']
    resources: [pods/portforward]
    verbs: [get, create] # get for WebSocket, create for SPDY
  - apiGroups: ['']
    resources: [events]
    verbs: [list]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get]
  # Only the objects that hold etcd's password, client certificate and CA. bench never lists Secrets.
  - apiGroups: ['']
    resources: [secrets, configmaps]
    resourceNames: [milvus-etcd, milvus-etcd-client-tls]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd-check
  namespace: milvus
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcd-check }
subjects:
  - { kind: ServiceAccount, name: etcd-check, namespace: milvus }
