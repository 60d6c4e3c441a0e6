told: the member's clock is ahead of a peer's clock
says: the clock of {who} was {time} ahead of {peer}
why: etcd keeps working, but clock skew affects leases, certificate validity and log timestamps.
check: Compare "chronyc tracking" or "timedatectl" on both hosts.
remedy: Synchronize all members with the same NTP servers (chrony, systemd-timesyncd).
effect: later
observed-by: [clocks]
log:
  tells:
    - prober found high clock drift
    - the clock difference against peer … is too high [… > …]
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"rafthttp/probing_status.go:82","msg":"prober found high clock drift","round-tripper-name":"ROUND_TRIPPER_RAFT_MESSAGE","remote-peer-id":"91bc3c398fb3c146","clock-drift":"12.4s","rtt":"1.2ms"}'
