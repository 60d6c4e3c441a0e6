told: the kubelet keeps re-creating the pod's sandbox, which stops etcd
why: The kubelet restarts all containers of a pod whose sandbox has stopped. The usual reason is that the kubelet and the container runtime use different cgroup drivers.
remedy: 'Compare "cgroupDriver" in /var/lib/kubelet/config.yaml with the output of "containerd config dump | grep SystemdCgroup". If the kubelet uses systemd, containerd needs SystemdCgroup = true. If they already match, check the log of the container runtime.'
effect: ends
explains:
  member: [stopped, stopped-once]
examples: []
