/**
 * Finds the fdatasync latency in the output of fio, and of the tools that run the same test: the etcd-perf container and
 * troubleshoot's filesystemPerformance. JSON is searched as text, because pastes omit parts of it.
 */
import { maxOf } from '../../base/extremes.ts';
import type { ParsedLines } from './records.ts';

const signature = /^fio-\d|"fio version"|\(groupid=\d+, jobs=|sync percentiles \(|99th percentile of|^p99\.5: |"P995"/;

/** Each captures the p99 and, unless that is in nanoseconds, its unit. */
const syncP99s = [
  /\bsync percentiles \((?<unit>[num])sec\):[^a-gi-su-z]{0,600}?\b99\.00th=\[ *(?<value>\d+)\]/g,
  /"sync" ?: ?\{(?:(?!"usr_cpu"|"jobname")[^]){0,1500}?"99\.000000" ?: ?(?<value>\d+)/g,
  /99th percentile of (?:the )?fsync is (?:greater than the recommended value which is )?(?<value>\d+) ns/g,
  /"P99": ?(?<value>\d+),\s*"P995"/g,
  /^p99: (?<value>[\d.]+)(?<unit>[nµum]?)s\np99\.5: /gm,
];
const unitsPerMs: Readonly<Record<string, number>> = { n: 1e6, u: 1e3, µ: 1e3, m: 1, '': 1e-3 };

/** The usual test writes 2,300 bytes at a time. The limit for etcd does not apply to the fdatasync of a large block. */
const blockSize = /(?:\(W\) |"bs" ?: ?")(?<value>[\d.]+)(?<unit>[km]?)/gi;
const blockBytesMax = 64 * 1_024;

const reportLine = new RegExp(
  [
    String.raw`^(?:fio-\d|Starting \d+ (?:process|thread)|Jobs: \d|Run status group|Disk stats \(|fsync/fdatasync/)`,
    String.raw`^\S+ (?:\(g=\d|\(groupid=|Laying out IO|ios=\d)`,
    String.raw`^(?:read|write|READ|WRITE|[cs]?lat|sync|bw|iops|cpu|IO depths|submit|complete|issued \w+|latency) *(?:percentiles )?(?:\([ \w/]+\) *)?:(?: *[\w.]+ ?=|$)`,
    String.raw`^\| *[\d.]+th=|^(?:\w+: )?99(?:\.9)?th percentile of|^(?:Min|Max|Avg|p[\d.]+): [\d.]+[nµum]?s$`,
  ].join('|'),
);

export function parseFio(lines: readonly string[]): ParsedLines {
  if (!lines.some((line) => signature.test(line))) return { items: [], used: new Set() };
  const text = lines.join('\n');
  const p99s = syncP99s
    .flatMap((pattern) => [...text.matchAll(pattern)])
    .map(({ groups }) => Number(groups!['value']) / unitsPerMs[groups!['unit'] ?? 'n']!)
    .filter((ms) => ms > 0);
  const isOfFio = p99s.length > 0 || /^fio-\d[\d.]*$|"fio version"|\(groupid=\d+, jobs=/m.test(text);
  if (!isOfFio) return { items: [], used: new Set() };
  const syncP99Ms = p99s.length === 0 || hasOnlyLargeBlocks(text) ? null : maxOf(p99s);
  return { items: [{ kind: 'fio', syncP99Ms }], used: reportLinesIn(lines) };
}

function hasOnlyLargeBlocks(text: string): boolean {
  const sizes = Array.from(text.matchAll(blockSize), ({ groups }) => {
    return Number(groups!['value']) * 1_024 ** ['', 'k', 'm'].indexOf(groups!['unit']!.toLowerCase());
  });
  return sizes.length > 0 && sizes.every((bytes) => bytes > blockBytesMax);
}

function reportLinesIn(lines: readonly string[]): ReadonlySet<number> {
  const used = new Set<number>();
  let isInJson = false;
  for (const [i, line] of lines.entries()) {
    const startsJson = /"fio version"|^\{?"Min": ?\d/.test(line);
    if (startsJson && lines[i - 1] === '{') used.add(i - 1);
    isInJson = startsJson || (isInJson && /^(?:"|[[\]{}, ]+$)/.test(line));
    if (isInJson || reportLine.test(line)) used.add(i);
  }
  return used;
}
