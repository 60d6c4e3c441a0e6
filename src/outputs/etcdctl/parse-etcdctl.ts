/** Parses the output of etcdctl and talosctl, as people paste it. */
import type { Parsed } from '../parsed.ts';
import { readJson } from './json.ts';
import { bareLines, type Invocation } from './lines.ts';
import type { EtcdctlRecord } from './records.ts';

export function parseEtcdctl(text: string, path: string): Parsed<EtcdctlRecord> {
  const invocation: Invocation = { command: /alarm[-_ ]?list(?:\.\w+)?$/i.test(path) ? 'alarm' : null, endpoint: null };
  if (invocation.command === 'alarm' && text.trim() === '') return { items: [{ kind: 'alarms', alarms: [] }], rest: '' };
  const original = text.split('\n');
  const lines = bareLines(original);
  const items: EtcdctlRecord[] = [];
  const rest: string[] = [];
  for (let at = 0; at < lines.length; ) {
    const block = readJson(lines, at, invocation);
    if (block === null) rest.push(original[at]!);
    else items.push(...block.records);
    at += block?.lineCount ?? 1;
  }
  return { items, rest: rest.join('\n') };
}
