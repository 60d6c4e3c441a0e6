# The checks of saved etcd pods. src/troubles/rule.ts describes the fields.

pods:
  title: The etcd pods are running
  threshold: no pod with a problem
  warns: The check passes if at least one etcd pod is running and no other pod check finds a problem.
  why: Each pod that is not running reduces the fault tolerance of the cluster.

pod-crash-loop:
  title: No etcd pod is in a crash loop
  threshold: no exited container
  warns: The check fails if the container has exited, or if it is not ready and has restarted at least {restartsMin} times in quick succession.
  limits: { restartsMin: 3 }
  source: Kubernetes' pod lifecycle
  trouble: crash-loop

pod-restarts:
  title: No etcd pod has recovered from a recent failure
  threshold: no abnormal restart within {hoursMax} hours
  warns: The check warns if a running pod was OOM-killed, was restarted by a probe, or crashed again within {hoursMax} hours before the files were collected.
  limits: { hoursMax: 24 }
  why: The pod has recovered, but the cause of the restart may recur.

pod-oom-kill:
  title: No etcd pod is OOM-killed
  threshold: no OOM kill
  warns: The check fails if the container is down or restarting after an OOM kill.
  source: Kubernetes' pod lifecycle
  trouble: out-of-memory

pod-fatal-error:
  title: No etcd pod exits with a fatal error
  threshold: no fatal error
  warns: The check fails if the termination message of a crashed container contains a known fatal error.
  source: Kubernetes' pod lifecycle
  trouble: unknown-end

pod-probe-kill:
  title: No probe restarts etcd
  threshold: no restart by a probe
  warns: The check fails if the kubelet is restarting etcd because a liveness or startup probe fails.
  source: Kubernetes' pod lifecycle
  trouble: probe-restarts

pod-probe-setup:
  title: The probes match what etcd serves
  threshold: no misconfigured probe
  warns: The check fails if a probe's error shows a wrong scheme, path or command.
  source: Kubernetes' pod lifecycle
  trouble: wrong-probe

pod-sandbox:
  title: The sandboxes of the etcd pods are stable
  threshold: fewer than {countMin} re-created sandboxes
  warns: The check fails if etcd is restarting and the kubelet has re-created the pod's sandbox at least {countMin} times.
  limits: { countMin: 3 }
  source: Kubernetes' guide to container runtimes
  trouble: sandbox-restarts

pod-readiness:
  title: The running etcd pods are ready
  threshold: every running pod is ready
  warns: The check fails if a running pod is not ready. It only warns if the pod may have just started.
  source: Kubernetes' pod lifecycle
  trouble: pod-not-ready

pod-start:
  title: Kubernetes has started the etcd pods
  threshold: no waiting pod
  warns: The check fails if a pod is not running and the files do not show why. It only warns if the pod is starting or terminating.
  source: Kubernetes' pod lifecycle
  trouble: pod-not-running

pod-eviction:
  title: No etcd pod is evicted
  threshold: no eviction
  warns: The check fails if a pod was evicted and has not been replaced.
  source: Kubernetes' pod lifecycle
  trouble: pod-evicted

pod-image:
  title: The etcd image can be pulled
  threshold: no image pull error
  warns: The check fails if the kubelet cannot pull an image of the pod.
  source: Kubernetes' pod lifecycle
  trouble: image-pull

pod-setup:
  title: The etcd containers can be created
  threshold: no sandbox or container error
  warns: The check fails if the kubelet cannot create the pod's sandbox or container.
  source: Kubernetes' pod lifecycle
  trouble: container-setup

pod-mount:
  title: The volumes of the etcd pods are mounted
  threshold: no mount failure
  warns: The check fails if a volume of a waiting pod cannot be attached or mounted.
  source: Kubernetes' pod lifecycle
  trouble: volume-mount

pod-scheduling:
  title: The etcd pods are scheduled
  threshold: no unschedulable pod
  warns: The check fails if no node accepts a pod.
  source: Kubernetes' pod lifecycle
  trouble: pod-unschedulable

pod-volume-claim:
  title: The etcd pods have persistent volumes
  threshold: no unbound claim
  warns: The check fails if a pod cannot be scheduled because of its PersistentVolumeClaim.
  source: Kubernetes' pod lifecycle
  trouble: volume-unbound

pod-quorum:
  title: Enough etcd pods are running for a quorum
  threshold: more than half of the pods are running
  warns: The check fails if at least two pods of a cluster are down and the others cannot form a quorum.
  source: Kubernetes' pod lifecycle
  trouble: too-few-pods
  effect: no-writes

pod-membership:
  title: Every etcd pod is a member
  threshold: no exiting pod outside the member list
  warns: With `--kube`, the check fails if etcd exits in a pod because its member was removed or never added.
  trouble: pod-not-member
  effect: thin-margin
