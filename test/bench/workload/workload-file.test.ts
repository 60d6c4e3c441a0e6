import { readdirSync, readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  nearestWorkload,
  shippedSuites,
  shippedTunings,
  shippedWorkloads,
  parseExperiment,
  parseWorkload,
  readExperiment,
  readWorkload,
} from '../../../src/bench/workload/workload-file.ts';
import { peakRate, type Workload } from '../../../src/bench/workload/workload.ts';
import { workloadJsonSchema } from '../../../src/bench/workload/workload-schema.ts';
import { noOverrides, type OverrideTexts } from '../../../src/bench/workload/workload-overrides.ts';
import { badOverrides, badWorkloads, goodWorkload, verdictOn } from './bad-workloads.ts';

const workloads = new URL('../../../workloads/', import.meta.url);
const shipped = readdirSync(workloads).filter(
  (name) => name.endsWith('.yaml') && ![...shippedSuites, ...shippedTunings].includes(name.replace('.yaml', '')),
);

const good = goodWorkload;

describe('a valid workload file', () => {
  it('is parsed into a workload, with defaults for omitted fields', () => {
    expect(parseWorkload(good, 'some/dir/w.yaml')).toEqual({
      name: 'trial',
      description: '',
      clients: 10,
      connections: 10,
      spread: 'all',
      requestTimeoutMs: 5000,
      seed: 1,
      keys: { sizeBytes: { kind: 'fixed', bytes: 256 }, count: null, order: 'uniform', zipfTheta: 0.99 },
      values: { kind: 'fixed', bytes: 1024 },
      preload: 0,
      phases: [
        {
          name: 'load',
          warmUp: false,
          arrival: { model: 'open', spacing: 'constant', fromPerSec: 100, toPerSec: 100 },
          durationMs: 10_000,
          count: null,
          mix: [{ op: 'put', weight: 1 }],
        },
      ],
      thresholds: {},
      events: [],
    });
  });

  it('is named after the file when it has no name field', () => {
    expect(parseWorkload(good.replace('name: trial\n', ''), 'some/dir/w.yaml').name).toBe('w');
  });

  it.each([
    { field: 'values: { size: 1.5KiB }', values: { kind: 'fixed', bytes: 1536 } },
    { field: 'values: { size: 2 MiB }', values: { kind: 'fixed', bytes: 2_097_152 } },
    { field: 'values: { size: 0 }', values: { kind: 'fixed', bytes: 0 } },
    { field: 'values: { size: { min: 10, max: 1KiB } }', values: { kind: 'uniform', minBytes: 10, maxBytes: 1024 } },
    { field: 'values: { size: { min: 8B, max: 8 } }', values: { kind: 'fixed', bytes: 8 } },
  ])('may contain $field', ({ field, values }) => {
    expect(parseWorkload(good + field, 'w').values).toEqual(values);
  });

  it('may define prefixes with their own keys and values', () => {
    const field = 'prefixes: { pods: { keys: { size: 20B, count: 50 }, values: { size: 8KiB }, preload: 5 } }';
    expect(parseWorkload(good + field, 'w').prefixes).toEqual({
      pods: {
        keys: { sizeBytes: { kind: 'fixed', bytes: 20 }, count: 50, order: 'uniform', zipfTheta: 0.99 },
        values: { kind: 'fixed', bytes: 8192 },
        preload: 5,
      },
    });
  });

  it.each([
    { label: 'no arrival section', arrival: '', perSec: 40, spacing: 'constant' },
    {
      label: 'Poisson spacing without an overall rate',
      arrival: '    arrival: { model: open, spacing: poisson }\n',
      perSec: 40,
      spacing: 'poisson',
    },
    {
      label: 'an overall rate of 100',
      arrival: '    arrival: { model: open, rate: 100 }\n',
      perSec: 100,
      spacing: 'constant',
    },
    { label: '--rate 20', arrival: '', rate: '20', perSec: 20, spacing: 'constant' },
  ])(
    'with operations at 30/s and 10/s runs at $perSec requests per second, given $label',
    ({ arrival, rate, ...expected }) => {
      const text = good.replace('    arrival: { model: open, rate: 100 }\n', arrival);
      const overrides = { ...noOverrides, rate: rate ?? null };
      const [phase] = parseWorkload(
        `${text}    mix: [{ op: put, rate: 30 }, { op: txn, rate: 10 }]`,
        'w',
        overrides,
      ).phases;
      const { perSec, spacing } = expected;
      expect(phase!.arrival).toEqual({ model: 'open', spacing, fromPerSec: perSec, toPerSec: perSec });
      expect(phase!.mix.map(({ weight }) => weight)).toEqual([30, 10]);
    },
  );

  it('computes numbers from its parameters, which --set, --quick and variants can change', () => {
    const text = `parameters: { nodes: 300, pods: 2 }
description: =nodes is what the load depends on
${good.replace('100', '=nodes / 10 + 2 * (pods - -1) - 6').replace('10\n', '=nodes\n')}
quick: { set: { nodes: 50 } }
variants: [{ set: { nodes: [10, 20] } }]`;
    const read = (overrides: Partial<OverrideTexts>) => parseExperiment(text, 'w', { ...noOverrides, ...overrides });
    const rateOf = ({ phases, clients }: Workload) => [clients, phases[0]!.arrival];
    const rate = (perSec: number) => ({ model: 'open', spacing: 'constant', fromPerSec: perSec, toPerSec: perSec });
    expect(rateOf(read({}).workload)).toEqual([300, rate(30)]);
    expect(read({}).workload.description).toBe('=nodes is what the load depends on');
    expect(rateOf(read({ set: ['nodes=1000', 'pods=3'] }).workload)).toEqual([1000, rate(102)]);
    expect(rateOf(read({ quick: true }).workload)).toEqual([50, rate(5)]);
    expect(read({}).variants.map(({ workload }) => rateOf(workload))).toEqual([
      [10, rate(1)],
      [20, rate(2)],
    ]);
  });

  it('keeps a minimum rate that is given as a percentage as a fraction', () => {
    const { thresholds } = parseWorkload(`${good}thresholds: { minRate: 90%, maxErrors: 1%, maxP99: 1.5s }`, 'w');
    expect(thresholds).toEqual({ minRateFraction: 0.9, maxErrorFraction: 0.01, maxP99Ms: 1500 });
  });

  it('needs only a count to define watchers', () => {
    const { watchers } = parseWorkload(`${good}watchers: { count: 1000 }`, 'w');
    expect(watchers).toEqual({ count: 1000, streams: 100, prefixes: null, prevKv: false, progressMs: null });
  });

  it.each(['minRate: 99.99%', 'minRate: 0.5', 'maxErrors: 100%', 'maxErrors: 100.0%', 'maxErrors: 0.5%'])(
    'may have the threshold %s',
    (threshold) => expect(verdictOn(`${good}thresholds: { ${threshold} }`)).toBe('accepted'),
  );
});

