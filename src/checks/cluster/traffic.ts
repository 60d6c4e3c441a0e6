/** Judges what is written, from the evidence of `--traffic`: a sentence, the figures, and whom to ask when it does harm. */
import { formatDurationMs } from '../../base/duration.ts';
import { capital, formatBytes, formatCount, formatNumber, formatShare } from '../../base/figures.ts';
import {
  type ClusterEvidence,
  type KeyTrafficEvidence,
  type PrefixTrafficEvidence,
  statusOf,
  type TrafficEvidence,
} from '../../collect/cluster-evidence.ts';
import { known } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { check, type Finding, isFound } from '../check.ts';
import type { CheckTraffic } from '../check-verdict.ts';
import { resourceOf } from './contents.ts';
import type { ClusterCheck } from './needs.ts';
import { quotaOf } from '../state/quota.ts';

/** A key or a prefix that writes more than all others together. */
interface Writer extends Pick<PrefixTrafficEvidence, 'prefix' | 'isKind'> {
  readonly name: string;
  readonly isOneKey: boolean;
  readonly share: number;
  readonly writesPerSec: number;
  readonly bytesPerSec: number;
}

type Measure = 'writes' | 'bytes';

/** A key that is written less often is none that stands out. */
const hotWritesPerSecMin = 1;
const hotShareMin = 0.05;
const hotKeysMax = 5;

/** Null without `--traffic`. */
export function clusterTraffic({ traffic = null }: ClusterEvidence): CheckTraffic | null {
  if (traffic === null) return null;
  const { value, missing } = traffic;
  const nothing = { remedy: null, commands: [], note: null, prefixes: [], keys: [] };
  if (value === null) {
    const remedy = traffic.remedy === undefined ? null : `${capital(traffic.remedy)}.`;
    return { ...nothing, remedy, words: `what writes so much is not known: ${missing}` };
  }
  const { seconds, prefixes, keys } = value;
  const total = totalOf(value);
  const note = noteOf(value);
  if (total.writes === 0) return { ...nothing, note, words: `nothing was written for ${wordsOf(seconds)}` };
  const [large, frequent] = [mainWriter(value, 'bytes'), mainWriter(value, 'writes')];
  const writer = large ?? frequent;
  const amount = `${formatNumber(total.writes / seconds)} writes a second with ${formatBytes(total.bytes / seconds)}`;
  return {
    words: `${amount}: ${whoWords(large, frequent)}`,
    ...(writer === null ? nothing : adviceOn(writer)),
    note,
    prefixes: prefixes.map(({ prefix, isKind, creates, updates, deletes, bytes }) => ({
      ...{ prefix, isKind, share: bytes / total.bytes },
      writesPerSec: (creates + updates + deletes) / seconds,
      createsPerSec: creates / seconds,
      deletesPerSec: deletes / seconds,
      bytesPerSec: bytes / seconds,
    })),
    keys: keys
      .filter(({ writes, bytes }) => {
        const share = Math.max(writes / total.writes, bytes / total.bytes);
        return writes >= hotWritesPerSecMin * seconds && share >= hotShareMin;
      })
      .toSorted((a, b) => b.writes - a.writes)
      .slice(0, hotKeysMax)
      .map(({ key, writes, bytes }) => ({ key, writesPerSec: writes / seconds, bytesPerSec: bytes / seconds })),
  };
}

function whoWords(large: Writer | null, frequent: Writer | null): string {
  const bytes = large === null ? null : `${formatShare(large.share)} of the bytes`;
  const writes = frequent === null ? null : `${formatShare(frequent.share)} of the writes`;
  if (bytes === null && writes === null) return 'no prefix has half of them';
  if (large?.name === frequent?.name) return `${large!.name} has ${writes!} and ${bytes!}`;
  const each = [bytes && `${large!.name} has ${bytes}`, writes && `${frequent!.name} has ${writes}`];
  return each.filter((words) => words !== null).join(', and ');
}

const gapWords = {
  behind: 'the member sent the writes too late',
  rate: 'there was more than a watch may bring',
  lost: 'the member or its leader was away',
} as const;

function noteOf({ seconds, askedSeconds, gaps }: TrafficEvidence): string | null {
  if (seconds > 0.9 * askedSeconds) return null;
  const reasons = (['rate', 'behind', 'lost'] as const).filter((why) => gaps[why] > 0).map((why) => gapWords[why]);
  return `Watched for ${wordsOf(seconds)} of ${wordsOf(askedSeconds)}: ${reasons.join(', and ') || 'the watch began late'}.`;
}

function wordsOf(seconds: number): string {
  return formatDurationMs(seconds * 1e3);
}

function totalOf({ prefixes }: TrafficEvidence): Readonly<Record<Measure, number>> {
  return {
    writes: sum(prefixes, writesOf),
    bytes: sum(prefixes, ({ bytes }) => bytes),
  };
}

function writesOf({ creates, updates, deletes }: PrefixTrafficEvidence): number {
  return creates + updates + deletes;
}

