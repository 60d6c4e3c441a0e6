# What a run on a user's cluster does to its other clients, and what it leaves. Syntax: src/troubles/template.ts.
stop:
  slow: "the canary's requests took more than {latencyMs} for {slowMs}"
  member: '{members} did not answer the canary within {latencyMs} for {slowMs}'
  lease: 'the canary could not renew its lease of {leaseMs} for {unrenewedMs}'
  election: the cluster held a leader election
stopped: 'the guard stopped the load[ in {phase}] to protect other clients, because {reason}'
recovering: the guard has stopped the load; waiting for the cluster to recover
problem: requests were too slow, but the cause was not found
preload: the preload
warmUp: the warm-up
start:
  prefix: 'the keys of this run start with {prefix}{isGuarded|; the guard paces the load, and stops it if other clients suffer|}'
  dead: '{runs} earlier {runs|run has|runs have} left {keys} {keys|key|keys} behind; to remove only those, run: {command}'
ask:
  question: "{cluster} has data or clients of others. The workload {workload} competes with them[, and grows the database by {isBound|up to|about} {bytes}].\nRun it?"
  declined: the run was not confirmed
footprint:
  canary: "a canary's latency was {beforeMs} before the load[, and {medianMs} during it (slowest {maxMs})]"
  wasSlow: the cluster was already slow without the load
  stops: 'the guard stopped {stops} of the loads, because other clients suffered'
  leaseLost: the canary lost its lease of {leaseMs}, so other clients may have lost theirs
  notRecovered: the cluster had not recovered when the run ended; run bench check
  growth: the database grew from {fromBytes} to {toBytes}
  shrink: '"bench fix space --shrink" reclaims that space, but discards the history of all keys, and pauses each member'
  others: other clients sent {writes} writes and {reads} reads per second, and the load {own}
hosts:
  unmatched: '{flag} does not cover {endpoints}, so {endpoints|its host is|their hosts are} not measured'
  none: no endpoint is the address of an etcd that {flag} has found
  noneRemedy: list the client URLs that the members advertise in --endpoints
leftovers:
  found: '{runs} dead {runs|run|runs} of bench left {keys} {keys|key|keys} under {prefixes}'
  nothing: 'Nothing to do: no dead run has left keys under {parent}. A killed run counts as dead once its lease has expired, after 10 s.'
  plan: 'Delete the {keys} {keys|key|keys} under {prefix}, and revoke the leases of that run.'
  done: 'Deleted {keys} {keys|key|keys}. The database keeps its size until "bench fix space --shrink".'
  failed: 'keys may remain under {prefix}: {error}'
