told: the etcd service of Talos is failing
why: Talos reports the state of the service, but not the reason.
remedy: Run "talosctl logs etcd > etcd.log" and "bench check --log etcd.log".
effect: none
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'service[etcd](…): Health check failed'
    - 'failed to build initial etcd cluster'
    - 'error getting etcd member list'
    - 'error starting etcd in bootstrap mode'
    - 'etcd health wait failure'
    - 'failed to query etcd status'
  ended-by:
    - 'service[etcd](Running): Health check successful'
  examples:
    - '[talos] service[etcd](Failed): Failed to run pre stage: failed to build initial etcd cluster: timeout'
