/** Parses the output of etcdctl and talosctl, as people paste it. */
import type { Parsed } from '../parsed.ts';
import type { EtcdctlRecord } from './records.ts';

export function parseEtcdctl(text: string, _path: string): Parsed<EtcdctlRecord> {
  return { items: [], rest: text };
}
