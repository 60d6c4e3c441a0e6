told: the Kubernetes API server waited {what} for its datastore
why: The API server traces its slow requests, and marks calls to the datastore with "etcd3", also if the datastore is kine. The most common cause is a slow disk. CPU starvation, network latency and large lists are also possible.
remedy: Run "bench check" on a control plane node to measure the disk, CPU and network latency of the etcd members.
effect: slow
symptom: true
examples: []
