# The checks of a run. They never fail it; only the thresholds of its workload do. src/troubles/rule.ts says what the fields are.

members:
  title: Every member responded throughout
  threshold: no member may be unavailable
  trouble: member-silent
  why: While a member is unavailable, the other members serve its clients, and one more failure may cause quorum loss.
  remedy: Check the server log of the unavailable member for the reason.

leader-changes:
  title: The leader did not change
  threshold: the leader must not change during the load
  trouble: elections

wal-fsync-latency:
  title: WAL fsync p99 is under {ms} ms
  threshold: p99 must be under {ms} ms (etcd FAQ, "failed to send out heartbeat on time")
  limits:
    ms: cluster.wal-fsync-latency.ms
  source: etcd FAQ, "failed to send out heartbeat on time"
  trouble: slow-disk

backend-commit-latency:
  title: Backend commit p99 is under {ms} ms
  threshold: p99 must be under {ms} ms (etcd FAQ, "apply entries took too long")
  limits:
    ms: cluster.backend-commit-latency.ms
  source: etcd FAQ, "apply entries took too long"
  trouble: slow-commits

storage:
  title: The data was on a local disk
  threshold: the data must not be on tmpfs, overlay or a network file system
  why: On tmpfs, fsync takes no time. On a network file system, fsync is too slow.
  remedy: Repeat the run with --dir on a local disk, which etcd requires.

cpu-steal:
  title: CPU steal was low
  threshold: CPU steal must not exceed {stealFractionMax}
  limits:
    stealFractionMax: machine.cpu-steal.stealFractionMax
  why: The server and the load generator stall while other virtual machines use the physical CPU.
  remedy: Repeat the run at a quieter time.

host-cpu:
  title: The host had CPU to spare
  threshold: CPU usage must stay under {cpuFractionFull}
  limits:
    cpuFractionFull: 0.9
  why: Without an idle core, requests and responses wait for the CPU, and the latency includes that wait.

other-programs:
  title: No other process put a heavy load on a host
  threshold: other processes must use under a quarter of the cores, and write under 10 MiB per second to disk
  why: Other processes compete with the server for CPU and disk, so the results differ from those on an idle host.
  remedy: Stop the other processes, and repeat the run.

schedule-slip:
  title: Requests were sent on schedule
  threshold: 99 % of the requests must be sent within {slipMsMax} ms of schedule, and at most {behindFractionMax} may remain unsent
  limits:
    slipMsMax: 5
    # Above this share the load was not the planned one, and says nothing about the target.
    behindFractionMax: 0.01
  why: Latency is measured from the scheduled time, so requests that are sent late make the target look slower than it is.
  remedy: Run bench on an idle host with more cores, or lower the rate.

gc-pause:
  title: Garbage collection in the load generator was short
  threshold: no pause may exceed {gcPauseMsMax} ms
  limits:
    gcPauseMsMax: 20
  why: During a pause, the load generator neither sends requests nor reads responses, so the server appears to stall.
  remedy: Lower --clients or the size of values.

event-loop-lag:
  title: The load generator was never blocked for long
  threshold: p99 lag must not exceed {lagMsMax} ms; stalls may total {stoodStillFractionMax} of a round or {stoodStillMsMin} ms, whichever is longer
  limits:
    lagMsMax: 5
    # A p99 does not show a few long stops. So their total counts, as a share of the round, from 100 ms on.
    stoodStillFractionMax: 0.01
    stoodStillMsMin: 100
  why: A blocked load generator sends requests late and reads responses late.
  remedy: Run bench on a host with idle cores.

errors:
  title: Every request succeeded
  threshold: no request may fail, as in etcdctl check perf
  why: The reported latency includes requests that succeeded or hung, but not requests that were rejected immediately.
  remedy: Check the server log for the reason.
  remedies:
    DeadlineExceeded: Lower the rate until the server keeps up.
    Unavailable: Check the server log for elections and restarts.
    ResourceExhausted: Run `etcdctl alarm list`. If it shows no NOSPACE, lower the rate.
    Unauthenticated: 'Set the token TTL longer than the run (etcd: `--auth-token=jwt,…,ttl=1h`; the default is 5 minutes).'
    PermissionDenied: Grant the user readwrite on the prefix of the run (--prefix).
    drill: Failed requests are expected in a drill. The report shows which event stopped writes, and for how long.

