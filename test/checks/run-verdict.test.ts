import { describe, expect, it } from 'vitest';
import type { RoundResult, RunResult } from '../../src/bench/result/result.ts';
import { readWorkload } from '../../src/bench/workload/workload-file.ts';
import type { Workload } from '../../src/bench/workload/workload.ts';
import type { VerdictWord } from '../../src/checks/verdict-words.ts';
import { sampleResult, scenarios } from '../tools/sample-result.ts';
import { checkCases, healthy, histogram, late, run, slow, verdictCases, type Changes } from './run-cases.ts';
import { documentOf } from '../tools/sample-report.ts';

const exitCodes: Readonly<Record<VerdictWord, number>> = {
  PASS: 0,
  MEASURED: 0,
  FAIL: 1,
  INVALID: 3,
  INCONCLUSIVE: 4,
  'CLEANUP FAILED': 5,
  INTERRUPTED: 130,
};
/** All 50 clients wait half a second for each reply. */
const overloaded = { service: histogram(6000, 500) };
const cutByUser: Partial<RoundResult> = { earlyEnd: { reason: 'bound-used-up', words: '--max-bytes was used up' } };

describe('the verdict of a run', () => {
  it.each(verdictCases)('is $verdict in the simulated scenario $what', ({ changes, verdict }) => {
    expect(documentOf(run(changes))).toMatchObject({ verdict, exitCode: exitCodes[verdict] });
  });

  it('does not depend on CPU steal, GC pauses, event loop lag or a busy host, which are only warnings', () => {
    const generator = { stealFraction: 0.5, gcPauseMsMax: 900, eventLoopLagMsP99: 900, hostCpuFraction: 1 };
    const judged = documentOf(run({ thresholds: { maxLatencyMs: 500 }, generator }));
    expect(judged.verdict).toBe('PASS');
    const warned = judged.targets[0]!.findings.filter((finding) => finding.status === 'warn').map(({ id }) => id);
    expect(warned).toEqual(['cpu-steal', 'host-cpu', 'gc-pause', 'event-loop-lag']);
  });

  it('ignores warm-up phases', () => {
    const base = run({ thresholds: { maxLatencyMs: 500 } });
    const warmUp = { ...base.rounds[0]!.phases[0]!, ...slow, warmUp: true, errors: { Unavailable: 99 } };
    const judged = documentOf({
      ...base,
      rounds: [{ ...base.rounds[0]!, phases: [warmUp, ...base.rounds[0]!.phases] }],
    });
    expect(judged.verdict).toBe('PASS');
  });

  it.each([
    {
      shares: true,
      storage: { directory: '/d', fileSystem: 'xfs', device: '/dev/sdb' },
      where: 'data on xfs (/dev/sdb), server and load generator on the same host',
    },
    {
      shares: false,
      storage: { directory: '/d', fileSystem: 'tmpfs', device: 'tmpfs' },
      where: 'data on tmpfs, so no disk was tested',
    },
    { shares: false, storage: null, where: null },
  ])('describes where the data was stored as $where (null if the storage is unknown)', ({ shares, storage, where }) => {
    const judged = documentOf(run({ target: { sharesHost: shares, storage } }));
    expect(judged.targets[0]!.parts).toMatchObject({ where });
  });

  it.each([
    { words: ['PASS', 'FAIL'], exitCode: 1 },
    { words: ['FAIL', 'INVALID'], exitCode: 3 },
    { words: ['INCONCLUSIVE', 'PASS'], exitCode: 4 },
    { words: ['INCONCLUSIVE', 'FAIL'], exitCode: 1 },
    { words: ['INVALID', 'CLEANUP FAILED'], exitCode: 5 },
  ])('with two targets whose verdicts are $words has the exit code $exitCode', ({ words, exitCode }) => {
    const thresholds = { maxLatencyMs: 500, maxP99Ms: 400 };
    const by: Readonly<Record<string, Changes>> = {
      PASS: { thresholds },
      FAIL: { thresholds, phase: slow },
      INVALID: { thresholds, phase: late },
      INCONCLUSIVE: { thresholds, phase: { latency: histogram(9, 2) } },
      'CLEANUP FAILED': { thresholds, round: { cleanup: { keysRemoved: 0, keysLeft: 1, tookMs: 1, error: null } } },
    };
    const runs = words.map((word) => run(by[word]!));
    const joined: RunResult = {
      ...runs[0]!,
      targets: words.map((word) => ({ ...healthy.targets[0]!, name: word })),
      rounds: words.map((word, i) => ({ ...runs[i]!.rounds[0]!, target: word })),
    };
    const judged = documentOf(joined);
    expect(judged.targets.map((target) => target.verdict)).toEqual(words);
    expect(judged.exitCode).toBe(exitCode);
  });

  it('with several targets begins with their comparison', () => {
    const judged = documentOf(sampleResult('two-targets'));
    expect(judged.comparison).toContain('0.66');
    expect(judged.cause.startsWith(`${judged.comparison}. `)).toBe(true);
  });

  it('is deterministic, and does not modify the result', () => {
    for (const scenario of scenarios) {
      const result = sampleResult(scenario);
      const before = JSON.stringify(result);
      expect(JSON.stringify(documentOf(result))).toBe(JSON.stringify(documentOf(result)));
      expect(JSON.stringify(result)).toBe(before);
    }
  });
});