describe('an invalid workload file gives a one-line error with the location, the problem and what is allowed', () => {
  it.each(badWorkloads)('for the mistake labelled "%s", the error begins with $2', (_what, text, place) =>
    expect(verdictOn(text).slice(0, place.length)).toBe(place),
  );

  it('even with excessive size, nesting depth or aliases', () => {
    expect(verdictOn('a'.repeat(70_000))).toBe('w.yaml:1:1: is longer than 65536 characters');
    expect(verdictOn('['.repeat(20_000))).toMatch(/^w\.yaml:1:\d+: cannot be read: it is nested too deeply$/);
    const bomb = Array.from({ length: 30 }, (_, i) => `b${i}: &b${i} [${i === 0 ? '1' : `*b${i - 1}, *b${i - 1}`}]`);
    expect(verdictOn(bomb.join('\n'))).toBe('w.yaml:1:1: cannot be read: document contains excessive aliasing');
    const sum = `=1${' + 1'.repeat(10_000)} + x`;
    expect(verdictOn(`${good.replace('100', sum)}parameters: { users: 5 }`).length).toBeLessThan(400);
    expect(verdictOn('a: *nobody')).toMatch(/^w\.yaml:1:\d+: /);
  });

  it('when the file does not exist', async () => {
    await expect(readWorkload('/nowhere/x.yaml')).rejects.toMatchObject({ code: 'WORKLOAD' });
  });

  it('when the path is a directory', async () => {
    await expect(readWorkload('/')).rejects.toThrow('it is a directory');
  });
});

