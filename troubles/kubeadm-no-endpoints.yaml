told: kubeadm could not read the etcd endpoints from the etcd pods
why: kubeadm finds the members through the annotation kubeadm.kubernetes.io/etcd.advertise-client-urls. It could not list the etcd pods, found none, or found one without this annotation.
remedy: Run "kubectl -n kube-system get pod -l component=etcd -o yaml", and check the annotation of each pod. If etcd is external, the ConfigMap kubeadm-config must have an etcd.external section.
effect: none
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'could not retrieve the list of etcd endpoints'
    - 'cannot infer etcd advertise client URL'
  examples:
    - 'error execution phase check-etcd: could not retrieve the list of etcd endpoints: timed out waiting for the condition'