clients:
  title: A client was free for every request
  threshold: on average, fewer than {busyFraction} of the clients may be waiting for a response
  limits:
    busyFraction: 0.95
  why: While all clients wait for responses, no more requests can be sent, however fast the server is.
  remedy: Repeat with more --clients. If the rate stays the same, the server is the bottleneck.

parts:
  title: All load generators (parts) sent their share of the load
  threshold: at most {missingShareMax} of the load may be missing
  limits:
    # With less of the load the result says nothing about the planned one.
    missingShareMax: 0.25
  why: The servers received less load than planned.
  remedy: Check the log of the missing load generator for the reason, and repeat the run.

lost-writes:
  title: No acknowledged write was lost
  threshold: 'no write may be lost: etcd acknowledges a write once a quorum has it on disk'
  effect: wrong-data
  why: Applications do not retry an acknowledged write, so its loss is permanent.
  remedy: Check for disks that acknowledge an fsync before the data is durable.

one-order:
  title: Reads and writes are linearizable
  threshold: etcd guarantees that a read returns the latest write, on any member
  effect: wrong-data
  why: Stale reads or a second leader break the locks and elections that are built on etcd.
  remedy: Keep result.json, which records all calls, and report the bug to the server's maintainers.

equal-members:
  title: All members catch up after the drill
  threshold: every member must apply a final test write within 30 s
  why: A member that does not catch up provides no fault tolerance for the next failure.
  remedy: Check the server log of the member that is behind, and compare `etcdctl endpoint status --cluster`.

events:
  title: Every watcher received every event once, in order
  threshold: etcd guarantees complete and ordered events, even after a watcher resumes on another member
  effect: wrong-data
  why: A controller or a cache that misses an event stays wrong until it lists all keys again.
  # After a compaction, with watchers that are behind, and at members that are behind: etcd-io/etcd 17529, 20221.
  remedy: Upgrade etcd. Before 3.4.38 and 3.5.22, watches can lose or duplicate events.

compacted-events:
  title: No event was compacted before its watcher received it
  threshold: no event may be compacted before it is delivered
  why: A client that misses compacted events has to list all keys again. Many such requests at once put a heavy load on the server.
  remedy: Increase --auto-compaction-retention to keep more history.

watch-progress:
  title: Progress notifications arrived after the events that they cover
  threshold: no notification may arrive early (guaranteed since etcd 3.4.25 and 3.5.8)
  effect: wrong-data
  why: If a notification arrives early, a client that resumes from its revision misses the events that were still pending.
  remedy: Upgrade etcd to 3.4.25, 3.5.8 or later.

event-reading:
  title: The load generator read events promptly
  threshold: the load generator may lack CPU time during at most {delayedFractionMax} of the load
  limits:
    # Above this share, late events say more about bench than about the server.
    delayedFractionMax: 0.05
  why: Events that bench reads late look as if the server had sent them late.
  remedy: Use fewer watchers or a lower rate, or a host with more cores.

new-release:
  title: Every member starts with the new version, and keeps its member list
  threshold: every member must start, including after a Raft snapshot and another restart
  effect: no-writes
  why: If a second member fails to start, the cluster loses quorum.

way-back:
  title: Members can be rolled back to the old version
  threshold: rollback must work while one member still runs the old version, and after "downgrade enable" in 3.6 and later
  why: If rollback fails, the only way to recover from a bug in the new version is to restore a backup.

equal-data:
  title: All members have the same data
  threshold: the key hashes of all members must match before the upgrade and after each stage
  effect: wrong-data
  why: Clients get different responses from different members.

leases:
  title: No lease expires early
  threshold: 'no lease may expire early: a new leader resets each lease to its full TTL'
  effect: wrong-data
  why: The holder of a lock or session loses it without noticing.
  remedy: Keep the run directory, and report the bug to the server's maintainers.
