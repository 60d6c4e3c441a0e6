told: the kubelet cannot create the pod's sandbox or container
why: A Secret or ConfigMap that the pod refers to is missing, or the container runtime or network plugin fails.
remedy: Create the object that the error names. If the error comes from the runtime or the network plugin, check the kubelet's log on that node.
effect: does-not-start
examples: []
