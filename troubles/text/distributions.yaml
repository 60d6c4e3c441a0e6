# Kubernetes distributions. Steps and traps are printed as shell comments, which zsh runs: use no apostrophes, semicolons or redirections.
standalone: standalone etcd
runBy: '{distribution} runs this etcd (configuration: {settings}){isUntested|, and bench has no tested procedure for it|}'
unidentified: 'this etcd belongs to a Kubernetes distribution that bench cannot identify: follow only the steps for yours'
either: '{first} or {second}'
alternative: if it is {names}, {where}
alternativeLine: 'if it is {distribution}: {line}'

# Why the steps for a standalone etcd are wrong there.
danger:
  secondCluster: A member that starts without data can form a second cluster.
  rancher: 'A server that starts without its data, and without "server:" in {file}, creates a new, empty Kubernetes cluster.'
  talos: A second "talosctl bootstrap" creates a new, empty Kubernetes cluster.
  k0s: A controller that starts without its data and without a join token creates a new, empty Kubernetes cluster.
  openshift: The etcd operator manages the configuration of etcd, and overwrites manual changes.
  kops: In kops, etcd-manager manages the configuration of etcd, and overwrites manual changes.
  bitnami: The chart manages the configuration of etcd, and overwrites manual changes.

# Where the flags of etcd are set.
settings:
  rancher: etcd-arg in {file}
  talos: cluster.etcd.extraArgs in the machine configuration
  openshift: managed by the etcd operator
  k0s: spec.storage.etcd.extraArgs in k0s.yaml
  kops: spec.etcdClusters of the cluster (kops edit cluster)
  bitnami: extraEnvVars in the values of the chart

kubeadm:
  keepFlags: kubeadm join writes a new etcd.yaml without your manual edits. Before you continue, add flags such as quota-backend-bytes to etcd.local.extraArgs in the ConfigMap kube-system/kubeadm-config
  lostFlags: list the flags that the new etcd.yaml lacks, then add those that you need and any other manual edits (on a new host, compare with another node)
  copy: stop the control plane and copy its data (skip this if the host is lost)
  deleteNode: delete the Node object and print a join command
  reset: reset the node, which deletes its etcd data (skip this on a new host)
  join: run the kubeadm join command that was printed

openshift:
  where: in OpenShift
  defragment: 'the etcd operator defragments automatically, except on a single node: continue only if it does not'

vendor:
  where: vendor procedure
  atCloudProvider: at your cloud provider
  follow: 'follow "{title}": {url}'
  command: 'its main command[ {where}] is: {command}'
  caution: 'caution: {trap}'
  awaitJoin: wait until {member} has joined again and caught up

preserve:
  onHost: as root, once etcd is stopped and before any step that deletes data, copy the data
  talos: copy the data of {member}
  kops: take a snapshot of the etcd volume of {member}
  bitnami: keep the volume of {member} when its claim is deleted

# Groups without placeholders are printed whole, in this order.
traps:
  rancher:
    podSurvives: systemctl stop rke2-server leaves the etcd pod running
    emptyStart: 'a server that starts without data and without server: in /etc/rancher/{id}/config.yaml creates a new, empty cluster'
    stopAll: 'stop {service} on all servers before the reset, and remove server: from the configuration of the one that is reset'
    localSnapshots: '{server}/db also holds the local snapshots, so copy them before it is deleted on the other servers'
    deleteNode: deleting the Node object also removes the etcd member
    absolutePath: the restore path must be absolute
    token: a new host needs --token with the old server token
  kubespray:
    inventory: unless most etcd hosts in the inventory are healthy, recover-control-plane.yml assumes lost quorum and deletes the data of the survivor
    etcdctl: it then runs etcdctl snapshot restore, which etcd 3.6 does not have, and fails with the data already deleted
  talos:
    bootstrap: talosctl bootstrap without --recover-from creates a new, empty cluster
    partition: from Talos 1.14 etcd can have its own partition, which survives a wipe of EPHEMERAL
  talosReplace:
    removeMember: a broken member cannot leave by itself, so run talosctl etcd remove-member against a healthy node
    reset: talosctl reset erases the disks of the node and powers it off
    recovery: 'do not use the disaster recovery procedure while there is a quorum: it wipes every member'
  talosDatabaseCopy: a copy of member/snap/db needs --recover-skip-hash-check, and lacks the writes that only the WAL has
  openshiftReplace: the procedure turns the quorum guard off, and it must be turned on again
  openshiftLostQuorum: before OpenShift 4.18 there is no quorum restore, and a backup must be restored instead
  openshiftRestore:
    directory: the restore needs the whole directory that cluster-backup.sh wrote, from the same z-stream version
    version: 'use the page for your version: disable-etcd.sh does not exist before 4.18'
  k0s:
    reset: k0s reset deletes all of /var/lib/k0s, including the CA and service account keys in pki, which no etcd snapshot contains
    archive: k0s restore needs an archive from k0s backup, not an etcd snapshot
    emptyStart: a controller that starts without data and without a join token creates a new, empty cluster
  kopsReplace: etcd-manager replaces a member with an empty volume by itself only from kops 1.36 on
  kopsRestore:
    store: etcd-manager restores only backups in its own store, which lack the writes made since
    events: the main and events clusters are restored separately
    version: the restore fails on kops 1.35.0 with etcd 3.6
  bitnamiReplace:
    bootstrapped: a pod that starts empty fails with already been bootstrapped until its old member is removed
    scale: kubectl scale does not change the member list
  bitnamiLostQuorum:
    authentication: authentication is on by default, and then snapshot save does not work without quorum
    recovery: with etcd 3.6.4 the automatic disaster recovery deletes the data and then fails
  bitnamiRestore:
    claim: the claim that holds the snapshot must be ReadWriteMany
    switchOff: switch startFromSnapshot.enabled off afterwards, or a pod that starts empty restores the old snapshot again

upgrade:
  standalone: stop etcd, replace its binary with etcd {to}, and start it with the same data. Keep the old binary
  k3s: keep /usr/local/bin/k3s under another name, and install k3s VERSION in its place
  kubeadm: install kubeadm VERSION
  kubelet: then upgrade the kubelet, as the guide describes
  talos: IMAGE is the installer of Talos VERSION, with the extensions that the node has
  k0s: keep the k0s binary under another name, and install k0s VERSION in its place
  kopsEdit: 'set kubernetesVersion to VERSION, and the version in etcdClusters if it has one:'
  kopsReconcile: 'before kops 1.31, use "kops update cluster" and "kops rolling-update cluster" instead of this:'
  bitnami: 'use the values that the chart was installed with:'

rollback:
  standalone: stop etcd, and start etcd {from} again with the same data and its old configuration
  k3s: restore the old /usr/local/bin/k3s
  rke2: install the previous version of RKE2
  kubeadm: kubeadm rolls back automatically. If it has not, copy etcd.yaml from the newest /etc/kubernetes/tmp/kubeadm-backup-manifests-* to /etc/kubernetes/manifests
  kubespray: stop Ansible, and on the host of the member start etcd {from} again with the same data
  openshift: 'OpenShift does not support a rollback to an older version: contact its support'
  k0s: restore the old k0s binary
  kops: 'etcd-manager decides which version runs: /var/log/etcd.log shows what it is waiting for'
  bitnami: then delete the pod that does not start, and keep its volume
  keepData: keep the data of the member, and upgrade nothing else
