/** Where an sos report has etcd's server log. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readLogs } from '../../../src/collect/read-logs.ts';

const line = (program: string, second: number): string =>
  `Mar  1 10:00:0${second} cp1 ${program}[7]: {"level":"warn","ts":"2026-03-01T10:00:0${second}.000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"2s"}\n`;
const own = line('etcd', 1) + line('etcd', 2);
const mixed = line('other', 0) + own;
const [journal, unit] = ['logs/journalctl_--no-pager', 'etcd/journalctl_--no-pager_--unit_etcd'];

it.each<[string, Record<string, string>]>([
  [
    'a full journal and a journal of the last boot',
    { [`sos_commands/${journal}`]: mixed, [`sos_commands/${journal}_--boot`]: line('etcd', 2) },
  ],
  ['only a truncated journal', { [`sos_strings/${journal}.tailed`]: mixed }],
  ['only /var/log/syslog', { 'var/log/syslog': mixed }],
  [
    "the journal of etcd's unit and a full journal",
    { [`sos_strings/${unit}.tailed`]: own, [`sos_commands/${journal}`]: line('etcd', 2) },
  ],
])('each etcd log line is read exactly once from an sos report with %s', async (_, files) => {
  const folder = mkdtempSync(join(tmpdir(), 'qb-sos-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, 'sosreport-cp1-2026-03-01-abcdefg', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  }
  expect((await readLogs([folder], () => {})).members).toMatchObject([{ name: 'cp1', lines: 2 }]);
});
