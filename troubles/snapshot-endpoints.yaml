told: '"etcdctl snapshot save" was given more than one endpoint'
why: A snapshot is streamed from a single member.
remedy: Pass one healthy member in --endpoints, and check that ETCDCTL_ENDPOINTS is not set.
effect: none
examples: []
client:
  messages:
    - 'snapshot must be requested to one selected node'
  examples:
    - 'Error: snapshot must be requested to one selected node, not multiple [10.0.0.5:2379 10.0.0.6:2379]'
