# Comparisons of targets, saved runs and run history. src/troubles/template.ts describes the syntax.
# The metric by which a load is compared, and its chart.
metric:
  rate:
    title: Throughput
    legend: requests per second; a dot for each round, a bar for their mean
  p99:
    title: Latency
    legend: p99; a dot for each round, a bar for all requests together
  stop:
    title: Longest write outage
    legend: a dot for each round, a bar for the longest
    value: 'writes stop for {value}'
  search:
    title: Sustained load
    rate: requests per second
    legend: '{unit}; a dot for each full run that passed, a red diamond for each that failed'
    value: 'sustains {value}'
change: '{after} instead of {before}'
# What else differs between the two sides.
changed:
  failed: 'failed requests: {after} instead of {before}'
  version: 'server version {after} instead of {before}'
  disk: 'data on {after} instead of {before}'
  fsync: 'WAL fsync p99 {afterMs} instead of {beforeMs}'
  cpu: 'server CPU per request {afterUs} µs instead of {beforeUs} µs'
  failedOf: '{errors} of {requests}'
  noneFailed: none
  diskName: '{fileSystem} on {device}'
remedy:
  errors: 'first find out why requests failed on {name}: the HTML report lists the errors'
  better: '{name} is better on this workload; before you rely on that, compare both on your own workload (bench record captures it)'
  otherDisk: 'the different disk may be the cause: to compare only the servers, repeat with both on the same disk'
  cpu: '{name} uses more CPU per request: compare CPU profiles of both under this workload'
  fsync: '{name} waits longer for WAL fsync: check whether it writes more, or whether the disk was slower'
  unknown: 'to find out why {name} is worse, compare the configurations of both, and the changes between their builds'
  alike: this workload gives no reason to prefer either target
  moreRounds: 'to find out whether the targets differ, repeat with --rounds {rounds}'
separated:
  rounds: 'every round of {after} is {isBetter|better|worse} than every round of {before}'
  fewRounds: '{separated}, but with {rounds} rounds each that may be chance'
  wideInterval: '{separated}, but the gap varies so much that the confidence interval includes no difference'
contention:
  repeat: '{noise}: repeat this run on an otherwise idle host'
  mayPass: 'a variant may pass on an otherwise idle host: {noise}'
# Targets of one run, whose rounds alternate.
paired:
  rate: '{a} has {ratio} times the throughput of {b}'
  p99: '{a} has {ratio} times the p99 of {b}'
  oneRound: '{claim} (one round each: use --rounds 5 for a confidence interval)'
  significant: '{claim}{isLatency| per round|} (95 % interval {low} to {high})'
  notSignificant: '{claim}{isLatency| per round|}, which is not significant (95 % interval {low} to {high})'
  noDifference: '{a} and {b}: no significant difference (ratio {ratio}{isLatency| per round|}, 95 % interval {low} to {high})'
  changes: 'with {name}: {changes}'
  byRound: '{isLatency|p99|throughput} by round: {pairs}[, and {more} more]'
  servedNothing: '{name} served no requests in {empty} of {rounds} {rounds|round|rounds}'
incomparable: '{names} cannot be compared: {reason}'
ratio:
  about: 'about {value} times'
  between: '{low} to {high} times'
  atLeast: 'at least {low} times'
  atMost: 'at most {high} times'
  perRound: '{range} per round'
  unbounded: and neither search found a limit
  # By their denominator.
  fractions: { '2': half, '3': a third, '4': a quarter, '5': a fifth }
  same: about the same
  double: double
  multiple: '{ratio} times as much'
  percent: '{percent} % {isLess|less|more}'
