/** Tests the comparison of two saved runs, which shows whether a change made the server better or worse. */
import { describe, expect, it } from 'vitest';
import type { PhaseResult, RunResult } from '../../../src/bench/result/result.ts';
import { createRandom } from '../../../src/base/random.ts';
import { spreadOfRounds } from '../../../src/checks/compare/saved-runs.ts';
import { judgeRun } from '../../../src/checks/verdicts/run-verdict.ts';
import { compared, roundsAt, searchedNodes } from '../../tools/sample-comparisons.ts';
import { reportOf } from '../../tools/sample-report.ts';
import { sampleResult } from '../../tools/sample-result.ts';
import { renderText } from '../../tools/sample-report.ts';

const plain = sampleResult('two-targets');
const [etcd] = plain.targets;

/** Three rounds of one target. */
function runOf(change: (phase: PhaseResult, round: number) => PhaseResult): RunResult {
  const rounds = plain.rounds
    .filter(({ target }) => target === etcd!.name)
    .map((round, at) => ({ ...round, phases: round.phases.map((phase) => change(phase, at)) }));
  return { ...plain, targets: [etcd!], rounds, roundsAsked: rounds.length };
}

const faster = (factors: readonly number[]) =>
  runOf((phase, round) => ({ ...phase, completed: Math.round(phase.completed * factors[round]!) }));

/** Other virtual machines took a third of the CPU. */
function disturbed(run: RunResult): RunResult {
  const samples = run.rounds[0]!.host.samples.map((sample) => ({ ...sample, stealFraction: 0.3 }));
  const rounds = run.rounds.map((round) => ({
    ...round,
    host: { ...round.host, samples },
    phases: round.phases.map((phase) => ({ ...phase, generator: { ...phase.generator, stealFraction: 0.3 } })),
  }));
  return { ...run, rounds };
}

describe('two saved runs', () => {
  it('of a closed-loop load are compared by throughput, and the first line states the result', () => {
    const result = compared(faster([1, 1.01, 0.99]), faster([2, 2.02, 1.98]));
    const { recommendation } = judgeRun(result);
    expect(recommendation).toMatchObject({ outcome: 'better', rows: [{ chosen: false }, { chosen: true }] });
    const [line] = renderText(reportOf(result)).split('\n');
    expect(line).toMatch(/^BETTER {2}after: [\d,]+\/s instead of [\d,]+\/s, double$/);
  });

  it('at a fixed rate are compared by p99, and one round each is inconclusive', () => {
    const open = sampleResult('pass');
    const slow = sampleResult('slow-disk');
    const phases = slow.rounds[0]!.phases;
    const after = { ...open, rounds: open.rounds.map((round) => ({ ...round, phases })) };
    const { recommendation } = judgeRun(compared(open, after));
    expect(recommendation!.advice).toMatch(
      /^after: p99 [\d.]+ m?s instead of [\d.]+ ms, [\d.]+ times as much, which is not conclusive$/,
    );
    expect(recommendation).toMatchObject({
      outcome: 'unclear',
      remedy: expect.stringContaining('--rounds 5') as unknown,
    });
  });

  it('are inconclusive if other processes were busy, or if the rounds vary too much', () => {
    const wild = judgeRun(compared(faster([1, 3, 0.4]), faster([2, 0.5, 6]))).recommendation;
    expect(wild).toMatchObject({
      outcome: 'unclear',
      advice: expect.stringMatching(/which is not conclusive$/) as unknown,
    });
    const stolen = disturbed(faster([1, 1.01, 0.99]));
    const { details, outcome } = judgeRun(compared(stolen, faster([2, 2.02, 1.98]))).recommendation!;
    expect(outcome).toBe('unclear');
    expect(details[0]).toMatch(/^every round of after is better .*, but that is not conclusive: during before, .*30 %/);
  });
});

describe('--fail-if-worse 10% on saved runs', () => {
  const usual = faster([1, 1.01, 0.99]);
  const slow = faster([0.7, 0.71, 0.69]);
  const failing = runOf((phase) => ({ ...phase, errors: { ...phase.errors, Unavailable: phase.completed } }));
  const refusing = runOf((phase) => ({ ...phase, completed: 0, errors: { Unavailable: 100 } }));
  it.each([
    {
      what: '1 if the later run is 30 percent slower',
      runs: [usual, slow],
      exitCode: 1,
      words: /^after is worse by more than 10 %: .*0\.6\d* to/,
    },
    {
      what: '0 if the later run is about as fast',
      runs: [usual, faster([1.02, 1.03, 1.01])],
      exitCode: 0,
      words: /^after is not worse by/,
    },
    {
      what: '4 (inconclusive) if the rounds of the later run vary widely',
      runs: [usual, faster([1.2, 0.7, 0.9])],
      exitCode: 4,
      words: /^it is unclear whether .*: .* to .* times$/,
    },
    {
      what: '0 if the later run is faster despite CPU steal',
      runs: [usual, disturbed(faster([2, 2, 2.01]))],
      exitCode: 0,
      words: /not worse/,
    },
    {
      what: '4 (inconclusive) if the later run is slower, but had CPU steal',
      runs: [usual, disturbed(slow)],
      exitCode: 4,
      words: /during after, .*30 %/,
    },
    {
      what: '1 if the later run is slower than a baseline that had CPU steal',
      runs: [disturbed(usual), slow],
      exitCode: 1,
      words: /^after is worse/,
    },
    {
      what: '1 if the later run served no request',
      runs: [usual, refusing],
      exitCode: 1,
      words: /100 % of its requests failed/,
    },
    {
      what: '1 if half of the requests of the later run failed',
      runs: [usual, failing],
      exitCode: 1,
      words: /50 % of its requests failed/,
    },
  ])('exits with $what', ({ runs: [before, after], exitCode, words }) => {
    const result = compared(before!, after!, 0.1);
    const verdict = judgeRun(result);
    expect(verdict).toMatchObject({ exitCode, meaning: expect.stringMatching(words) as unknown });
    if (exitCode === 1) expect(renderText(reportOf(result))).not.toContain('which is not conclusive');
    const word = { 0: 'PASS', 1: 'FAIL', 4: 'INCONCLUSIVE' }[exitCode]!;
    expect(renderText(reportOf(result)).split('  ')[0]).toBe(word);
  });

  it('takes the outcome and the remedy from the worst of several targets', () => {
    const twoTargets = (one: RunResult, two: RunResult): RunResult => ({
      ...one,
      targets: [etcd!, { ...etcd!, name: 'second' }],
      rounds: [...one.rounds, ...two.rounds.map((round) => ({ ...round, target: 'second' }))],
    });
    const result = compared(twoTargets(usual, usual), twoTargets(faster([2, 2.02, 1.98]), slow), 0.1);
    const { advice, outcome, regression, details } = judgeRun(result).recommendation!;
    expect([outcome, regression?.outcome]).toEqual(['worse', 'worse']);
    expect(advice).toMatch(/^after second: /);
    expect(details).toContainEqual(expect.stringMatching(/double$/));
  });
});

