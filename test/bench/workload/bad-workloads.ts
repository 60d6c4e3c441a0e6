/** Workloads and overrides that are refused, with the place and field that are named. test/golden/wording.txt has the words. */
import { Failure } from '../../../src/base/failure.ts';
import { parseWorkload } from '../../../src/bench/workload/workload-file.ts';
import { noOverrides, type OverrideTexts } from '../../../src/bench/workload/workload-overrides.ts';

export const goodWorkload = `name: trial
clients: 10
phases:
  - name: load
    arrival: { model: open, rate: 100 }
    duration: 10s
`;
const good = goodWorkload;

/** The one line of what is wrong, or 'accepted'. */
export function verdictOn(text: string, overrides: Partial<OverrideTexts> = {}): string {
  try {
    parseWorkload(text, 'w.yaml', { ...noOverrides, ...overrides });
    return 'accepted';
  } catch (thrown) {
    if (!(thrown instanceof Failure)) throw thrown;
    return thrown.line;
  }
}

export const badWorkloads: readonly (readonly [what: string, text: string, place: string])[] = [
  ['no content', '', 'w.yaml:1:1:'],
  ['a list at the top level', '- 1', 'w.yaml:1:1:'],
  ['an unclosed bracket', 'a: [', 'w.yaml:1:5:'],
  ['a duplicate field', 'x: 1\nx: 2', 'w.yaml:2:1:'],
  ['two YAML documents', 'clients: 1\n---\nb: 1', 'w.yaml:2:1:'],
  ['an unknown field', good.replace('clients', 'clinets'), 'w.yaml:2:1: clinets'],
  ['an unknown field in a phase', good.replace('duration', 'druation'), 'w.yaml:6:5: phases[0].druation'],
  ['a missing field', good.replace('clients: 10\n', ''), 'w.yaml:1:1: clients'],
  ['a non-numeric client count', good.replace('10\n', 'many\n'), 'w.yaml:2:1: clients'],
  ['too large a client count', good.replace('10\n', '1000000\n'), 'w.yaml:2:1: clients'],
  ['a fractional client count', good.replace('10\n', '0.5\n'), 'w.yaml:2:1: clients'],
  ['a non-numeric rate', good.replace('100', 'fast'), 'w.yaml:5:29: phases[0].arrival.rate'],
  ['a rate ramp without an end value', good.replace('100', '{ from: 1 }'), 'w.yaml:5:29: phases[0].arrival.rate.to'],
  ['an unknown arrival model', good.replace('open', 'opne'), 'w.yaml:5:16: phases[0].arrival.model'],
  ['a duration without a unit', good.replace('10s', '10'), 'w.yaml:6:5: phases[0].duration'],
  ['a phase without a duration or count', good.replace('    duration: 10s\n', ''), 'w.yaml:4:5: phases[0]'],
  ['an unknown operation', `${good}    mix: [{ op: put }, { op: get }]`, 'w.yaml:7:26: phases[0].mix[1].op'],
  ['an empty operation mix', `${good}    mix: []`, 'w.yaml:7:5: phases[0].mix'],
  ['a range operation without a key count', `${good}    mix:\n      - op: range`, 'w.yaml:8:9: phases[0].mix[0]'],
  ['keys too short to be unique', `${good}keys: { size: 3B, count: 10000 }`, 'w.yaml:7:9: keys.size'],
  ['random keys so short that they would collide', `${good}keys: { size: 3B }`, 'w.yaml:7:9: keys.size'],
  ['a size in KB instead of KiB', `${good}values:\n  size: 1KB`, 'w.yaml:8:3: values.size'],
  [
    'an invalid maximum in a size range',
    `${good}values:\n  size: { min: 1KiB, max: big }`,
    'w.yaml:8:22: values.size.max',
  ],
  [
    'a size range whose minimum exceeds its maximum',
    `${good}values:\n  size: { min: 1KiB, max: 8B }`,
    'w.yaml:8:11: values.size.min',
  ],
  ['a size range with only a maximum', `${good}values:\n  size: { max: 8B }`, 'w.yaml:8:3: values.size.min'],
  [
    'a size p50 above the p90',
    `${good}values:\n  size: { p50: 9B, p90: 8B, max: 10B }`,
    'w.yaml:8:11: values.size.p50',
  ],
  ['a rate shape of only zeros', good.replace('100', '100, shape: [0, 0]'), 'w.yaml:5:40: phases[0].arrival.shape'],
  [
    'a rate shape without a duration',
    good.replace('100', '100, shape: [1]').replace('duration: 10s', 'count: 5'),
    'w.yaml:4:5: phases[0]',
  ],
  [
    'both a rate shape and a rate ramp',
    good.replace('100', '{ from: 1, to: 2 }, shape: [1]'),
    'w.yaml:5:55: phases[0].arrival.shape',
  ],
  [
    'a create operation in a closed loop',
    `${good.replace('open, rate: 100', 'closed')}    mix: [{ op: create }]`,
    'w.yaml:5:5: phases[0].arrival',
  ],
  [
    'two create operations in one mix',
    `${good}    mix: [{ op: create }, { op: create }]`,
    'w.yaml:7:27: phases[0].mix[1]',
  ],
  [
    'both delete and delete-oldest in one mix',
    `${good}    mix: [{ op: delete-oldest }, { op: delete }]`,
    'w.yaml:7:36: phases[0].mix[1].op',
  ],
  [
    'both a key order and a create operation',
    `${good}    mix: [{ op: create }]\nkeys: { order: sequential }`,
    'w.yaml:8:9: keys.order',
  ],
  ['more connections than clients', `${good}connections: 20`, 'w.yaml:7:1: connections'],
  ['a preload of random keys', `${good}preload: 5`, 'w.yaml:7:1: preload'],
  ['a preload larger than the key count', `${good}preload: 5\nkeys: { count: 4 }`, 'w.yaml:7:1: preload'],
  [
    'a transaction of more keys than there are',
    `${good}    mix: [{ op: txn, puts: 5 }]\nkeys: { count: 4 }`,
    'w.yaml:7:22: phases[0].mix[0].puts',
  ],
  ['more watch streams than watches', `${good}watchers: { count: 2, streams: 3 }`, 'w.yaml:7:23: watchers.streams'],
  [
    'watchers, and values too small for a timestamp',
    `${good}watchers: { count: 2 }\nvalues: { size: 7B }`,
    'w.yaml:8:11: values.size',
  ],
  [
    'watchers but no writes',
    `${good}    mix: [{ op: range, span: prefix }]\nwatchers: { count: 2 }`,
    'w.yaml:8:1: watchers',
  ],
  [
    'watchers on an undefined prefix',
    `${good}watchers: { count: 2, prefixes: [pods] }`,
    'w.yaml:7:34: watchers.prefixes[0]',
  ],
  [
    'a watch event latency threshold but no watchers',
    `${good}thresholds: { maxEventP99: 1s }`,
    'w.yaml:7:15: thresholds.maxEventP99',
  ],
  [
    'an operation on an unknown prefix',
    `${good}    mix: [{ op: put, prefix: pods }]`,
    'w.yaml:7:22: phases[0].mix[0].prefix',
  ],
  [
    'an operation on a misspelt prefix',
    `${good}    mix: [{ op: put, prefix: pod }]\nprefixes: { pods: {} }`,
    'w.yaml:7:22: phases[0].mix[0].prefix',
  ],
  ['a slash in a prefix name', `${good}prefixes: { a/b: {} }`, 'w.yaml:7:13: prefixes.a/b'],
  [
    'a prefix whose keys are too short to be unique',
    `${good}prefixes: { pods: { keys: { size: 3B, count: 10000 } } }`,
    'w.yaml:7:29: prefixes.pods.keys.size',
  ],
  [
    'a mix in which only some operations have a rate',
    `${good}    mix: [{ op: put, rate: 5 }, { op: txn }]`,
    'w.yaml:7:33: phases[0].mix[1]',
  ],
  [
    'an operation rate in a closed loop',
    `${good.replace('open, rate: 100', 'closed')}    mix: [{ op: put, rate: 5 }]`,
    'w.yaml:5:5: phases[0].arrival',
  ],
  ['an open loop without a rate', good.replace(', rate: 100', ''), 'w.yaml:5:5: phases[0].arrival'],
  [
    'a phase without an arrival section',
    good.replace('    arrival: { model: open, rate: 100 }\n', ''),
    'w.yaml:4:5: phases[0]',
  ],
  [
    'an expression that uses an unknown parameter',
    `parameters: { n: 1 }\n${good.replace('100', '=m / 2')}`,
    'w.yaml:6:29: phases[0]',
  ],
  [
    'an expression that divides by 0',
    `parameters: { n: 0 }\n${good.replace('100', '=5 / n')}`,
    'w.yaml:6:29: phases[0]',
  ],
  [
    'an expression with an unclosed parenthesis',
    `parameters: { n: 1 }\n${good.replace('100', '=(n + 1')}`,
    'w.yaml:6:29: phases[0]',
  ],
  [
    'an expression that gives a fractional client count',
    `parameters: { n: 1 }\n${good.replace('10\n', '=n / 2\n')}`,
    'w.yaml:3:1: clients must',
  ],
  ['an expression but no parameters section', good.replace('100', '=10 * 10'), 'w.yaml:5:29: phases[0].arrival.rate'],
  ['a parameter that has the name of a field', `parameters: { seed: 1 }\n${good}`, 'w.yaml:1:15: parameters.seed'],
  ['a parameter that is computed from itself', `parameters: { n: =n }\n${good}`, 'w.yaml:1:15: parameters.n'],
  [
    'a lease TTL that is too long',
    `${good}    mix: [{ op: put, lease: { ttl: 1h } }]`,
    'w.yaml:7:31: phases[0].mix[0].lease.ttl',
  ],
  ['a lease without a time to live', `${good}    mix: [{ op: grant }]`, 'w.yaml:7:11: phases[0].mix[0].ttl'],
  [
    'an event scheduled at the end of the run',
    `${good}events: [{ at: 10s, do: compact }]`,
    'w.yaml:7:12: events[0].at',
  ],
  ['an unknown event', `${good}events: [{ at: 1s, do: explode }]`, 'w.yaml:7:20: events[0].do'],
  [
    'an event for an unknown member',
    `${good}events: [{ at: 1s, do: kill, member: boss, for: 1s }]`,
    'w.yaml:7:30: events[0].member',
  ],
  [
    'a partition event without a duration',
    `${good}events: [{ at: 1s, do: cut, member: leader }]`,
    'w.yaml:7:10: events[0].for',
  ],
  [
    'a stop event without a duration',
    `${good}events: [{ at: 1s, do: stop, member: each }]`,
    'w.yaml:7:10: events[0].for',
  ],
  [
    'an upgrade event for only one member',
    `${good}events: [{ at: 1s, do: stop, member: any, with: new }]`,
    'w.yaml:7:30: events[0].member',
  ],
  ['an event without a start time', `${good}events: [{ do: compact }]`, 'w.yaml:7:10: events[0]'],
  [
    'an event that has both "at" and "after"',
    `${good}events: [{ at: 1s, after: stable, do: compact }]`,
    'w.yaml:7:10: events[0]',
  ],
  [
    'a slowdown event without a delay or bandwidth',
    `${good}events: [{ at: 1s, do: slow, member: leader, for: 1s }]`,
    'w.yaml:7:10: events[0]',
  ],
  [
    'a one-way partition that resets connections',
    `${good}events: [{ at: 1s, do: cut, member: leader, for: 1s, reset: true, direction: outgoing }]`,
    'w.yaml:7:67: events[0].direction',
  ],
  [
    'a bandwidth too low for Raft heartbeats',
    `${good}network: { bandwidth: 1KiB/s }`,
    'w.yaml:7:12: network.bandwidth',
  ],
  [
    'a network stall as long as its interval',
    `${good}network: { stall: { every: 1s, for: 1s } }`,
    'w.yaml:7:32: network.stall.for',
  ],
  ['only a warm-up phase', `${good}    warmUp: true`, 'w.yaml:3:1: phases'],
  ['"yes" instead of true', `${good}    warmUp: yes`, 'w.yaml:7:5: phases[0].warmUp'],
  [
    'a rate ramp without a duration',
    good.replace('100', '{ from: 1, to: 2 }').replace('duration: 10s', 'count: 5'),
    'w.yaml:4:5: phases[0]',
  ],
  ['a rate ramp from 0 to 0', good.replace('100', '{ from: 0, to: 0 }'), 'w.yaml:5:29: phases[0].arrival.rate'],
  [
    'a percentage for minRate in a closed loop',
    `${good.replace('{ model: open, rate: 100 }', '{ model: closed }')}thresholds: { minRate: 90% }`,
    'w.yaml:7:15: thresholds.minRate',
  ],
  ['a maxErrors fraction above 1', `${good}thresholds: { maxErrors: 2 }`, 'w.yaml:7:15: thresholds.maxErrors'],
  ['a maxErrors percentage above 100', `${good}thresholds: { maxErrors: 150% }`, 'w.yaml:7:15: thresholds.maxErrors'],
  [
    'a minRate of 100 percent of the offered rate',
    `${good}thresholds: { minRate: 100% }`,
    'w.yaml:7:15: thresholds.minRate',
  ],
  ['a Zipfian theta of 1', `${good}keys: { count: 9, order: zipfian, theta: 1 }`, 'w.yaml:7:35: keys.theta'],
  ['a field name that is not a string', `${good}? [a, b]\n: 1`, 'w.yaml:1:1:'],
];