/** The key that has at least half of it, or else the prefix that does; null if nobody has. */
function mainWriter(traffic: TrafficEvidence, by: Measure): Writer | null {
  const total = totalOf(traffic)[by];
  const amountOf = (each: KeyTrafficEvidence | PrefixTrafficEvidence): number =>
    by === 'bytes' ? each.bytes : 'writes' in each ? each.writes : writesOf(each);
  const isMost = (each: KeyTrafficEvidence | PrefixTrafficEvidence): boolean => amountOf(each) >= total / 2;
  // A key that was written once is no habit.
  const key = traffic.keys.find((each) => isMost(each) && each.writes >= hotWritesPerSecMin * traffic.seconds);
  const prefix = traffic.prefixes.find(isMost);
  const found = key ?? prefix;
  if (found === undefined) return null;
  return {
    ...{ prefix: found.prefix, isKind: found.isKind, isOneKey: found === key, share: amountOf(found) / total },
    name: key?.key ?? (found.prefix === '' ? 'what has no prefix' : found.prefix),
    writesPerSec: ('writes' in found ? found.writes : writesOf(found)) / traffic.seconds,
    bytesPerSec: found.bytes / traffic.seconds,
  };
}

/** What a disk hardly notices explains no trouble. etcd's hardware guide wants one that syncs 50 times a second. */
const heavyWritesPerSec = 50;
const heavyBytesPerSec = 1024 * 1024;
/** A quota that would last longer, if nothing was compacted, is not filled by what is written now. */
const fillsWithinSeconds = 24 * 3_600;

/** What is slow because of writes, and what is full because of them. */
const slowIds = ['wal-fsync-latency', 'backend-commit-latency', 'worst-hour-disk'];
const fullIds = ['alarms', 'quota-used', 'history-kept', 'quota-forecast'];

/** Whether one prefix or key explains a trouble that other checks have found, which are in `findings`. */
export const heavyWriter = (findings: readonly Finding[]): ClusterCheck =>
  check({
    ...clusterRules['heavy-writer'],
    needs: ({ traffic }) => known(traffic?.value, traffic?.missing ?? 'nobody watched'),
    judge: (traffic, evidence) => {
      const has = (ids: readonly string[]): boolean => ids.some((id) => isFound(findings, id));
      const [large, frequent] = [mainWriter(traffic, 'bytes'), mainWriter(traffic, 'writes')];
      const fullSeconds = secondsToFill(evidence, totalOf(traffic).bytes / traffic.seconds);
      if (has(fullIds) && large !== null && fullSeconds < fillsWithinSeconds) {
        const pace = `${formatBytes(large.bytesPerSec)} a second, ${formatShare(large.share)} of all`;
        const evidenceWords = `${large.name} fills the database with ${pace}: without a compaction that is its whole quota in ${timeWords(fullSeconds)}`;
        return { status: 'warn', evidence: evidenceWords, ...adviceOn(large) };
      }
      const heavy = [
        ...(large !== null && large.bytesPerSec >= heavyBytesPerSec ? [large] : []),
        ...(frequent !== null && frequent.writesPerSec >= heavyWritesPerSec ? [frequent] : []),
      ][0];
      if (!has(slowIds) || heavy === undefined) return { status: 'pass', evidence: 'nobody explains a trouble' };
      const amount = `${formatNumber(heavy.writesPerSec)} writes a second with ${formatBytes(heavy.bytesPerSec)}`;
      const seen = `most of what the slow disk has to write comes from ${heavy.name}: ${amount}`;
      return { status: 'warn', effect: 'slow', evidence: seen, ...adviceOn(heavy) };
    },
  });

/** How long this pace takes for a whole quota, if nothing is compacted. */
function secondsToFill({ members }: ClusterEvidence, bytesPerSec: number): number {
  const quotas = members.filter((member) => statusOf(member) !== null).map((member) => quotaOf(member) ?? Infinity);
  return Math.min(...quotas) / bytesPerSec;
}

function timeWords(seconds: number): string {
  return seconds < 7_200
    ? formatCount(Math.ceil(seconds / 60), 'minute')
    : formatCount(Math.round(seconds / 3_600), 'hour');
}

function adviceOn(writer: Writer): { readonly remedy: string; readonly commands: readonly string[] } {
  return { remedy: remedyFor(writer), commands: writersCommands(writer) };
}

function remedyFor({ prefix, isKind, isOneKey }: Writer): string {
  const { remedy, remedies } = clusterRules['heavy-writer'];
  if (!isKind) return isOneKey ? remedies.key : remedy;
  const kind = resourceOf(prefix);
  if (kind === 'leases') return isOneKey ? remedies.lease : remedies.nodeLeases;
  return kind === 'events' ? remedies.events : remedies.objects;
}

/** Who made the events, or who wrote last to objects of a kind. */
export function writersCommands({ prefix, isKind }: Pick<Writer, 'prefix' | 'isKind'>): readonly string[] {
  const kind = resourceOf(prefix);
  if (!isKind || kind === 'masterleases') return [];
  if (kind === 'events') {
    const fields = '"\\(.reason) \\(.involvedObject.kind) \\(.source.component)"';
    // One page: to read all of them costs most when there are too many.
    return [
      `kubectl get --raw '/api/v1/events?limit=500' | jq -r '.items[] | ${fields}' | sort | uniq -c | sort -n | tail -5`,
    ];
  }
  const fields = '"\\(.time) \\(.manager)"';
  const items = `.items[].metadata.managedFields[]? | ${fields}`;
  return [`kubectl get ${kind} -A -o json --show-managed-fields | jq -r '${items}' | sort | tail -5`];
}
