told: the etcd members do not match the control plane nodes that Talos knows
why: A member remains from a deleted node, a node has not joined yet, or a member advertises an address that the health check does not know.
remedy: Compare "talosctl etcd members" with "talosctl get members". If only the addresses differ, check cluster.etcd.advertisedSubnets.
effect: later
symptom: true
examples: []
client:
  messages:
    - 'are not subset of control plane node ips'
    - 'found unexpected etcd member'
  examples:
    - 'etcd member ips ["10.0.0.5" "10.0.0.9"] are not subset of control plane node ips ["10.0.0.5"]'
