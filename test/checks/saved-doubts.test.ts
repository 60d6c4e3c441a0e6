/**
 * A healthy line in a saved file must not hide an error, unreadable output or unequal database sizes in the same file.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { profiles } from '../../src/checks/profiles.ts';
import { Intake } from '../../src/collect/saved/intake.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import { judgeSavedFiles } from '../tools/judges.ts';

const directory = mkdtempSync(join(tmpdir(), 'doubts-'));
afterAll(() => rmSync(directory, { recursive: true }));

const healthy = 'https://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2ms\n';
const row = (n: number, size: string): string =>
  `https://10.0.0.${n}:2379, ${n}211f1d0f64f3269, 3.3.25, ${size}, ${n === 1}, 4, 5000\n`;
const json = '[{"endpoint":"10.0.0.1:2379","health":true,"took":"2ms"},{"endpoint":"10.0.0.2:2379","hea';

it.each([
  ['a healthy endpoint', healthy, 'PASS', ''],
  [
    'a healthy endpoint and an unknown error',
    `${healthy}Error: could not rename db.part`,
    'INCONCLUSIVE',
    'could not rename db.part',
  ],
  [
    'a healthy endpoint and a "Permission denied" from cp',
    `${healthy}cp: db: Permission denied`,
    'INCONCLUSIVE',
    'cp: db: Permission denied',
  ],
  ['truncated JSON', json, 'INCONCLUSIVE', 'truncated'],
  ['a truncated status row', row(1, '90 MB') + row(2, '90 MB').slice(0, 45), 'INCONCLUSIVE', 'truncated'],
  ['database sizes of 900 MB and 880 MB', row(1, '900 MB') + row(2, '880 MB'), 'PASS', ''],
  ['database sizes of 900 MB and 500 MB', row(1, '900 MB') + row(2, '500 MB'), 'INCONCLUSIVE', 'hashkv'],
])('saved etcdctl output with %s gets the verdict $2', async (_, paste, verdict, remark) => {
  const path = join(directory, 'paste.txt');
  writeFileSync(path, paste);
  const intake = new Intake();
  for await (const log of intake.read(path, () => {})) expect(log.path).toBe(path);
  const { story } = new LogStoryReader();
  const answer = judgeSavedFiles({ checkedAt: '2026-12-01T00:00:00Z', saved: intake.finish(story) }, profiles.etcd);
  expect(answer.verdict).toBe(verdict);
  expect(JSON.stringify(answer.blocks)).toContain(remark);
});