describe('the checks of a run', () => {
  it.each(checkCases)(
    'give the check $id the status $status in the simulated scenario $what',
    ({ id, changes, status }) => {
      const finding = documentOf(run(changes)).targets[0]!.findings.find((each) => each.id === id);
      expect(finding).toMatchObject({ status });
      if (status === 'warn' || status === 'fail') expect(finding!.remedy).not.toBeNull();
    },
  );

  it('each say why they matter and name the source of their limit, as do thresholds', () => {
    const { findings } = documentOf(run({ thresholds: { maxP99Ms: 9, maxErrorFraction: 0 } })).targets[0]!;
    expect(findings.filter(({ why, source }) => why === '' || source === '')).toEqual([]);
    expect(findings.find(({ id }) => id === 'latency-p99')).toMatchObject({ source: 'the workload', effect: 'later' });
    expect(findings.find(({ id }) => id === 'host-cpu')!.why).toContain('Without an idle core');
  });
});

describe('the suggested next command', () => {
  const shipped = { thresholds: { maxLatencyMs: 500 } };
  it.each<{ what: string; changes: Changes; next: string | null }>([
    { what: 'PASS: the next heavier load', changes: shipped, next: 'bench run m --target etcd' },
    {
      what: 'PASS on an existing cluster: no suggestion',
      changes: { ...shipped, target: { kind: 'endpoints' } },
      next: null,
    },
    {
      what: 'PASS with overrides: no suggestion',
      changes: { ...shipped, run: { overrides: ['--rate 5'] } },
      next: null,
    },
    {
      what: 'FAIL for no known reason: a lighter load',
      changes: { ...shipped, phase: slow },
      next: 'bench run s --target etcd --rate 80',
    },
    {
      what: 'FAIL for too few clients: more clients',
      changes: { thresholds: { minRatePerSec: 1e4 }, phase: { model: 'closed' } },
      next: 'bench run s --target etcd --clients 100',
    },
    {
      what: 'FAIL for rate: measure the maximum throughput',
      changes: { thresholds: { minRatePerSec: 1e4 }, phase: overloaded },
      next: 'bench run put-max --target etcd',
    },
    {
      what: 'INVALID because the generator fell behind: a lower rate',
      changes: { phase: { planned: 6000, released: 3000 } },
      next: 'bench run s --target etcd --rate 40',
    },
    {
      what: 'INVALID because requests were sent late: no suggestion',
      changes: { ...shipped, phase: late },
      next: null,
    },
    {
      what: 'INCONCLUSIVE: a longer run',
      changes: { thresholds: { maxP999Ms: 9 }, phase: { completed: 500, latency: histogram(500, 2) } },
      next: 'bench run s --target etcd --duration 144s',
    },
    {
      what: 'INTERRUPTED: the same run again',
      changes: { run: { interrupted: 'SIGINT' } },
      next: 'bench run s --target etcd',
    },
    {
      what: 'INTERRUPTED with keys left: a manual cleanup',
      changes: {
        run: { interrupted: 'SIGINT', command: ['bench', 'run', 'w.yaml', '--cacert', 'ca.crt'] },
        round: { prefix: '/q/', cleanup: { keysRemoved: 0, keysLeft: null, tookMs: 1, error: 'interrupted' } },
      },
      next: 'env ETCDCTL_ENDPOINTS=http://127.0.0.1:23790 ETCDCTL_CACERT=ca.crt etcdctl del --prefix /q/',
    },
    {
      what: 'CLEANUP FAILED: a manual cleanup',
      changes: { round: { prefix: "/it's/", cleanup: { keysRemoved: 0, keysLeft: 9, tookMs: 1, error: null } } },
      next: `env ETCDCTL_ENDPOINTS=http://127.0.0.1:23790 etcdctl del --prefix '/it'\\''s/'`,
    },
  ])('after a run follows the rule $what', ({ changes, next }) => expect(documentOf(run(changes)).next).toBe(next));
});