describe('command-line overrides of a workload', () => {
  const withOverrides = (text: string, overrides: Partial<OverrideTexts>) =>
    parseWorkload(text, 'w.yaml', { ...noOverrides, ...overrides });

  it.each<{ overrides: Partial<OverrideTexts>; warm: number; main: number }>([
    { overrides: { rate: '200' }, warm: 20, main: 200 },
    { overrides: { set: ['phases[1].arrival.rate=7'] }, warm: 20, main: 7 },
    { overrides: { rate: '200', set: ['phases[0].arrival.rate=7'] }, warm: 7, main: 200 },
  ])(
    'such as $overrides can give different rates to two phases that share a YAML anchor',
    ({ overrides, warm, main }) => {
      const text = `clients: 10
phases:
  - { name: warm, warmUp: true, duration: 1s, arrival: &load { model: open, rate: 20 } }
  - { name: main, duration: 1s, arrival: *load }
`;
      const rates = withOverrides(text, overrides).phases.map(({ arrival }) => arrival);
      expect(rates).toMatchObject([{ fromPerSec: warm }, { fromPerSec: main }]);
    },
  );

  it.each([
    { set: ['goal.p99=50ms'], thresholds: { maxP99Ms: 50, maxLatencyMs: 900 } },
    { set: ['goal={p99: 50ms, errors: 1%}'], thresholds: { maxP99Ms: 50, maxErrorFraction: 0.01, maxLatencyMs: 900 } },
  ])('such as --set $set add a threshold to a workload that already has thresholds', ({ set, thresholds }) => {
    const limited = `${good}thresholds: { maxLatency: 900ms }`;
    const { goal, workload } = parseExperiment(limited, 'w.yaml', { ...noOverrides, set });
    expect(goal).toBeNull();
    expect(workload.thresholds).toEqual(thresholds);
    expect(verdictOn(limited, { set: ['goal.probe=5s'] })).toMatch(
      /^--set goal.probe=5s: this workload does not search/,
    );
  });

  it('that set goal.p99 start a rate search if the workload has no thresholds', () => {
    const { goal, workload } = parseExperiment(good, 'w.yaml', { ...noOverrides, set: ['goal.p99=50ms'] });
    expect(goal).toMatchObject({ p99Ms: 50 });
    expect(workload.thresholds).toEqual({});
  });

  it('that set goal.p99 replace the latency goal of an existing rate search', () => {
    const { goal } = parseExperiment(`${good}goal: { p99: 1s }`, 'w.yaml', { ...noOverrides, set: ['goal.p99=50ms'] });
    expect(goal).toMatchObject({ p99Ms: 50 });
  });

  it('set duration, rate, clients, connections and seed', () => {
    const overrides = { duration: '1m', rate: '7', clients: '5', connections: '2', seed: '9' };
    const workload = withOverrides(good, overrides);
    expect(workload).toMatchObject({ clients: 5, connections: 2, seed: 9 });
    expect(workload.phases[0]).toMatchObject({ durationMs: 60_000, arrival: { fromPerSec: 7, toPerSec: 7 } });
  });

  it('do not change a warm-up that is slower than --rate', () => {
    const text = good.replace(
      'phases:',
      'phases:\n  - { name: w, warmUp: true, duration: 1s, arrival: { model: open, rate: 3 } }',
    );
    const [warmUp, load] = withOverrides(text, { duration: '9s', rate: '7' }).phases;
    expect(warmUp).toMatchObject({ durationMs: 1000, arrival: { fromPerSec: 3 } });
    expect(load).toMatchObject({ durationMs: 9000, arrival: { fromPerSec: 7 } });
  });

  for (const { from, to } of [
    { from: 0, to: 700 },
    { from: 700, to: 0 },
  ]) {
    it(`scale down a warm-up that ramps from ${from} to ${to} requests per second, so that it peaks at --rate`, () => {
      const text = good.replace(
        'phases:',
        `phases:\n  - { name: w, warmUp: true, duration: 1s, arrival: { model: open, rate: { from: ${from}, to: ${to} } } }`,
      );
      const [warmUp] = withOverrides(text, { rate: '7' }).phases;
      expect(warmUp!.arrival).toMatchObject({ fromPerSec: from / 100, toPerSec: to / 100 });
    });
  }

  it.each([
    ['xl', 7],
    ['kubernetes', 7],
    ['leader-loss', 7],
    ['separate-events', 7],
    ['lease-storm', null], // its warm-up creates the sessions
  ])(
    'limit the warm-up of the workload "%s" to --rate, unless the warm-up creates lease sessions',
    async (name, expected) => {
      const warmUpRates = async (rate: string | null) => {
        const { workload, variants } = await readExperiment(name, { ...noOverrides, rate });
        return [{ workload }, ...variants].map((each) =>
          Math.round(peakRate({ phases: each.workload.phases.slice(0, 1) })),
        );
      };
      const own = await warmUpRates(null);
      expect(Math.min(...own)).toBeGreaterThan(7);
      expect(await warmUpRates('7')).toEqual(own.map((rate) => expected ?? rate));
    },
  );

  it('reduce the connections when they reduce the clients', () => {
    expect(withOverrides(`${good}connections: 8`, { clients: '3' })).toMatchObject({ clients: 3, connections: 3 });
  });

  it('can set any field, create missing groups, and index lists from 0', () => {
    const set = [
      'phases[0].arrival.rate={from: 1, to: 3}',
      'thresholds.maxP99=20ms',
      'phases.0.name=x',
      'values.size=8',
    ];
    expect(withOverrides(good, { set })).toMatchObject({
      phases: [{ name: 'x', arrival: { fromPerSec: 1, toPerSec: 3 } }],
      thresholds: { maxP99Ms: 20 },
      values: { bytes: 8 },
    });
  });

  it.each(badOverrides)('are rejected if they are invalid: %j', (overrides, place) =>
    expect(verdictOn(good, overrides).slice(0, place.length)).toBe(place),
  );

  it.each([
    { overrides: { clients: '0' }, more: false },
    { overrides: { duration: '5' }, more: false },
    { overrides: { clients: '0', seed: 'x' }, more: true },
  ])('such as $overrides give one error per invalid flag, however many fields the flag sets', ({ overrides, more }) => {
    const second = '  - {name: more, arrival: {model: closed}, duration: 2s}\n';
    expect(verdictOn(`${good}${second}connections: 8`, overrides).endsWith('(and 1 more)')).toBe(more);
  });

  it('of the rate are rejected when no phase has a rate', () => {
    expect(verdictOn(good.replace('open, rate: 100', 'closed'), { rate: '5' })).toMatch(
      /^--rate 5: no phase .* has a rate/,
    );
  });
});

