# The result and the progress of `bench run tune`. src/troubles/template.ts describes the syntax.
change:
  advice: 'Set {candidate}: {change}'
  price: 'the estimated price: {price}'
  noPrice: 'no price was measured: no other metric became more than 5 % worse'
  flagNames: 'the flags have the names that etcd {version} knows, and another version may not start with them'
  shortRounds: 'each round had a new cluster and one compaction, so compaction weighs more than in production, and a long-running member needs more memory[; no round included {rare}]'
keep:
  noGain: 'Keep your settings: {count|the candidate showed no|no candidate showed a} gain in {metric} at an acceptable price'
  smallGains: the screening has few rounds, so it can miss a gain that is smaller than the noise of these hosts
  objection: 'Keep your settings: {candidate} gained in the screening, but {objection}'
  unconfirmed: 'Keep your settings: fresh rounds did not confirm a gain from {candidate}'
  unclear: 'Keep your settings: the gain from {candidate} is too small to tell from the noise of these hosts'
  measured: 'measured: {change}'
  moreTime: 'to detect a smaller gain, repeat the run on idle hosts, or with a longer --set within'
evidence: 'the {metric} was {interval} that of the baseline (98 % interval), in {pairs} fresh {pairs|pair|pairs} of rounds, each with {roundMs} of workload {load}[ on etcd {version}]'
missed: '{isChanged|even with this change|with your settings}, the load misses its thresholds: {thresholds}'
unconfirmed: 'earlier in this run, fresh rounds did not confirm {candidates}'
rejected: '{candidate} is ruled out: it {objection}'
untried: '{untried} {untried|was|were} not tried, because the memory of your members is unknown: pass --config with a memory limit, --ssh with a separate host for each member, or --kube with --resources limits.memory=SIZE'
objection:
  failed: 'did not complete a round ({reason})'
  memory: 'needed {peakBytes} of the {memoryBytes} of memory that a member has'
  elections: had more leader changes than the baseline
  threshold: 'missed a threshold of the load ({threshold})'
  compaction: did not finish its compaction within a round
unfinished:
  advice: 'No recommendation: {reason}'
  interrupted: the run was interrupted
  time: 'the rounds of this load take too long to screen and confirm the candidates within {withinMs}'
  moreTime: 'add --set within={minutes}m, or use a load with a smaller preload'
  compaction: no candidate finished its compaction within a round
  longerRound: lengthen the rounds with --set round
  nothingCompared: no candidate completed a round beside the baseline
  readLogs: read the server logs in the run directory
table:
  title: Candidates
  of: settings
  rounds: rounds
  ratio: ratio
  baselineAgain: 'confirmation: baseline'
  finalist: 'confirmation: best'
chart:
  gain: 'gain: {metric}, relative to the baseline ({moreIsBetter|higher|lower} is better)'
  cost: 'cost: {metric}, relative to the baseline'
progress:
  start: 'tuning for {goal} with workload {load}, which takes at most {withinMs}'
  screening: 'screening {count} {count|candidate|candidates} for etcd {version}'
  confirming: 'confirming {candidate} in fresh rounds'
  title: '{name}, round {round}, at most {minutes} min left'
  pair: 'after {pairs} {pairs|pair|pairs}: {change} ({interval})'
