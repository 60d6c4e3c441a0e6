/** Parses `iostat -x`. Its columns depend on the version of sysstat, and its decimal separator on the locale. */
import { groupBy } from '../../base/group-by.ts';
import { sum } from '../../base/sum.ts';
import type { ParsedLines } from './records.ts';

interface Sample {
  readonly device: string;
  readonly writes: number;
  readonly writeMs: number;
  readonly busyShare: number;
}

/** A device with fewer writes per second is idle, and its mean is that of a few requests. */
const writesMin = 1;

export function parseIostat(lines: readonly string[]): ParsedLines {
  const samples: Sample[] = [];
  const used = new Set<number>();
  let columns: readonly string[] = [];
  for (const [i, line] of lines.entries()) {
    if (/^Device\b.*await.*%util$/.test(line)) columns = line.split(/\s+/);
    const cells = columns.length === 0 ? [] : line.split(/\s+/);
    const value = (name: string): number => Number(cells[columns.indexOf(name)]?.replace(',', '.'));
    const [writes, writeMs, busy] = [
      value('w/s'),
      value(columns.includes('w_await') ? 'w_await' : 'await'),
      value('%util'),
    ];
    if (cells.length !== columns.length || !Number.isFinite(writes + writeMs + busy)) continue;
    samples.push({ device: cells[0]!, writes, writeMs, busyShare: busy / 100 });
    used.add(i);
  }
  const devices = [...groupBy(samples, ({ device }) => device)].map(([device, all]) => {
    // The first sample is the mean since boot.
    const own = all.length > 1 ? all.slice(1) : all;
    const writes = sum(own, (each) => each.writes);
    const writeMs = writes === 0 ? 0 : sum(own, (each) => each.writes * each.writeMs) / writes;
    const record = {
      kind: 'iostat',
      device,
      writeMs,
      busyShare: sum(own, (each) => each.busyShare) / own.length,
    } as const;
    return { record, activity: Math.min(writesMin, writes / own.length) };
  });
  const [slowest] = devices.sort((a, b) => b.activity - a.activity || b.record.writeMs - a.record.writeMs);
  return { items: slowest ? [slowest.record] : [], used };
}