describe('when the rounds of two saved runs are compared', () => {
  it('five rounds each are conclusive if every later round is worse, even with an outlier', () => {
    const verdict = judgeRun(compared(roundsAt([1, 1.05, 0.95, 1.1, 1]), roundsAt([0.8, 0.75, 0.8, 0.1, 0.7]), 0.1));
    expect(verdict).toMatchObject({ exitCode: 1, recommendation: { outcome: 'worse' } });
  });

  it.each([
    {
      what: 'differ if every round measures 9 in the first run and 6 in the second',
      was: [9, 9, 9, 9, 9],
      is: [6, 6, 6, 6, 6],
      differ: true,
    },
    {
      what: 'do not differ if only one outlier round of the earlier run is slower',
      was: [39, 18, 39, 39, 39],
      is: [39, 39, 38, 39, 38],
      differ: false,
    },
  ])('two runs of five rounds $what', ({ was, is, differ }) => {
    const { low, high } = spreadOfRounds(was, is)!;
    expect(low > 1 || high < 1).toBe(differ);
  });

  it('three rounds each are not conclusive even if every later round is worse, and the report says why', () => {
    const verdict = judgeRun(compared(roundsAt([1, 1.3, 0.9]), roundsAt([0.8, 0.3, 0.6])));
    expect(verdict).toMatchObject({
      word: 'NOT SURE',
      meaning: expect.not.stringContaining('no difference') as unknown,
    });
    expect(verdict.facts[0]).toMatch(
      /^every round of after is worse than every round of before, but .* 3 rounds each are too few/,
    );
    expect(verdict.remedy).toMatch(/^repeat both with --rounds 8 \(about \d+ minutes? each\)/);
  });

  it.each([5, 10])('equal runs of %i rounds are called different in fewer than 1 of 20 comparisons', (rounds) => {
    const random = createRandom(rounds);
    // Others make a round slower now and then, by much.
    const draw = () =>
      Array.from(
        { length: rounds },
        () => (1 + random.float() / 10) / (random.below(5) === 0 ? 1 + 2 * random.float() : 1),
      );
    const spreads = Array.from({ length: 2_000 }, () => spreadOfRounds(draw(), draw())!);
    expect(spreads.filter(({ low, high }) => low > 1 || high < 1).length).toBeLessThan(100);
  });
});

it('a faster run is not called better if its requests fail', () => {
  const failing = runOf((phase) => ({
    ...phase,
    completed: 2 * phase.completed,
    errors: { Unavailable: phase.completed },
  }));
  const { word, remedy } = judgeRun(compared(faster([1, 1, 1]), failing));
  expect([word, remedy]).toEqual(['NOT SURE', expect.stringMatching(/^first find out why requests failed on after/)]);
});

describe('two saved capacity searches', () => {
  it.each([
    { nodes: 1_000, word: 'WORSE', exitCode: 1 },
    { nodes: 1_900, word: 'NOT SURE', exitCode: 4 },
    { nodes: 4_000, word: 'BETTER', exitCode: 0 },
  ])('are compared by their parameter: a change to $nodes nodes from 2,000 is $word', ({ nodes, word, exitCode }) => {
    const runs = [searchedNodes(2_000), searchedNodes(nodes)] as const;
    const text = renderText(reportOf(compared(...runs)));
    expect(text).toMatch(new RegExp(`^${word} {2}after: sustains [\\d,]+ nodes instead of 2,000 nodes`));
    expect(text).not.toMatch(/\d\/s|nodes=/);
    const regression = { figure: 'nodes', before: 2_000, after: nodes };
    expect(judgeRun(compared(...runs, 0.1))).toMatchObject({ exitCode, recommendation: { regression } });
  });

  it('are inconclusive, not worse, if other processes limited the second search', () => {
    const least = searchedNodes(1_000);
    const search = { ...least.search!, atLeastBecause: 'other processes used 1 of 2 cores' };
    const runs = [searchedNodes(2_000), { ...least, search }] as const;
    expect(judgeRun(compared(...runs, 0.1)).exitCode).toBe(4);
    const { meaning, facts } = judgeRun(compared(...runs));
    expect([meaning, facts[0]]).toEqual([
      expect.stringMatching(/half, which is not conclusive$/),
      expect.stringMatching(/^after may sustain more/),
    ]);
  });
});