describe('the command that is suggested after a run', () => {
  const nextOf = (changes: Changes, command: readonly string[], workload: Partial<Workload> = {}): string | null => {
    const base = run(changes);
    return documentOf({ ...base, command: ['bench', ...command], workload: { ...base.workload, ...workload } }).next;
  };
  const { phases } = healthy.workload;
  const counted = [{ ...phases[1]!, count: 500, durationMs: null }];
  const tooFew = { thresholds: { maxP999Ms: 9 }, phase: { completed: 500, latency: histogram(500, 2) } };
  const slowest = { thresholds: { maxP50Ms: 1 }, phase: overloaded };

  it.each<{ what: string; changes: Changes; workload?: Partial<Workload>; command: string; next: string | null }>([
    {
      what: 'raises the request count, not the duration, if a counted phase had too few samples',
      changes: tooFew,
      workload: { phases: counted },
      command: 'run w.yaml --set phases.0.count=500 --out o',
      next: "bench run w.yaml --out o --set 'phases[0].count=1200'",
    },
    {
      what: 'raises both the request count and the duration if either may end the phase too early',
      changes: tooFew,
      workload: { phases: [phases[0]!, { ...counted[0]!, durationMs: 60_000 }] },
      command: 'run w.yaml',
      next: "bench run w.yaml --set 'phases[1].count=1200' --set 'phases[1].duration=144s'",
    },
    {
      what: 'is omitted if enough requests for the threshold would take more than an hour',
      changes: { ...tooFew, phase: { completed: 5, latency: histogram(5, 2) } },
      workload: { phases: [{ ...counted[0]!, count: 5 }] },
      command: 'run w.yaml',
      next: null,
    },
    {
      what: 'is omitted if --max-bytes would end the run early again',
      changes: { ...tooFew, round: cutByUser },
      command: 'run w.yaml',
      next: null,
    },
    {
      what: 'is omitted if a long enough duration would exceed an hour',
      changes: { ...tooFew, phase: { completed: 5, latency: histogram(5, 2) } },
      command: 'run w.yaml',
      next: null,
    },
    {
      what: 'drops the --set options that would override the suggested --rate',
      changes: slowest,
      command: 'run w.yaml --set phases[1].arrival.rate=100 --set=phases[1].arrival.rate.to=9 --set values.size=1',
      next: 'bench run w.yaml --set values.size=1 --rate 80',
    },
    {
      what: 'keeps a --set for the rate of the warm-up phase',
      changes: slowest,
      command: 'run w.yaml --set=phases[0].arrival.rate=9',
      next: "bench run w.yaml '--set=phases[0].arrival.rate=9' --rate 80",
    },
    {
      what: 'is omitted if a --set for the whole arrival section would override --rate',
      changes: slowest,
      command: 'run w.yaml --set phases[1].arrival={rate:9}',
      next: null,
    },
    {
      what: 'lowers --rate even if the workload has a minimum rate in percent',
      changes: { ...slowest, thresholds: { maxP50Ms: 1, minRateFraction: 0.9 } },
      command: 'run w.yaml',
      next: 'bench run w.yaml --rate 80',
    },
  ])('$what', ({ changes, workload, command, next }) =>
    expect(nextOf(changes, command.split(' '), workload)).toBe(next),
  );

  it('never reruns a workload that was read from standard input', () => {
    const ran = (changes: Changes): RunResult => ({ ...run(changes), workloadFile: '-' });
    for (const changes of [slowest, tooFew, {}]) expect(documentOf(ran(changes)).next).toBeNull();
    expect(documentOf({ ...ran({}), interrupted: 'SIGINT' }).next).toBeNull();
    const left = { cleanup: { keysRemoved: 0, keysLeft: 1, tookMs: 1, error: null }, prefix: '/q/' };
    const removal = 'env ETCDCTL_ENDPOINTS=http://127.0.0.1:23790 etcdctl del --prefix /q/';
    expect(documentOf(ran({ round: left })).next).toBe(removal);
  });

  it('divides the needed duration among several phases, because --duration applies to each phase', () => {
    const base = run(tooFew);
    const [round] = base.rounds;
    const [phase] = round!.phases;
    const half = { ...phase!, completed: 250, elapsedMs: 30_000, latency: histogram(250, 2) };
    const result = { ...base, rounds: [{ ...round!, phases: [half, { ...half, offsetMs: 30_000 }] }] };
    expect(documentOf(result).next).toBe('bench run s --target etcd --duration 72s');
  });

  it.each([
    { load: 's', next: 'm' },
    { load: 'm', next: 'l' },
    { load: 'l', next: 'xl' },
    { load: 'xl', next: 'put-max' },
  ])(
    'of the workload $load runs the heavier workload $next, unless the user changed the workload',
    async ({ load, next }) => {
      const workload = await readWorkload(load);
      const base = { ...run({}), workloadFile: load, command: ['bench', 'run', load] };
      expect(documentOf({ ...base, workload }).next).toBe(`bench run ${next}`);
      expect(documentOf({ ...base, workload: { ...workload, values: { kind: 'fixed', bytes: 9 } } }).next).toBeNull();
    },
  );
});

