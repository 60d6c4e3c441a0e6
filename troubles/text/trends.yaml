# Steps and drift in a long run. src/troubles/template.ts describes the syntax.
diskStep: 'at about {at}, WAL fsyncs[ on {member}] slowed from {beforeMs} ({beforePerSec}) to {afterMs} ({afterPerSec}), and stayed slow: check whether the volume ran out of burst credits'
throughputStep: 'at about {at}, throughput fell from {beforePerSec} to {afterPerSec}, and stayed low'
drift: '{what} kept growing, from {from} in the second quarter of the run to {to} in the last'
measure:
  rssBytes: "a member's resident memory"
  dbSizeBytes: the database
  latency: the median latency
steady: throughput, fsync latency, memory and database size show no step or drift
tooShort: a run of less than an hour cannot rule out slow drift, or burst credits that run out later
