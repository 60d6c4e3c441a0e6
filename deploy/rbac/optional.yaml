# Optional additions to control-plane.yaml. Grant them only to cluster administrators: each of them is enough to take
# over the cluster. Without them, the report names the evidence that it lacks.

# pods/exec runs etcdctl in an etcd pod, for the member list, the Raft status and the alarms.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd-check-optional
  namespace: kube-system
rules:
  - apiGroups: ['']
    resources: [pods/exec]
    verbs: [get, create] # get for WebSocket, create for SPDY
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd-check-optional
  namespace: kube-system
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcd-check-optional }
subjects:
  - { kind: ServiceAccount, name: etcd-check, namespace: kube-system }
---
# nodes/proxy reads CPU throttling, memory use and the current state of a static pod from the kubelet.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-check-optional
rules:
  - apiGroups: ['']
    resources: [nodes/proxy]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: etcd-check-optional
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcd-check-optional }
subjects:
  - { kind: ServiceAccount, name: etcd-check, namespace: kube-system }
