told: the Kubernetes API server cannot decode an object that is stored in etcd
why: etcd returned the value, but it is not a valid Kubernetes object. It is corrupt, or was written by something other than the API server.
remedy: Take a snapshot before you change anything. Then run "bench check" on a control plane node, to see whether the members have the same data.
effect: none
examples: []
client:
  messages:
    - 'unexpected ListAndWatch error: …proto: wrong wireType'
    - 'unexpected ListAndWatch error: …illegal tag'
    - 'unexpected ListAndWatch error: …illegal wireType'
  examples:
    - 'cacher (pods): unexpected ListAndWatch error: failed to list *core.Pod: proto: wrong wireType = 0 for field Name; reinitializing...'
