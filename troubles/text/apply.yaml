# How to apply a change of settings. src/troubles/template.ts describes the syntax.
rollOut: Take the next steps on one member at a time, the leader last. If the cluster has only one member, plan for downtime.
plain: 'Set these flags and environment variables, in place of any current value:'
replace: 'In {file}, change only {count|this value|these values}:'
newValue: '{name} from {before} to {after}[ (line {line})]'
# By the syntax of the new lines.
add:
  key: 'Add to {file} (durations are in nanoseconds):'
  flag: "In {file}, add to etcd's flags:"
  variable: 'In {file}, add to the environment variables:'
  unitVariable: 'In {file}, add to the Service section:'
  processVariable: "Add to etcd's environment, such as with Environment= in its unit ({file} cannot set Go variables):"
  podFlag: 'In {file}, add after the last flag of the etcd container:'
  podVariable: 'In {file}, add under "env:" of the etcd container (create that key if it is missing):'
  composeVariable: 'In {file}, add under "environment:" of each etcd service (in a list, write "- NAME=value"):'
  extraArgs: 'In {file}, add under etcd.local.extraArgs (before v1beta4, write NAME: "value"):'
  extraEnvs: 'In {file}, add under etcd.local.extraEnvs, which needs v1beta4:'
kubeadm: 'So that "kubeadm upgrade" keeps the change, run "kubectl -n kube-system edit configmap kubeadm-config" once, and {isManifest|set this|make the same change} under etcd.local.{isManifest| Before v1beta4, extraArgs is a map, and variables must be added to the manifest again after each upgrade.|}'
wait: '{restart}. Continue when "sudo bench check --endpoints local" shows that all members are healthy.'
restart:
  unit: 'run "systemctl daemon-reload && systemctl restart {unit}"'
  variables: restart its service
  static-pod: the kubelet restarts etcd when you save the manifest
  pod: apply the manifest, and let Kubernetes replace the pod
  compose: run "docker compose up -d SERVICE"
  kubeadm: run "kubeadm init phase etcd local --config FILE" on its node
  other: restart etcd
rollBack: 'To roll back, undo the edits in the same way.{isKubeadm| Revert the ConfigMap too. Keep no backup copy in /etc/kubernetes/manifests: the kubelet would run it.|}'