describe('the result lines in the format of etcdctl check perf', () => {
  it('are printed only for the workloads that etcdctl check perf has', async () => {
    const base = run({});
    const toldOf = async (load: string): Promise<number> =>
      documentOf({ ...base, workload: await readWorkload(load) }).targets[0]!.oldTool.length;
    expect(await Promise.all(['s', 'xl', 'kubernetes', 'mixed', 'watch-fanout'].map(toldOf))).toEqual([4, 4, 0, 0, 0]);
  });

  it.each<{ what: string; changes: Changes; lines: readonly string[] }>([
    { what: 'omitted if the workload has no minimum rate', changes: { thresholds: { maxLatencyMs: 5 } }, lines: [] },
    {
      what: 'all PASS if the service time is good, even if the total latency is high',
      changes: { thresholds: { minRatePerSec: 90 }, phase: slow },
      lines: [
        'PASS: Throughput is 101 writes/s',
        'PASS: Slowest request took 0.002000s',
        'PASS: Stddev is 0.000000s',
        'PASS',
      ],
    },
    {
      what: 'all failures if errors, throughput, slowest request and standard deviation miss their limits',
      changes: {
        thresholds: { minRatePerSec: 150 },
        phase: { errors: { Unavailable: 2 }, service: histogram(100, 1, 4000) },
      },
      lines: [
        'FAIL: too many errors',
        'FAIL: ERROR(Unavailable) -> 2',
        'FAIL: Throughput too low: 101 writes/s',
        'Slowest request took too long: 4.000000s',
        'Stddev too high: 0.397900s',
        'FAIL',
      ],
    },
  ])('are $what', ({ changes, lines }) => {
    const said = documentOf(run(changes)).targets[0]!.oldTool;
    const rounded = (line: string): string => line.replace(/0\.39\d+s/, '0.397900s');
    expect(said.map(rounded)).toEqual(lines);
  });
});
