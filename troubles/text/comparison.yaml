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
  better: '{name} is better on this workload; to confirm this for your own traffic, capture a workload with bench record and compare again'
  otherDisk: 'the different disk may be the cause: to compare only the servers, repeat the run with both targets on the same disk'
  cpu: '{name} uses more CPU per request: compare CPU profiles of both targets under this workload'
  fsync: '{name} waits longer for WAL fsync: check whether it writes more, or whether the disk was slower'
  unknown: 'to find out why {name} is worse, compare the configurations of the two targets, and review the changes between their builds'
  alike: this workload gives no reason to prefer either target
  moreRounds: 'to find out, repeat the run with --rounds {rounds}, which takes about {minutes} {minutes|minute|minutes}'
  tooNoisy: 'the rounds vary so much that more rounds are unlikely to give a clear result: use an otherwise idle host, and a longer --duration'
separated:
  rounds: 'every round of {after} is {isBetter|better|worse} than every round of {before}'
  fewRounds: '{separated}, but with only {rounds} rounds each, this may be chance'
  wideInterval: '{separated}, but the gap varies too much between rounds to be statistically significant'
contention:
  repeat: '{noise}: repeat this run on an otherwise idle host'
  mayPass: 'a variant may pass on an otherwise idle host: {noise}'
# Targets of one run, whose rounds alternate.
paired:
  rate: '{a} has {ratio} times the throughput of {b}'
  p99: '{a} has {ratio} times the p99 of {b}'
  oneRound: 'not sure yet whether {a} and {b} differ: in a single round, {claim}'
  significant: '{claim}{isLatency| per round|} (95 % confidence interval: {low} to {high})'
  unclear: 'not sure yet whether {a} and {b} differ: {claim}{isLatency| per round|} (95 % confidence interval: {low} to {high})'
  small: '{a} and {b} differ by at most 10 % in {isLatency|p99|throughput} (ratio {ratio}{isLatency| per round|}, 95 % confidence interval: {low} to {high})'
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
  result: '{metric} was {after} instead of {before} ({ratio} the baseline)'
  endedEarly: '{target} ended early: {reason}'
  noPair: no pair of baseline and candidate measurements was completed
  significant: 'the result is statistically significant: this test gives a wrong result in at most {percent} of 100 comparisons'
  generatorSaturated: 'the load generator was CPU-bound, so both targets may be faster than measured: give bench more cores, or compare at a fixed --rate'
  onePair: 'one pair of measurements is not enough: use --within {within}'
  tooClose: 'the measurements vary by {noiseShare}, and the difference is so close to the limit that even a day of measuring would not give a clear result'
  needsLonger: 'the measurements vary by {noiseShare}, so a clear result needs about {minutes} more {minutes|minute|minutes}; {advice}'
  useWithin: 'use --within {within}'
  exceedsMaximum: that exceeds the maximum of --within
  alternated: '{pairs} {pairs|pair|pairs} of measurements took {tookMs}; the targets alternated every half second, so other load on the host affected both equally'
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
  thresholds: 'the runs had different thresholds, and the verdicts below use those of {name}'
  notAlternated: the runs took place at different times, so any change on the host between them also affects the result
  otherLength: '{after} was measured for {afterMs} and {before} for {beforeMs}: compare throughput and percentiles, not the slowest requests'
  significant: 'the difference is significant: {spread}, over {rounds} {rounds|round|rounds} each'
  significantSearch: 'the difference is significant: {spread}, judging by the loads that passed and failed'
  same: '{result}, a difference of at most 10 %'
  moreErrors: '{result}, but {errorShare} of its requests failed'
  sameRange: 'the true ratio is {spread}, over {rounds} rounds each'
  uncertain: '{result}[, {ratio}], which is not conclusive'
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
    searchSteps: 'judging by the loads that passed and failed, the true ratio could be {spread}'
    fewRounds: '{rounds} rounds each are too few: the true ratio could be {spread}'
    noisyRounds: 'the rounds vary too much: the true ratio could be {spread}'
    outlier: 'one round dominates this metric, and the other rounds disagree: {spread}'
    errors: '{errorShare} of the requests of {name} failed'
  remedy:
    moreRounds: 'repeat both with --rounds {rounds} (about {minutes} {minutes|minute|minutes} each), or compare both targets in a single bench run, which measures them in turn'
    idleHost: 'repeat {name} on an otherwise idle host, or compare both targets in a single bench run, which measures them in turn'
    fullRun: to detect a smaller difference, compare both targets in a single bench run at a fixed load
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
  runAgain: 'run the workload again: bench needs three runs after a change to confirm it'
  shortSeries: 'detecting a change takes about {enoughRuns} runs; {series} {series|workload has|workloads have} fewer runs'
  unchanged: 'no significant change in {runs} saved runs of {series} {series|workload|workloads}'
  noisy: 'not sure yet whether {workload} on {target} has changed: the last {later} runs measured {low} to {high} times the {metric} of the {earlier} before (95 % confidence interval)'
  moreRuns: 'a clear result needs about {runs} more saved runs; a higher --rounds makes each run less noisy'
  tooNoisy: 'the runs vary too much for a clear result: use an otherwise idle host, and a higher --rounds'
  tooFew: 'too few runs to detect a change: {runs} saved {runs|run|runs} of {series} {series|workload|workloads}'
  compareTwo: to compare two runs, pass both directories to bench report
