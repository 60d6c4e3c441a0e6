# The diagnosis of `bench check --kube`. src/troubles/template.ts describes the syntax.
headline:
  cluster: '{state}: {count} {count|member|members}[ of etcd {versions}][, {leadership}]'
  pods: '{state}: {count} {count|pod|pods}[, {leadership}]'
  INCONCLUSIVE: the health of etcd could not be checked
  metrics: 'disk latency and quota on {members}'
  unseen: 'the state of {members}'

members:
  threshold: all members
  passed: '{up} {up|is|are} running[; the state of {unknown} is unknown]'
  down: '{member} is down: {signs}'
  apart: '{member} is down or partitioned: {signs}'
  refused: its pod refuses connections
  notRunning: its container is not running
  disconnected: '{peers} cannot connect to it'
  noPod: it has no pod
  stale: '{seen} (Kubernetes still reports pod {pod} as running, which can be outdated while etcd on that node is down)'
  separate: '{smaller} and {larger} lead separate clusters: {smaller} lists {count} {count|member|members}, and {larger} lists {otherCount}'
  unknown: 'not known: no member could be reached through Kubernetes'

apiServer:
  failing: 'kube-apiserver on {node} cannot use etcd[ at {endpoint}], although etcd has quorum: "{message}"'
  unread: 'Kubernetes reports kube-apiserver on {node} as not ready, although etcd has quorum; its log could not be read, so the cause is unknown'
  compare: 'On {node}, check --etcd-servers, --etcd-cafile, --etcd-certfile and --etcd-keyfile of kube-apiserver (with kubeadm, in /etc/kubernetes/manifests/kube-apiserver.yaml), and the firewall.[ etcd on that node advertises {urls}.]'
  readLog: 'On {node}, check that the kubelet is running, and run "sudo bench check /var/log/pods/kube-system_{name}_*" to search the log of kube-apiserver for errors about etcd.'

cpu:
  none: '{member} has no CPU limit'
  measured: '{member} was throttled in {share} of scheduler periods[ over the last {ms}] (limit: {limit} CPU)'
  throttled: 'etcd on {member} is CPU-throttled (limit: {limit} CPU[; throttled in {share} of scheduler periods][ over the last {ms}][; it used {usedShare} of the limit during the check])'
  earlier: 'etcd on {member} was CPU-throttled in {share} of scheduler periods[ over the last {ms}] (limit: {limit} CPU), but it is not known to be throttled now'
  remedy: Raise or remove resources.limits.cpu of the etcd container.

memory:
  measured: '{member} uses {usedBytes} of memory[ (limit: {limitBytes})]'
  nearLimit: 'etcd on {member} is close to an OOM kill: its working set is {usedBytes}, and its memory limit is {limitBytes}'
  tooSmall: 'it was probably OOM-killed, because its memory limit is only {limitBytes}[ and each running member uses at least {neededBytes}]'
  remedy: Raise or remove resources.limits.memory of the etcd container.

# "static" is for a static pod, and "managed" for the pod of a StatefulSet or of another controller.
remedy:
  inspect:
    static: 'Run "{command}" to read the server log, the manifest and the kernel log on the node. This works even if its API server is down.'
    managed: 'Run "{describe}" for the events of the pod, and "{logs}" for the log of its container.'
    noPod: 'Find out why {members} {members|has|have} no pod: run "{events}".'
    kubelet: 'On {node}, run "journalctl -u kubelet | grep {pod}", and check the image and the hostPath volumes in the manifest. The kubelet may be unable to post events while etcd on its node is down.'
    unnamed: 'The member may have been added and never started, or its node may have lost the manifest of etcd. For its name, address and state, {run}.'
    noStaticPod: 'The manifest of etcd may be missing or invalid on that node. Run "{command}" to check it.'
  edit:
    static: 'Make the change in the static pod manifest on {nodes} (with kubeadm, /etc/kubernetes/manifests/etcd.yaml){nodes||, one node at a time}.'
    anyStatic: 'Make the change in the static pod manifest on each affected node (with kubeadm, /etc/kubernetes/manifests/etcd.yaml), one node at a time.'
    statefulSet: 'Make the change in the StatefulSet ("{command}"), or in its Helm values or custom resource if it has any.'
    managed: 'Make the change in the workload that manages pod {pod}.'
  confirm: 'The server log could not be read, so confirm this first: run "{command}".'
  slowRequests: 'Find the slow requests in the server log: run "{logs}", and search for "took too long".'
  measure:
    static: 'Run "{command}" to measure the CPU, disks and network on the nodes.'
    managed: 'Check the CPU, disks and network of the nodes that run the etcd pods ("{pods}").'
  badData: 'Do not delete any data or volume yet: whether this member may be replaced depends on the state of the others.'
  onlyTunnel: 'Kubernetes reports every etcd pod as ready, so the port-forward or the API server may be at fault, and not etcd. Repeat the check. To bypass the API server, {run}.'
  flag: Correct or remove the flag.
  renew:
    static: 'Renew the certificate. Run "{command}" to get the renewal steps for this distribution.'
    managed: Renew the certificate in the Secret that the pods mount. Then restart the pods one at a time.
  place:
    ssh: 'run "{command}"'
    static: 'run "{command}" on the node {node}'
    managed: 'run "{command}" with the credentials of etcd, in a pod that has bench and can reach the members'
  space: 'To reclaim space, {run}. It compacts and defragments the database, and disarms a NOSPACE alarm once there is free space. If live keys fill the quota, delete some or raise --quota-backend-bytes.'
  defragment: 'To defragment the database, {run}. It checks that this is safe, and then defragments one member at a time.'
  unequalData: Do not delete any data yet.
  unstarted: Start the member, or remove it if it is not needed.
  learner: Promote the learner once it has caught up.
  steps: 'For the exact steps, {run}.'
  noMetrics: 'The metrics could not be read ({why}), so disk latency, quota and clients are unknown.'

access:
  read: 'Read through {program}: {resources}.'
  secrets: '{names|Secret|Secrets} {names}'
  title: Not collected
  gap: '{what}: {why}.'
  evidence:
    pods: The etcd pods could not be listed
    kubelet: 'The status and spec[ of {pods}] may be outdated, because the kubelet was not reached'
    events: 'The events[ of {pods}] are unknown'
    log: 'The server log[ of {pods}] was not read'
    metrics: 'Disk latency, quota and peer connections[ of {pods}] were not measured'
    status: 'The member list and the Raft status were not read[ in {pods}]'
    usage: 'CPU throttling and memory use[ of {pods}] are unknown'
    credentials: The client credentials of etcd were not read, so the checks that need a client were skipped
    statefulset: The StatefulSet was not read, so it is unknown whether it was scaled down
    api-server: The metrics of the API server were not read
  reason:
    forbidden: 'your user lacks an RBAC permission[ ({right})]'
    not-found: 'not found[ ({message})]'
    failed: 'the request failed[ ({message})]'
    starved: etcdctl was not started, because it would compete with etcd for the container's CPU or memory limit
  ssh: 'To collect this on the {nodes|node|nodes} instead, run "{command}".'
