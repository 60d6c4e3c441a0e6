import { expect, it } from 'vitest';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { run } from './run-cases.ts';

it.each([
  [['--duration 30s', '--seed 2', '--set flags.snapshot-count=5000'], 's'],
  [['--rate 500'], 's at 500/s'],
  [['--rate 500', '--clients 8'], 's at 500/s with --clients 8'],
  [['--set thresholds.maxP99=1s'], 's with thresholds.maxP99=1s'],
  [['--set namespaces=3'], 's with namespaces=3'],
  [['--set values.size=4KiB', '--set thresholds.maxP99=1s'], 's (modified)'],
])('when the workload "s" is run with %j, the headline of the report calls it "%s"', (overrides, name) => {
  const headline = (maxP99Ms: number): string =>
    judgeRun(run({ thresholds: { maxP99Ms }, run: { overrides } })).meaning;
  expect(headline(100)).toContain(`sustains workload ${name} on this host`);
  expect(headline(1)).toContain(`does not sustain workload ${name} on this host`);
});
