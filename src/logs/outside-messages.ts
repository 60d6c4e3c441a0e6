/**
 * Lines of other programs about etcd. The kernel, systemd and the kubelet say why it stopped (their words are in `troubles`); k3s and RKE2
 * log its size and alarms.
 */
import { outsideIn } from '../troubles/find-trouble.ts';
import type { TroubleId } from '../troubles/table.gen.ts';
import type { Facts } from './messages.ts';
import type { Unwrapped } from './wrappings.ts';

/** All others say why an etcd without last words did not start. */
const kinds = {
  'out-of-memory': 'out-of-memory',
  killed: 'killed',
  'failed-probe': 'failed-probe',
  /** Whom the kernel killed then is in a later line. */
  'scarce-memory': 'no-memory',
} as const satisfies Partial<Readonly<Record<TroubleId, string>>>;

/** What the machine tells beside it. */
const rows = {
  'blocked-by-disk': /\btask etcd:\d+ blocked for more than (?<seconds>\d+) seconds/,
  'disk-error':
    /\b(?<why>I\/O error, dev \w+|EXT4-fs error|XFS \(\w+\): .*(?:error|shutdown)|Remounting filesystem read-only)/,
  'machine-started': /^Linux version \d/,
  /** Go's own words for a flag that a new release has dropped. They have no head of etcd. */
  ended: /^(?<why>flag provided but not defined: -\S+)/,
  /** The second number is the size of the file, not the quota. */
  'size-reported': /- datastore using (?<inUse>\d+) of (?<size>\d+) bytes/,
  'defragmentation-reported': /\bDatastore using (?<inUse>\d+) of (?<size>\d+) bytes after defragment/,
  'no-space-reported': /Errors present on etcd cluster: .*\balarm:NOSPACE|Alarm on etcd member \d+: NOSPACE/,
} as const satisfies Readonly<Record<string, RegExp>>;

export type OutsideKind = (typeof kinds)[keyof typeof kinds] | keyof typeof rows;

/** Nearly all lines of other programs have none of these, so most are left after one look. */
const telling =
  /etcd|ETCD join|Killed process|I\/O error|-fs error|XFS \(|read-only|^Linux version|^flag provided|Datastore using/;

export function readOutsideMessage({
  text,
  program,
}: Unwrapped): { readonly kind: OutsideKind; readonly facts: Facts } | null {
  if (!telling.test(text)) return null;
  if (text.startsWith('flag') && program !== '' && !program.includes('etcd')) return null; // all programs in Go say so
  const told = outsideIn(text);
  if (told !== null) {
    const kind = told.id in kinds ? kinds[told.id as keyof typeof kinds] : 'ended';
    return { kind, facts: kind === 'ended' ? { why: text } : told.what === '' ? {} : { why: told.what } };
  }
  for (const [kind, pattern] of Object.entries(rows) as [OutsideKind, RegExp][]) {
    const found = pattern.exec(text);
    if (found === null) continue;
    const { why, seconds, size, inUse } = found.groups ?? {};
    if (size !== undefined) return { kind, facts: { sizeBytes: Number(size), inUseBytes: Number(inUse) } };
    return { kind, facts: { ...(why && { why }), ...(seconds && { seconds: Number(seconds) }) } };
  }
  return null;
}
