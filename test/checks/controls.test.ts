/**
 * Tests the diagnosis of control runs, which repeat a failed load with one suspected cause removed. It replays the
 * results that test/hosts/controls.test.ts saved.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { parseResult } from '../../src/bench/result/result-file.ts';
import type { RunResult } from '../../src/bench/result/result.ts';
import { nextControl } from '../../src/checks/cause/control-plan.ts';
import { failedLoad, judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { renderHtml } from '../../src/report/html.ts';
import { reportOf } from '../tools/sample-report.ts';

const folder = new URL('../golden/controls/', import.meta.url);

function recorded(name: string) {
  const json = gunzipSync(readFileSync(new URL(`${name}.json.gz`, folder))).toString();
  const { says, result } = JSON.parse(json) as { says: string; result: object };
  return { says, result: parseResult(JSON.stringify(result), name) };
}

const causeOf = (result: RunResult) => judgeRun(result).targets[0]!.causes[0];

/** `order` has the recorded run whose measurements each run gets. */
function withRuns(result: RunResult, order: readonly number[]): RunResult {
  const { runs, probes } = result.controls!;
  return {
    ...result,
    controls: { probes, runs: order.map((from, i) => ({ ...runs[from]!, control: runs[i]!.control })) },
  };
}

describe.each(readdirSync(folder).map((file) => file.replace('.json.gz', '')))(
  'in the recorded benchmark run with the injected fault "%s"',
  (name) => {
    const { says, result } = recorded(name);

    it('the headline names the fault, and only the affected host, if any, is called weak', () => {
      const { meaning, placement } = judgeRun(result);
      expect(meaning).toContain(says);
      expect(placement!.weak.map(({ host }) => host)).toEqual(says.match(/h\d/g) ?? []);
    });

    it('the cause is settled, so no further control run (a rerun without one suspected cause) is planned', () =>
      expect(nextControl(failedLoad(result)!)).toBeNull());

    it('the exit code does not depend on the control runs (reruns without one suspected cause)', () => {
      expect(judgeRun({ ...result, controls: undefined }).exitCode).toBe(judgeRun(result).exitCode);
    });
  },
);

it.each([
  [
    'takes the disk of one member out of the test if only that disk is slow',
    'slow-disk',
    { kind: 'no-disk', member: 1 },
  ],
  ['takes all disks out of the test if all are slow', 'slow-disks', { kind: 'no-disk' }],
  ['leaves out the member whose link loses packets', 'loss', { kind: 'without', member: 0 }],
])('to confirm the cause of a failed load, the first control run %s', (_, name, control) => {
  expect(nextControl(failedLoad(withRuns(recorded(name).result, [0]))!)).toEqual(control);
});

it('a slow disk still gets a control run after a single-member control run, without the lossy links, has passed', () => {
  const load = failedLoad(recorded('slow-disk').result)!;
  const { runs, probes } = load.controls!;
  const links = probes!.links.map((link) => ({ ...link, stalledShare: 0.02 }));
  const rounds = load.rounds.map((round) => {
    const samples = round.host.samples.map((each) => ({ ...each, segmentsPerSec: 1_000, retransmitsPerSec: 4 }));
    return { ...round, host: { ...round.host, samples } };
  });
  const alone = { ...runs[1]!, control: { kind: 'alone' as const } };
  const controls = { probes: { ...probes!, links }, runs: [runs[0]!, alone] };
  expect(nextControl({ ...load, rounds, controls })).toEqual({ kind: 'no-disk', member: 1 });
});

it('a faster disk is not advised if the control run without a disk is just as slow', () => {
  const { result } = recorded('slow-disks');
  expect(causeOf(result)?.basis).toBe('control');
  const page = renderHtml(reportOf(withRuns(result, [0, 0])));
  expect(page).toContain('so a faster disk would not be enough');
  expect(page).not.toMatch(/use a faster disk|SSD/);
});

it('more bandwidth is not advised if the control run without the suspected host is just as slow', () => {
  const cause = causeOf(withRuns(recorded('narrow-link').result, [0, 0]));
  expect(cause?.basis).toBe('unknown');
  expect(cause?.remedy).not.toContain('bandwidth');
});

it.each([
  ['checking the MTU, if small packets arrive and bulk transfers do not', { bytesPerSec: 0 }, 'Check the MTU'],
  [
    'checking firewalls, if neither throughput nor a round trip could be measured',
    { bytesPerSec: 0, roundTripMs: 0 },
    'firewalls',
  ],
  ['tuning tcp_rmem, if the round trip takes 6 ms', { roundTripMs: 6 }, 'tcp_rmem'],
])('the remedy for a slow link is not more bandwidth, but %s', (_, change, advice) => {
  const { result } = recorded('narrow-link');
  const { runs, probes } = result.controls!;
  const slowest = Math.min(...probes!.links.map((link) => link.bytesPerSec));
  const links = probes!.links.map((link) => (link.bytesPerSec < 2 * slowest ? { ...link, ...change } : link));
  const { remedy } = causeOf({ ...result, controls: { runs, probes: { ...probes!, links } } })!;
  expect(remedy).toContain(advice);
  expect(remedy).not.toContain('bandwidth');
});

it('a cause is not confirmed if the unchanged baseline run passes', () => {
  const result = withRuns(recorded('freeze').result, [1]);
  expect(causeOf(result)).toMatchObject({ basis: 'measured', proof: [expect.stringContaining('did not reproduce')] });
  expect(nextControl(failedLoad(result)!)).toBeNull();
});

it('if the unchanged baseline run passes, the advice is to run again before buying hardware', () => {
  expect(causeOf(withRuns(recorded('slow-disks').result, [1]))?.remedy).toMatch(/^Run again before you buy/);
});

it('a member at its memory limit gets advice to raise that limit, not to add cores', () => {
  const { result } = recorded('cpu-limit');
  const busy = (memoryLimit: object | null) => {
    const edit = (key: string, value: unknown) =>
      key === 'process'
        ? (value as object[]).map((each) => ({
            ...each,
            cpuLimit: null,
            busiestThreadCores: 1,
            cpusBusyShare: 0.5,
            memoryLimit,
          }))
        : value;
    return causeOf(parseResult(JSON.stringify({ ...result, controls: undefined }, edit), 'edited'));
  };
  expect(busy(null)?.id).toBe('single-thread');
  expect(busy({ file: 'memory.max', bytes: 1e7, hits: 500 })?.remedy).toContain('Raise the limit in memory.max');
});

it('CPU steal is read from the host on which the member runs', () => {
  const { result } = recorded('cpu-limit');
  const rounds = result.rounds.map((round) => {
    const series = round.server.series.map((each, i) => {
      const samples = each.host!.samples.map((sample) => ({ ...sample, stealFraction: i === 2 ? 0.4 : 0 }));
      return { ...each, host: { ...each.host!, samples } };
    });
    return { ...round, server: { ...round.server, series } };
  });
  const { causes, findings } = judgeRun({ ...result, rounds }).targets[0]!;
  expect(causes).toMatchObject([{ id: 'cpu-steal', hosts: ['h3'] }]);
  expect(findings.find(({ id }) => id === 'cpu-steal')?.evidence).toMatch(/^on h3, .* 40 %/);
});

it('the heading of the HTML report is not split in the middle of a list of hosts', () => {
  expect(renderHtml(reportOf(recorded('loss').result))).not.toMatch(/class="rest">h\d/);
});
