told: the Kubernetes API server had to rebuild a watch cache from etcd
why: The watch or list request that fills the cache failed. This happens once when etcd restarts or a CRD changes. If it repeats, the error on the same line shows why.
remedy: If the message repeats, run "bench check" on a control plane node.
effect: none
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'unexpected ListAndWatch error'
    - 'Terminating all watchers from cacher'
  examples:
    - 'W0301 10:00:00.000001 1 cacher.go:171] Terminating all watchers from cacher pods'
