/** Which syncs during a check are slow, and which are chance. */
import { expect, it } from 'vitest';
import { judgeCluster } from '../tools/judges.ts';
import { withLately } from './cluster-cases.ts';

type Looks = readonly (readonly [totalMs: number, count: number])[];

const good: Looks = [[6, 3]];

it.each<readonly [string, readonly Looks[], string, readonly string[] | undefined]>([
  ['each sync is fast', [good, good, good], 'pass', undefined],
  ['each sync of one member is slow', [good, [[2_136, 3]], good], 'warn', ['infra2']],
  ['others wait a little for the slow one', [[[45, 3]], [[2_136, 3]], [[33, 3]]], 'warn', ['infra2']],
  ['two disks are slow', [good, [[2_136, 3]], [[1_200, 3]]], 'warn', ['infra2', 'infra3']],
  ['there was one, and it was slow', [good, [[712, 1]], good], 'pass', undefined],
  [
    'only one was there at each look, and both were slow',
    [
      good,
      [
        [1_500, 1],
        [1_500, 1],
      ],
      good,
    ],
    'warn',
    ['infra2'],
  ],
  [
    'it was slow for a moment',
    [
      good,
      [
        [300, 3],
        [6, 3],
      ],
      good,
    ],
    'pass',
    undefined,
  ],
  ['nobody wrote', [[[0, 0]], [[0, 0]], [[0, 0]]], 'skip', undefined],
])('%s', (_, members, status, names) => {
  const { findings } = judgeCluster(withLately(...members));
  const finding = findings.find(({ id }) => id === 'wal-fsync-latency')!;
  expect([finding.status, finding.members]).toEqual([status, names]);
  expect(finding.evidence).toMatch(/; p99 .*3 ms$/);
});
