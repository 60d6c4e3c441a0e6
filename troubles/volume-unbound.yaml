told: no persistent volume is available for the pod
why: The pod's PersistentVolumeClaim is not bound, or its volume is not accessible from any eligible node. A common reason is that the cluster has no default StorageClass.
remedy: Run "kubectl describe pvc" in the pod's namespace, and "kubectl get storageclass". Then set a StorageClass that has a working provisioner, or create a matching PersistentVolume.
effect: does-not-start
examples: []
