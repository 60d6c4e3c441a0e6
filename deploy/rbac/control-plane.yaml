# The minimal permissions for `bench check --kube`. Apply this file as it is, or bind the roles to your own users.
#
# The etcd pods use the host's network, so pods/portforward reaches every loopback port of the control-plane nodes.
# On OpenShift, use openshift.yaml instead.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-check
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd-check
  namespace: kube-system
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd-check
  namespace: kube-system
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcd-check }
subjects:
  - { kind: ServiceAccount, name: etcd-check, namespace: kube-system }
---
# For control planes without etcd pods: k3s, Talos and managed services.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: etcd-check
rules:
  - nonResourceURLs: [/metrics, /readyz, /version]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: etcd-check
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: etcd-check }
subjects:
  - { kind: ServiceAccount, name: etcd-check, namespace: kube-system }