# --fail-if-worse.
gate:
  outcome:
    worse: '{name} is worse by more than {limitShare}: {result}'
    same: '{name} is not worse by more than {limitShare}{mayBeBetter|, and may be better|}: {result}'
    better: '{name} is better: {result}'
    unclear: 'it is unclear whether {name} is worse by more than {limitShare}: {result}'
  fails: '{name} is worse: {reason}'
  moreErrors: '{name} is worse: {afterShare} of its requests failed instead of {beforeShare}'
  baselineFails: 'the baseline fails, so {name} cannot be compared with it'
  result: '{metric} {after} instead of {before}, {ratio}'
  endedEarly: '{target} ended early: {reason}'
  noPair: no pair was measured
  significant: 'the result is significant: this test is wrong in at most {percent} of 100 comparisons'
  generatorSaturated: 'the load generator was CPU-bound, so both targets may be faster than measured: give bench more cores, or compare at a fixed --rate'
  onePair: 'one pair is not enough: use --within 10m'
  tooClose: 'the pairs vary by {noiseShare}, and the ratio is so close to the limit that a whole day would not decide it'
  needsLonger: 'the pairs vary by {noiseShare}: at this ratio, a decision needs about {minutes} more {minutes|minute|minutes}; {advice}'
  useWithin: 'use --within {within}'
  exceedsMaximum: that exceeds the maximum of --within
  alternated: '{pairs} {pairs|pair|pairs} in {tookMs}; the targets alternated every half second, so other load on the host affected both equally'
  progress: 'pair {pair}: {metric} {before} for the baseline, {after} for the candidate[; so far {ratio}]'
  noValue: none
  title: Baseline and candidate
  perPair: '{metric} per pair'
  baseline: baseline
  candidate: candidate
  chart:
    title: "The candidate's {metric}, as a multiple of the baseline's"
    legend: 'a dot for each pair, with the confidence interval up to that pair; {moreIsBetter|higher|lower} is better'
    limit: '{limitShare} worse'
saved:
  title: Runs
  lead: 'The same {isSearch|search|workload}, at different times.'
  sustains: passes at
  failsAt: fails at
  notAlternated: the runs did not alternate, so any change on the host between them also affects the result
  otherLength: '{after} was measured for {afterMs}, {before} for {beforeMs}: compare throughput and percentiles, not the slowest requests'
  significant: 'the difference is significant: {spread}, over {rounds} {rounds|round|rounds} each'
  significantSearch: 'the difference is significant: {spread}, judging by the loads that passed and failed'
  noDifference: '{result}, no significant difference'
  uncertain: '{result}, {ratio}, which is not conclusive'
  separated: '{separated}, but that is not conclusive: {doubt}'
  acceptable: 'this workload gives no reason to reject {name}'
  # Why a comparison is not conclusive.
  doubt:
    oneRound: one round each is not enough
    unmeasured: a run has no measurement
    noFullRun: 'no full run of {name} passed'
    undecided: '{name} is {verdict}'
    invalid: 'the load generator or its host distorted {name}'
    contention: 'during {name}, {noise}'
    disturbed: '{result}, and {doubt}'
    noLimit: '{name} may sustain more: its search found no limit'
    searchSteps: 'the loads that passed and failed allow for {spread}'
    fewRounds: '{rounds} rounds each are too few, and allow for {spread}'
    noisyRounds: 'the rounds vary too much: {spread}'
    outlier: 'one round dominates this metric, and the other rounds show the opposite: {spread}'
    errors: '{errorShare} of the requests of {name} failed'
  remedy:
    moreRounds: 'repeat both with --rounds {rounds}, or pass both targets to one bench run, which alternates between them'
    idleHost: 'repeat {name} on an otherwise idle host, or pass both targets to one bench run, which alternates between them'
    fullRun: to detect a smaller difference, pass both targets to one bench run at a fixed load, which alternates between them
    repeatSearch: 'see the report of {name} for why its search stopped, then repeat the search'
    seeReport: 'see the report of {name} for the reason'
    seeReportAndRepeat: 'see the report of {name} for the reason, then repeat that run'
history:
  title: Workloads
  series: '{workload} on {target}'
  step: '{workload} on {target} has been {isBetter|better|worse} since {run}: {after} instead of {before}'
  alsoChanged: 'changed at the same time: {changes}'
  significant: 'the change is significant: {chance} of {orders} random orderings of these runs {chance|shows|show} a step this large'
  suspicion: '{workload} on {target} may have regressed: {value} in {run}, while the worst of {earlier} earlier runs was {worst}'
  runAgain: 'confirming a change takes three runs after it: run the workload again'
  shortSeries: 'detecting a change takes about {enoughRuns} runs; {series} {series|workload has|workloads have} fewer'
  unchanged: 'no significant change in {runs} saved runs of {series} {series|workload|workloads}'
  tooFew: 'too few runs to detect a change: {runs} saved {runs|run|runs} of {series} {series|workload|workloads}'
  compareTwo: to compare two runs, pass both directories to bench report
