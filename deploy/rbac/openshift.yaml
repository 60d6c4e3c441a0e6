# The minimal permissions for `bench check --kube --namespace openshift-etcd`.
#
# On OpenShift, even etcd's metrics need a client certificate. That certificate can read and write all of etcd's data,
# including every Secret, so grant this role only to cluster administrators.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-check
  namespace: openshift-etcd
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd-check
  namespace: openshift-etcd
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
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [etcd-client]
    verbs: [get]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [etcd-ca-bundle]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd-check
  namespace: openshift-etcd
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcd-check }
subjects:
  - { kind: ServiceAccount, name: etcd-check, namespace: openshift-etcd }
