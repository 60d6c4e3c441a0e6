# The result of --search. A full run lasts as long as the workload; a trial is shorter. src/troubles/template.ts describes the syntax.
table:
  rates: Rates tested
  values: Values tested
  lead: 'The search narrows the range with short trials, then confirms the result with full-length runs. The metrics below are from {hasPassed|the highest full run that passed|the last run}.'
  unthrottled: unthrottled
  fullRun: '{name}, full run'
  repeated: '{name}, repeated'
  meetsGoal: meets the goal
  met: met
rate:
  sustains: '{tested} sustains {isLeast|at least |}{rate} with a p99 of up to {goalMs}[ (p99 {p99} in the full run)]'
  noneFound: 'No rate was found at which {tested} keeps its p99 below {goalMs} for a full run; the last rate tested was {rate}[ (p99 {p99})]'
  brokeOff: 'The search ended without a rate, because {tested} failed under the unthrottled load[: {problem}]'
  maximum: 'unthrottled throughput is {achievedPerSec}'
littleHeadroom: 'little headroom ({thresholds}): plan for half of this rate'
parameter:
  sustains: '{tested} sustains {isLeast|at least |}{value}[, with a p99 of {p99Ms}]'
  noneFound: '{tested} does not sustain {value}, the lowest value tested[ (p99 {p99Ms})]'
  assumed: 'the search varies {name}[ together with {scaled}][, and keeps {fixed}]'
  notTheLimit: 'the limit is not {name}: halving it would lighten the load by less than 10 %[, and most requests come from {driver}]'
  thisLoad: this load
  multiple: '{value} times this load'
  unit: '{value}: {parts}[; another {fixedRate} requests per second do not depend on {name}]'
  requests: '{rate} requests per second'
  keys: '{keys} keys totalling up to {sizeBytes}'
headline:
  rateFound: '{rate}: yes, sustained for {length}'
  noRate: No rate was sustained
  noResult: 'No result: {reason}'
  withHeadroom: '{asked}: yes, with headroom: {times} times as much was sustained for {length}'
  littleHeadroom: '{asked}: yes, with little headroom shown: the highest load sustained for {length} was {most}'
  noHeadroom: '{asked}: yes, sustained for {length}, but the search did not show that a higher load passes'
  lessThanAsked: '{asked}: {isNo|no|not sure}; {reason}'
  lower: 'the highest load sustained for {length} was {value}'
  noFullRun: no full run passed
  failedOtherwise: a full run met its thresholds, but failed for another reason
  inconclusive: the search was inconclusive
  minutes: '{minutes} {minutes|minute|minutes}'
range:
  passed: 'a full run passed at {value}'
  onlyTrials: 'short trials passed up to {value}, which is not conclusive'
  failed: '{isFull|a full run|a short trial} failed at {value}'
  disturbed: '{isFull|a full run|a short trial} failed at {value}[ while {contention}], so that load may pass on an idle host'
  notTried: 'higher loads were not tested: {reason}'
  none: no run finished
fullRun:
  metrics: '{latency}[, {errorShare} failed], {achievedPerSec} served'
  noResponse: no response
  disturbed: '{metrics}[, while {contention}]'
limit: 'the load fails at {value}[ ({broken})][; in a short run at {abovePerSec}][: {why}]'
limitedBy: '{advice}[{hasPassed|; above that,|:} {problem}]'
disturbed: '{advice}[; {contention}]'
repeatWhenIdle: for a more reliable result, repeat the search on an otherwise idle host
usage: 'cause unknown[, CPU {cpuShare} busy][, WAL fsync p99 {walFsyncP99Ms}][, backend commit p99 {backendCommitP99Ms}]'
generator: the load generator sent requests late, so the server may sustain more
help:
  generator: send the load from a separate host, with --endpoints
  unknown: 'the cause was not found: run the failing load at a fixed rate, without a search, and see in its HTML report when requests are slow'
  notTried: 'the server may sustain more: to find out, resolve what prevented the test of higher loads'
  inconclusive: 'this search is no basis for a purchase: run the load that you need at a fixed rate'
  unfinished: 'the search stopped before it found a limit: resolve the reported problem before you search again'
