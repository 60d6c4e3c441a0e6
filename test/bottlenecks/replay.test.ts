/** Diagnoses the runs that matrix.test.ts saved, each with the cause that was relieved and whether that helped. */
import { readdirSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { parseResult } from '../../src/bench/result/result-file.ts';
import { oneLoad } from '../../src/bench/result/side-by-side.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { renderRun } from '../../src/report/run-text.ts';
import { text } from '../../src/troubles/text/controls.gen.ts';
import { reportOf } from '../tools/sample-report.ts';

const folder = new URL('../golden/bottlenecks/', import.meta.url);
const records = readdirSync(folder).map((name) => {
  const json = gunzipSync(readFileSync(new URL(name, folder))).toString();
  return { name, ...(JSON.parse(json) as { cause?: string; helped?: boolean; result: object }) };
});

it.each(records)(
  'the report of a recorded, resource-limited benchmark fits in 22 lines, and blames the limit if lifting it helped (file $name)',
  ({ name, cause, helped, result }) => {
    const report = reportOf(parseResult(JSON.stringify(result), name));
    expect(renderRun(report, { width: 100, all: false }).trimEnd().split('\n').length).toBeLessThanOrEqual(22);
    if (helped) expect(report.verdict.targets[0]!.causes[0]?.id).toBe(cause);
  },
);

it.each(records.filter(({ helped }) => helped))(
  'a capacity search whose failing load is a recorded benchmark reports its known bottleneck, $cause (file $name)',
  (record) => {
    const result = parseResult(JSON.stringify(record.result), record.name);
    const { workload, targets, rounds } = oneLoad(result, 0);
    const failed = { ratePerSec: 1_500, achievedPerSec: 0, p99Ms: null, errorFraction: 0, holds: false };
    const search = { goal: { p99Ms: 250, errorFraction: 0, probeMs: 0 }, probes: [failed] };
    const limitLoad = { value: 1_500, workload, target: targets[0]!, rounds };
    const { recommendation } = judgeRun({ ...result, targets, rounds, search, limitLoad });
    expect(recommendation?.sizing?.cause?.id).toBe(record.cause);
  },
);

it('a faster disk is not advised for a remote member before CPU throttling is ruled out', () => {
  const asRemote = (key: string, value: unknown) =>
    key === 'process' ? undefined : key === 'kind' && (value === 'etcd' || value === 'embedded') ? 'endpoints' : value;
  const causes = records
    .filter(({ cause }) => cause === 'cpu-quota')
    .flatMap(
      ({ name, result }) => reportOf(parseResult(JSON.stringify(result, asRemote), name)).verdict.targets[0]!.causes,
    )
    .filter(({ id }) => /fsync|commit/.test(id));
  expect(causes).not.toEqual([]);
  for (const cause of causes) expect(cause).toMatchObject({ basis: 'unknown', remedy: text.disk.ruleOutThrottling });
});
