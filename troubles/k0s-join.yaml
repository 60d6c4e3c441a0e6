told: k0s could not join the etcd cluster of the existing controllers
why: A new controller asks an existing one to add it as a member. That controller rejected the request, or could not complete it at the time.
remedy: Check the k0s log, for the same time period, on the controller that the join token points to. Add controllers one at a time, and wait until etcd is healthy before you add the next.
effect: does-not-start
log:
  outside:
    - 'failed to sync etcd config: …when trying to join etcd cluster'
    - failed to sync etcd config
examples:
  - 'Mar 01 10:00:00 infra2 k0s[812]: Error: failed to start controller node components: failed to sync etcd config: unexpected response status when trying to join etcd cluster: 500 Internal Server Error'
client:
  kind: wrapper
  examples:
    - 'failed to sync etcd config: context deadline exceeded'