/** Of `goodWorkload`. */
export const badOverrides: readonly (readonly [overrides: Partial<OverrideTexts>, place: string])[] = [
  [{ rate: 'abc' }, '--rate abc: phases[0].arrival.rate'],
  [{ duration: '5' }, '--duration 5: phases[0].duration'],
  [{ duration: '200h' }, '--duration 200h: phases[0].duration must be at most 168h'],
  [{ clients: '0' }, '--clients 0: clients'],
  [{ connections: '20' }, '--connections 20: connections'],
  [{ set: ['values.bytes=3'] }, '--set values.bytes=3: values.bytes'],
  [{ set: ['phases[0].arivall.rate=3'] }, '--set phases[0].arivall.rate=3: phases[0].arivall'],
  [{ set: ['phases[3].name=x'] }, '--set phases[3].name=x: phases[3]'],
  [{ set: ['phases[3]=x'] }, '--set phases[3]=x: phases[3]'],
  [{ set: ['clients.x=1'] }, '--set clients.x=1: clients'],
  [{ set: ['nonsense'] }, '--set nonsense'],
  [{ set: ['__proto__.x=1'] }, '--set __proto__.x=1'],
  [{ set: ['a.__proto__=1'] }, '--set a.__proto__=1: a'],
  [{ set: ['clients=['] }, '--set clients=['],
  [{ set: ['goal.p99=x'] }, '--set goal.p99=x: goal.p99'],
];