describe('the shipped workloads', () => {
  it.each(shipped)('%s is valid, and refers editors to its schema', async (name) => {
    const url = new URL(name, workloads);
    const workload = await readWorkload(url.pathname);
    expect(workload.name).toBe(name.replace('.yaml', ''));
    expect(readFileSync(url, 'utf8')).toMatch(/^# yaml-language-server: \$schema=workload\.schema\.json\n/);
  });

  it('can all be found by name', async () => {
    expect([...shippedWorkloads].sort()).toEqual(shipped.map((name) => name.replace('.yaml', '')).sort());
    for (const name of shippedWorkloads) expect((await readWorkload(name)).name).toBe(name);
    expect((await readWorkload('xl.yaml')).name).toBe('xl');
    expect((await readWorkload('S')).name).toBe('s');
  });

  it.each([
    ['putmax', 'put-max'],
    ['workloads/s.yaml', 's'],
    ['range.yaml', 'range-max'],
    ['some-file.yaml', null],
  ])('the suggestion for the unknown name %s is %s', (word, name) => expect(nearestWorkload(word)).toBe(name));

  it.each([
    { name: 's', rate: 150, clients: 50 },
    { name: 'm', rate: 1000, clients: 200 },
    { name: 'l', rate: 8000, clients: 500 },
    { name: 'xl', rate: 15_000, clients: 1000 },
  ])(
    'the workload $name matches the etcdctl check perf load of the same name, after a warm-up',
    async ({ name, rate, clients }) => {
      const workload = await readWorkload(name);
      const arrival = { model: 'open', spacing: 'constant', fromPerSec: rate, toPerSec: rate };
      const mix = [{ op: 'put' }];
      expect(workload).toMatchObject({
        clients,
        keys: { sizeBytes: { kind: 'fixed', bytes: 256 }, count: null },
        values: { kind: 'fixed', bytes: 1024 },
        phases: [
          { warmUp: true, durationMs: 2_000, arrival, mix },
          { warmUp: false, durationMs: 60_000, arrival, mix },
        ],
        thresholds: { minRateFraction: 0.9, maxLatencyMs: 500, maxStddevMs: 100, maxErrorFraction: 0 },
      });
    },
  );

  it('have an up-to-date schema for editors (regenerate it with node tools/workload-schema.mjs)', () => {
    const saved = readFileSync(new URL('workload.schema.json', workloads), 'utf8');
    expect(JSON.parse(saved)).toEqual(JSON.parse(workloadJsonSchema()));
  });
});

describe('arbitrary text', () => {
  const mutated = fc
    .tuple(fc.nat(good.length), fc.nat(12), fc.string({ maxLength: 12 }))
    .map(([at, length, text]) => good.slice(0, at) + text + good.slice(at + length));
  const anything = fc.oneof(fc.string({ unit: 'binary', maxLength: 200 }), fc.json(), mutated);

  it('yields either a workload or a one-line Failure as a workload file', () => {
    fc.assert(
      fc.property(anything, (text) => {
        expect(verdictOn(text)).toMatch(/^(accepted|w\.yaml:\d+:\d+: .+)$/);
      }),
      { numRuns: 500 },
    );
  });

  it('yields either a workload or a one-line Failure as a --set value', () => {
    const path = fc.constantFrom('clients', 'phases', 'phases[0].mix[0].op', 'keys.size', 'thresholds.minRate', 'x.y');
    fc.assert(
      fc.property(path, fc.oneof(fc.json(), fc.string()), (field, value) => {
        expect(verdictOn(good, { set: [`${field}=${value}`] })).toMatch(/^(accepted|--set .+|w\.yaml:\d+:\d+: .+)$/s);
      }),
      { numRuns: 300 },
    );
  });
});
