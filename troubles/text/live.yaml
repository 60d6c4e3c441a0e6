# The live views of "bench top" and "bench run" (src/report/live).
connecting: Waiting for the first check.
checking:
  change: A sample shows a change, which bench is checking.
  leaderless: No member is the leader.
  silent: '{silent} of {count} {count|member|members} {silent|does|do} not respond{hasLeader||; no leader is in sight}.'
stillWorks: Writes still work.
cluster: '{count} {count|member|members}[ of etcd {versions}][, {appliedPerSec} applied]'

events:
  leader: '{member} became the leader'
  leaderless: '{member} has no leader'
  silent: no response from {member}
  back: '{member} responds again'
  added: '{member} was added'
  removed: '{member} was removed'
  restart: '{member} has restarted'
  alarm: the {alarm} alarm was raised
  disarm: the {alarm} alarm was disarmed
  saved: saved the check of {time} as {path}
  unsaved: 'no bundle was saved: {why}'
noEvidence: no member has responded to the last check

ended:
  back: '{members} {members|is|are} back'
  reachable: the cluster is reachable again
  resolved: 'resolved[ after {afterMs}]: {words}'

notes:
  stale: '* Stale: {members}.'
  age: '{member} last responded {ageMs} ago'
  no-metrics: '{members} {members|serves|serve} no metrics here, so rates and latency are unknown.'
  uncounted: '{members}: request rates are unknown, because etcd counts only one listener.'
  narrow: 'Widen the terminal to see {columns}.'
  more: '{count} more {count|line needs|lines need} a taller terminal.'

keys: 'q quit   t {showsTraffic|hide|show} traffic   b save a bundle'
next: '"bench check" shows the fix'

traffic:
  sampling: Sampling the traffic, which takes about ten seconds.
  failed: 'The traffic is unknown: {why}.'

run:
  left: '{leftMs} left'
  round: of this round
  rate: '{achievedPerSec}[ of {offered} offered]'
  errors: '{errors} in this phase'
