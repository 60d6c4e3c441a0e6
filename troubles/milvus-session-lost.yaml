told: a Milvus component exited because it lost its etcd session
why: Each component renews a lease in etcd, and exits if it cannot. Either etcd was slow or unavailable, or the component was paused or starved of CPU.
remedy: Save the etcd log for the same time period, and run "bench check etcd.log". If etcd was healthy, check the CPU and memory limits of the component.
effect: away
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'disconnected from etcd, process will exit'
  examples:
    - '[ERROR] [querynodev2/server.go:187] ["Query Node disconnected from etcd, process will exit"]'
