/** Tests the parsers for the output of dmesg, df and fio. The fixtures in this directory come from fio 3.33. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseHost } from '../../../src/outputs/host/parse-host.ts';

const fixture = (name: string): string => readFileSync(new URL(`fio-${name}.txt`, import.meta.url), 'utf8');
const pasted = (text: string): string => text.replace(/^/gm, '> ').replaceAll('\n', '\r\n');

it.each([
  ['from normal output', fixture('normal'), 3.654],
  ['from a quoted paste', pasted(fixture('normal')), 3.654],
  ['in milliseconds', fixture('normal').replace('sync percentiles (usec)', 'sync percentiles (msec)'), 3_654],
  ['in nanoseconds', fixture('normal').replace('sync percentiles (usec)', 'sync percentiles (nsec)'), 0.003654],
  ['from JSON', fixture('json'), 0.659456],
  ['from compact JSON', JSON.stringify(JSON.parse(fixture('json'))), 0.659456],
  ['from the output of etcd-perf', 'INFO: 99th percentile of fsync is 15865472 ns', 15.865472],
  ['from the summary of troubleshoot.sh', '   p99: 12.5ms\n p99.5: 20ms', 12.5],
  ['from the JSON of troubleshoot.sh', '{"Min":1,"P95":2,"P99":7000000,"P995":9000000}', 7],
  ['as unknown for a run without fdatasync', fixture('without-sync'), null],
  ['as unknown for a run with 1 MiB blocks', fixture('normal').replaceAll('2300B', '1024KiB'), null],
])("parseHost reads fio's p99 sync latency %s", (_, text, syncP99Ms) => {
  const { items, rest } = parseHost(text);
  expect(items).toEqual([{ kind: 'fio', syncP99Ms }]);
  expect(rest.replace(/[>\s]/g, '')).toBe('');
});

const gib = 2 ** 30;
it.each([
  ['-h', 'Filesystem Size Used Avail Use% Mounted on\n/dev/sda1 20G 18G 1,5G 93% /', 'bytes', 20 * gib, 1.5 * gib],
  ['-k', 'Filesystem 1K-blocks Used Available Use% Mounted on\n/dev/sda1 1048576 5 2 1% /', 'bytes', gib, 2_048],
  ['-m', 'Filesystem 1M-blocks Used Available Use% Mounted on\n/dev/sda1 1024 1024 0 100% /', 'bytes', gib, 0],
  ['-T', 'Filesystem Type Size Used Avail Use% Mounted on\n/dev/sda1 xfs 2G 1G 1G 50% /', 'bytes', 2 * gib, gib],
  ['-i', 'Filesystem Inodes IUsed IFree IUse% Mounted on\n/dev/sda1 640 637 3 100% /', 'inodes', 640, 3],
  [
    'with a wrapped line',
    'Filesystem Size Used Avail Use% Mounted on\n/dev/sda1\n     2G 1G 1G 50% /',
    'bytes',
    2 * gib,
    gib,
  ],
  ['without a header', '/dev/sda1 2G 1G 1G 50% /', 'bytes', 2 * gib, gib],
])('parseHost reads the total and free capacity from the output of df %s', (_, text, of, total, free) => {
  const { items, rest } = parseHost(`$ df\n${text}`);
  expect(items).toMatchObject([{ of, mounts: [{ device: 'sda1', mountPoint: '/', total, free }] }]);
  expect(rest).toBe('$ df');
});

const kill = 'Memory cgroup out of memory: Killed process 812 (etcd) total-vm:11800000kB, anon-rss:1024kB';
it.each([
  ['[ 1234.500000] ', null, { clock: 'boot', ms: 1_234_500 }],
  ['[Sun Mar  1 10:00:00 2026] ', null, { clock: 'local', ms: Date.UTC(2026, 2, 1, 10) }],
  ['2026-03-01T11:00:00,000000+01:00 ', null, { clock: 'utc', ms: Date.UTC(2026, 2, 1, 10) }],
  ['Mar 01 10:00:00 cp1 kernel: ', 'cp1', { clock: 'yearless' }],
  ['10.0.0.2: kern:     err: [2026-03-01T10:00:00.000Z]: ', '10.0.0.2', { clock: 'utc' }],
  ['', null, null],
])(
  'parseHost finds the OOM kill in a kernel log line with the prefix "%s", and leaves the line for other parsers',
  (prefix, host, time) => {
    const { items, rest } = parseHost(prefix + kill);
    expect(items).toMatchObject([
      { host, events: [{ kind: 'oom-kill', time, oom: { of: 'cgroup', anonymousBytes: 2 ** 20 } }] },
    ]);
    expect(rest).toBe(prefix + kill);
  },
);

it.each([
  ['empty text', ''],
  ['a df header without rows', 'Filesystem Size Used Avail Use% Mounted on'],
  ['a JSON log line', '{"level":"info","msg":"ready"}'],
  ['a very long repetitive line', '1 /'.repeat(100_000)],
])('parseHost finds no dmesg, df or fio output in %s', (_, text) =>
  expect(parseHost(text)).toEqual({ items: [], rest: text }),
);
