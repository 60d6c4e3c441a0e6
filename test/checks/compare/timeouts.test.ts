/** Which pair of heartbeat interval and election timeout is recommended, and which are out. */
import { describe, expect, it } from 'vitest';
import type { Leadership } from '../../../src/bench/result/result.ts';
import { jsonSummary } from '../../../src/checks/verdicts/json-summary.ts';
import { summarizeRun } from '../../../src/bench/result/run-summary.ts';
import type { Recommendation } from '../../../src/checks/verdict.ts';
import { afterLoadBegan, comparedTimeouts, election, quiet } from '../../tools/compared-timeouts.ts';
import { documentOf } from '../../tools/sample-report.ts';

function recommended(short: Leadership, long: Leadership): Recommendation {
  return documentOf(comparedTimeouts(short, long)).recommendation!;
}

const silent = (ms: number): Leadership => ({ ...quiet, silences: [{ atMs: afterLoadBegan, ms }] });

describe('timeouts', () => {
  it('the shortest pair that holds is recommended, with what a lost leader costs', () => {
    const { advice, details, notes } = recommended(quiet, quiet);
    expect(details[0]).toContain('--set network.rtt=');
    expect(advice).toMatch(
      /^Use --heartbeat-interval=50 --election-timeout=500 for members on one host: failover takes 700 ms /,
    );
    expect(notes!.join('\n')).toContain('ETCD_HEARTBEAT_INTERVAL=50 ETCD_ELECTION_TIMEOUT=500');
    expect(notes!.join('\n')).toContain(
      'a test of 1m 0s cannot rule out rare spurious elections: it shows only that they occur less often than once every 20 s',
    );
  });

  it('scripts find it in the summary', () => {
    const run = comparedTimeouts(quiet, quiet);
    const summary = jsonSummary(run, summarizeRun(run), documentOf(run), '/out');
    expect(summary.recommendation).toMatchObject({ variant: run.targets[0]!.name });
  });

  it.each([
    { short: election, why: 'spurious elections' },
    { short: silent(170), why: 'heartbeat gap too long' },
  ])('a pair with $why is out', ({ short, why }) => {
    const { advice, rows } = recommended(short, quiet);
    expect(advice).toMatch(/^Use --heartbeat-interval=100 --election-timeout=1000/);
    expect(rows.map(({ cells }) => cells.at(-1))).toEqual([why, 'best']);
  });

  it('an election that the drill has caused is none of the needless', () => {
    const late = { ...quiet, elections: [{ atMs: afterLoadBegan + 20_000, endpoint: 'x' }] };
    expect(recommended(late, quiet).advice).toMatch(/--election-timeout=500/);
  });

  it('none is recommended when none holds', () => {
    const { verdict, exitCode, recommendation } = documentOf(comparedTimeouts(election, silent(400)));
    expect([verdict, exitCode]).toEqual(['FAIL', 1]);
    expect(recommendation!.advice).toMatch(
      /^None of these settings is stable. The closest is an election timeout of 1 s: 0 spurious /,
    );
  });

  it('none is ruled out when none holds beside other programs', () => {
    const run = comparedTimeouts(election, silent(400));
    const others = { cpuCores: 1.5, writtenBytesPerSec: 0 };
    const rounds = run.rounds.map((round) => ({
      ...round,
      host: { ...round.host, others },
      phases: round.phases.map((phase) => ({ ...phase, generator: { ...phase.generator, hostCpuFraction: 0.97 } })),
    }));
    const { verdict, recommendation } = documentOf({ ...run, rounds });
    expect(verdict).toBe('INCONCLUSIVE');
    expect(recommendation!.details[0]).toMatch(
      /^a variant may pass on an otherwise idle host: other processes used 1\.5 of /,
    );
  });

  it('a longer silence than a third is allowed in the confirmation, but not one that is near an election', () => {
    const run = comparedTimeouts(quiet, quiet);
    const [short, long] = run.targets;
    const recommendedAfter = (ms: number): string => {
      const confirming = { ...short!, name: 'again', confirms: short!.name };
      const round = { ...run.rounds[0]!, target: confirming.name, drill: null, leadership: silent(ms) };
      const longer = { ...run, targets: [short!, long!, confirming], rounds: [...run.rounds, round] };
      return documentOf(longer).recommendation!.rows.find(({ chosen }) => chosen)!.name;
    };
    expect(recommendedAfter(300)).toBe(short!.name);
    expect(recommendedAfter(400)).toBe(long!.name);
  });

  it('a pair that did not serve is told, and does not spoil the verdict', () => {
    const run = comparedTimeouts(quiet, quiet);
    const [short, long] = run.targets;
    const targets = [{ ...short!, gaveUp: 'no leader' }, long!];
    const rounds = run.rounds.filter(({ target }) => target === long!.name);
    const { verdict, recommendation } = documentOf({ ...run, targets, rounds });
    expect(recommendation!.advice).toMatch(/--election-timeout=1000/);
    expect(recommendation!.details).toContain(`${short!.name} did not serve requests: no leader`);
    expect(verdict).toBe(documentOf(run).targets[1]!.verdict);
  });
});
