# The result of several loads on one or two targets. src/troubles/template.ts describes the syntax.
measured: 'Throughput ranges from {lowPerSec} to {highPerSec} over {loads} {loads|load|loads}'
compared: '{candidate} is faster than {baseline} under {faster} of {loads} {loads|load|loads}, and slower under {slower}[; {unclear} could not be decided]'
small: '{baseline} and {candidate} differ by at most 10 % under {loads} {loads|load|loads}'
unclear: 'Not sure yet whether {baseline} and {candidate} differ: {unclear} of {loads} {loads|load|loads} {unclear|needs|need} more --rounds'
worst: 'the largest loss is under {load}: {result}'
chance: each load has its own 95 % interval, so 1 in 20 may differ by chance
load: load
rate: throughput
speedup: speedup
rateTitle: Throughput
speedupTitle: 'Speed of {candidate}, relative to {baseline}'
rateLegend: 'a question mark means that the 95 % interval is unknown, or wider than 20 % either way'
speedupLegend: 'by throughput, or by p99 at a fixed rate; a question mark means that the difference is undecided'
