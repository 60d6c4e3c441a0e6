/**
 * Tests the diagnosis engine on bare observations. The problem ids come from the catalogue, but the cause-and-effect
 * graph is defined by this test.
 */
import { expect, it } from 'vitest';
import { diagnose } from '../../src/checks/diagnosis/diagnose.ts';
import type { Graph } from '../../src/checks/diagnosis/graph.ts';
import type { Abnormal, Normal, Observation } from '../../src/checks/diagnosis/observation.ts';
import type { TroubleId } from '../../src/troubles/table.gen.ts';
import type { Scope } from '../../src/troubles/trouble.ts';

const edges: Record<string, Scope> = {
  'cpu > slow-disk': 'member',
  'cpu > elections': 'cluster',
  'slow-disk > elections': 'leader',
  'member-down > no-majority': 'voter',
  'cut-off > standstill': 'member',
  'standstill > cut-off': 'member',
};

const graph: Graph = {
  scopesOf: (cause, effect) => [edges[[cause, effect].join(' > ')] ?? []].flat(),
  isSymptom: (problem) => problem === 'elections',
  suspectsOf: () => ['cpu', 'slow-disk'],
  observersOf: (problem) => [problem],
};

function seen(problem: TroubleId, member?: string, more: Partial<Abnormal> = {}): Abnormal {
  return { state: 'abnormal', signal: problem, problem, effect: 'slow', members: member ? [member] : [], ...more };
}

const normal = (signal: string, ...members: string[]): Normal => ({ state: 'normal', signal, members, summary: '' });
const during = (from: number, to: number, isOngoing = false) => ({
  interval: { fromMs: from * 1e3, toMs: to * 1e3, isOngoing },
});
const nameOf = ({ signal, members }: Abnormal): string => [signal, ...members].join('@');

it.each<{ what: string; all: Observation[]; is: string[] }>([
  {
    what: 'CPU starvation is the single root of the slow disk and the elections that follow from it',
    all: [seen('slow-disk', 'a', { roles: ['leader'] }), seen('cpu', 'a'), seen('elections')],
    is: ['cpu@a > slow-disk@a elections'],
  },
  {
    what: 'CPU starvation on one member does not explain a slow disk on another',
    all: [seen('cpu', 'a'), seen('slow-disk', 'b')],
    is: ['cpu@a', 'slow-disk@b'],
  },
  {
    what: 'a slow disk on a follower does not explain elections, and is listed before them',
    all: [seen('elections'), seen('slow-disk', 'b')],
    is: ['slow-disk@b', 'elections'],
  },
  {
    what: 'a problem does not explain one that began earlier',
    all: [seen('cpu', 'a', during(60, 90)), seen('slow-disk', 'a', during(0, 70))],
    is: ['cpu@a', 'slow-disk@a'],
  },
  {
    what: 'a cause that has ended does not explain an ongoing problem',
    all: [seen('cpu', 'a', during(0, 60)), seen('slow-disk', 'a')],
    is: ['slow-disk@a', 'cpu@a'],
  },
  {
    what: 'of two problems that can cause each other, the one observed first is the root',
    all: [seen('standstill', 'a'), seen('cut-off', 'a')],
    is: ['standstill@a > cut-off@a'],
  },
  {
    what: 'every voter that is down is a cause of the lost quorum, and is ranked by that impact',
    all: [
      seen('cpu', 'a'),
      ...['b', 'c'].map((name) => seen('member-down', name, { roles: ['voter'], effect: 'later' })),
      seen('no-majority', undefined, { effect: 'no-writes' }),
    ],
    is: ['member-down@b > no-majority', 'member-down@c > no-majority', 'no-majority', 'cpu@a'],
  },
  {
    what: 'a cause that accounts for only a small share of an effect does not explain it',
    all: [
      seen('cpu', 'a', { shares: { elections: 0.2 } }),
      seen('quota', 'a', { shares: { elections: 0.9 } }),
      seen('elections'),
    ],
    is: ['cpu@a', 'quota@a > elections'],
  },
  {
    what: 'a normal measurement refutes a logged problem only on the same member',
    all: [seen('cpu', 'a', during(0, 9, true)), seen('cpu', 'b', during(0, 9, true)), normal('cpu', 'a')],
    is: ['cpu@b'],
  },
  {
    what: 'a problem that is both logged and measured counts as one cause',
    all: [seen('cpu', 'a', { signal: 'log', ...during(0, 9, true) }), seen('cpu', 'a')],
    is: ['cpu@a > log@a'],
  },
  {
    what: 'a current failure outranks a worse one that is over',
    all: [seen('quota', 'a', { effect: 'no-writes', ...during(0, 9) }), seen('killed', 'b', { effect: 'thin-margin' })],
    is: ['killed@b', 'quota@a'],
  },
])('when the diagnosis groups problems by root cause, $what', ({ all, is }) => {
  const names = diagnose<Abnormal>(all, graph).map(({ root, effects }) =>
    effects.length === 0 ? nameOf(root) : `${nameOf(root)} > ${effects.map(nameOf).join(' ')}`,
  );
  expect(names).toEqual(is);
});

it.each([
  { what: 'unknown if neither was measured', normals: [], confidence: 'unknown', suspects: ['cpu', 'slow-disk'] },
  { what: 'likely the disk if the CPU is normal', normals: ['cpu'], confidence: 'likely', suspects: ['slow-disk'] },
  { what: 'unknown if both are normal', normals: ['cpu', 'slow-disk'], confidence: 'unknown', suspects: [] },
  {
    what: 'unknown if the CPU is normal now, but the elections were counted since startup',
    normals: ['cpu'],
    isCumulative: true,
    confidence: 'unknown',
    suspects: ['cpu', 'slow-disk'],
  },
])(
  'the cause of elections, which CPU or disk could explain, is $what',
  ({ normals, isCumulative = false, confidence, suspects }) => {
    const all = [seen('elections', undefined, { isCumulative }), ...normals.map((signal) => normal(signal, 'a'))];
    const [diagnosis] = diagnose<Abnormal>(all, graph);
    expect(diagnosis).toMatchObject({ confidence, suspects });
    expect(diagnosis!.ruledOut.length + diagnosis!.suspects.length).toBe(2);
  },
);

it('diagnose matches each of hundreds of effects to its cause, including an effect that is still ongoing', () => {
  const times = Array.from({ length: 200 }, (_, i) => i * 100);
  const causes = times.map((at) => seen('cpu', 'a', during(at, at + 10)));
  const effects = times.map((at) => seen('slow-disk', 'a', during(at + 12, at + 15)));
  const absences = times.map((at) => seen('member-down', 'b', { roles: ['voter'], ...during(at, at + 1, at === 0) }));
  const lostQuorum = seen('no-majority', undefined, during(30_000, 30_010, true));
  const found = diagnose([...causes, ...effects, ...absences, lostQuorum], graph);
  const effectsOf = (cause: Abnormal) => found.find(({ root }) => root === cause)?.effects;
  expect(causes.map(effectsOf)).toEqual(effects.map((effect) => [effect]));
  expect(absences.map(effectsOf)).toEqual(times.map((at) => (at === 0 ? [lostQuorum] : [])));
});
