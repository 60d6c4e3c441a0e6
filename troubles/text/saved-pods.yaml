# What saved etcd pods show (src/checks/rules/pods/pods.ts). src/troubles/template.ts describes the syntax.
running: 'Kubernetes reports {count} etcd {count|pod|pods} as running{areReady| and ready|}'
oomKilled: 'pod {pod}[ (container {container})] was OOM-killed[ at {at}][ with a memory limit of {limit}]'
fatalError: 'etcd in pod {pod} exited[ with code {code}]: {problem} ({error})'
probeKill: 'the kubelet restarted etcd in pod {pod} because its {probe} probe failed[ ({error})]'
sandbox: 'the kubelet stopped etcd because it re-created the sandbox of pod {pod} {count} times (SandboxChanged)'
crashLoop: 'pod {pod}[ (container {container})] is in a crash loop[, with {restarts} {restarts|restart|restarts}][ and exit code {code}][ ({error})]'
exited: 'pod {pod}[ (container {container})] has exited[ with code {code}][ ({error})]'
containerFails: 'pod {pod} has the status {state}, which may concern etcd or another of its containers'
restarted: 'pod {pod} has restarted {restarts} times[, most recently after exit code {code}]'
runsAgain: '{problem}, and the pod is running again'
cannotRun: 'pod {pod} is not running: {problem} ({detail})'
cannotExec: 'the command of pod {pod} cannot be executed ({error})'
notRunning: 'pod {pod} is not running: its status is {state}'
notReady: 'pod {pod} is running but not ready[ ({error})]'
noQuorum: '{down} of {size} etcd pods are not running, and a quorum needs {quorum} running members'

remedy:
  raiseLimit: Raise the container's memory limit above {limit}, or remove the limit. If memory use keeps growing, look for large range requests and check the size of the database.
  findLimit: 'Run "{describe}" to see the memory limit, and raise it. If the pod has no limit, free up memory on its node.'
  nodeMemory: 'No memory limit is shown for the container, so the node probably ran out of memory. Run "journalctl -k" on the node to see which processes used the memory.'
  readLog: 'Find the error in the container''s log: run "{logs}", and pass the output to "bench check".'
  stopped: 'This exit code usually means that etcd was stopped by a signal, for example after a failed probe. Run "{describe}" and "{logs}", and pass the output of both to "bench check".'
  findContainer: 'Run "{describe}" to see which container fails. Then run "{logs}" with -c and the name of that container.'
  probeKill: 'A failing probe is usually a symptom of a lost quorum or a slow disk. Before you change the probe, run "{logs}", and pass the output to "bench check".'
  notReady: 'Find the reason in the server log: run "{logs}", and pass the output to "bench check".'
  fixCommand: Correct the container's command, or use an image that has this executable.
  fixProbe: The error shows that the probe itself is wrong. Correct its scheme, port, path or command in the pod's manifest.
  describe: 'Run "{describe}" to see the reason in the pod''s events.'
