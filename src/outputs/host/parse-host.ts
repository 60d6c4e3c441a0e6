/** Parses the output of dmesg, df and fio. */
import type { Parsed } from '../parsed.ts';
import type { HostRecord } from './records.ts';

export function parseHost(text: string, _path: string): Parsed<HostRecord> {
  return { items: [], rest: text };
}
