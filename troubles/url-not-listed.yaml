told: --initial-advertise-peer-urls does not match this member's entry in --initial-cluster
why: The peers would connect to a different address than the one that the member advertises.
remedy: Give each member its own name and its own entry in --initial-cluster, and keep all members in that flag. Use the URLs of that entry in --initial-advertise-peer-urls, with the same scheme and port. Hostnames must resolve to the same addresses.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - --initial-cluster has
    - --initial-cluster must include
    - --initial-advertise-peer-urls …must
    - --initial-advertise-peer-urls …does not
    - --initial-advertise-peer-urls has … but missing from --initial-cluster
    - failed to resolve … to match --initial-cluster
    - has different advertised URLs
  follows:
    - forgot to set --initial-advertise-peer-urls?
    - forgot to set --initial-cluster?
examples:
  - '2026-03-01 10:00:00.000001 C | etcdmain: --initial-cluster has infra1=https://10.0.0.5:2380 but missing from --initial-advertise-peer-urls=https://192.0.2.5:2380 ("https://192.0.2.5:2380"(resolved from "https://192.0.2.5:2380") != "https://10.0.0.5:2380"(resolved from "https://10.0.0.5:2380"))'
