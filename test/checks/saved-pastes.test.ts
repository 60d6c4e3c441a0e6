/** Small inputs whose verdict depends on evidence elsewhere in the same text. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { collectFrom } from '../tools/recorded-cases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-pastes-'));
afterAll(() => rmSync(folder, { recursive: true }));

const ready =
  '{"level":"info","ts":"2026-05-04T08:00:03.000Z","caller":"embed/serve.go:1","msg":"ready to serve client requests"}';
const refused = 'E0504 08:01:01.000000 1 a.go:1] dial tcp 127.0.0.1:2379: connect: connection refused';
const health = (took: string) => `http://10.0.0.1:2379 is healthy: successfully committed proposal: took = ${took}`;
const list = (...numbers: number[]) =>
  [
    '$ etcdctl member list',
    ...numbers.map(
      (i) => `${String(i).repeat(15)}a, started, m${i}, http://10.0.0.${i}:2380, http://10.0.0.${i}:2379, false`,
    ),
  ].join('\n');

it.each([
  { name: 'a recently refused connection', lines: [ready, refused], ids: ['client-no-listener'] },
  { name: 'a connection refused during startup', lines: [ready, refused.replace('08:01', '08:00')], ids: [] },
  {
    name: 'a connection refused before the API server serves',
    lines: [ready, refused, 'I0504 08:01:02.000000 1 a.go:1] Serving securely on [::]:6443'],
    ids: [],
  },
  { name: 'a connection refused long ago', lines: [ready, refused, 'I0504 08:29:00.000000 1 a.go:1] synced'], ids: [] },
  { name: 'an unknown INFO line', lines: [ready, '[INFO] cannot find etcd.prefix'], ids: [] },
  { name: 'a fast health check', lines: [health('9ms')], ids: [] },
  { name: 'a slow health check', lines: [health('4s')], ids: ['health-latency'] },
  { name: 'member lists that differ', lines: [list(1, 2, 3), list(1, 2), list(1, 2, 3)], ids: ['saved-member-lists'] },
  { name: 'a member that joins', lines: [list(1, 2), list(1, 2, 3), list(1, 2, 3)], ids: [] },
])('the diagnosis of pasted output that shows $name reports the causes $ids', async ({ lines, ids }) => {
  const path = join(folder, 'paste.txt');
  writeFileSync(path, lines.join('\n'));
  expect(judgeEvidence(await collectFrom(path)).causes.map(({ id }) => id)).toEqual(ids);
});
