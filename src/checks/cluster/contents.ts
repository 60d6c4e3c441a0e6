/** Judges what fills the database, from the evidence of `--contents`: a sentence, a remedy, the figures, and one check. */
import { formatBytes, formatCount, formatShare } from '../../base/figures.ts';
import type { ContentsEvidence } from '../../collect/contents.ts';
import { known, type Seen } from '../../collect/seen.ts';
import type { PrefixEvidence } from '../../collect/prefix-tallies.ts';
import { type ClusterEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { sum } from '../../base/sum.ts';
import { type Check, check } from '../check.ts';
import type { CheckContents } from '../check-verdict.ts';
import { flagWords, hourlyCompaction } from '../setting-words.ts';

/** Null without `--contents`. */
export function clusterContents({ contents, members }: ClusterEvidence): CheckContents | null {
  return judgeContents(contents, Math.max(0, ...members.map((member) => statusOf(member)?.dbSizeInUseBytes ?? 0)));
}

/** What the newest values of all keys take, as far as they were read: no compaction removes them. 0 without `--contents`. */
export function keyBytes({ contents }: Pick<ClusterEvidence, 'contents'>): number {
  const prefixes = contents?.value?.prefixes ?? [];
  return sum(prefixes, ({ bytes, keys, revisions }) => (bytes * keys) / revisions);
}

/** `usedBytes` is the used size of the database, with gaps in its pages. */
export function judgeContents(contents: Seen<ContentsEvidence> | null, usedBytes: number): CheckContents | null {
  if (contents === null) return null;
  const { keys = 0, keysSeen = 0, stopped = null, prefixes = [], largest: value = null } = contents.value ?? {};
  const [largest] = prefixes;
  if (largest === undefined) {
    return { ...nothingKnown, words: `what fills the database is not known: ${contents.missing ?? 'it holds no key'}` };
  }
  const readBytes = sum(prefixes, ({ bytes }) => bytes);
  const inUseBytes = Math.max(readBytes, usedBytes);
  const share = largest.bytes / inUseBytes;
  const part = `${formatShare(share)} of ${formatBytes(inUseBytes)}`;
  const isKnown = stopped === null || share >= 0.5;
  const read = `Only the first ${formatShare(keysSeen / keys)} of ${formatCount(keys, 'key')} were read: ${stopped}.`;
  return {
    words: `${largest.prefix === '' ? 'what has no prefix' : largest.prefix} holds ${part}: ${amountWords(largest)}`,
    remedy: isKnown ? remedyFor(largest) : moreTimeRemedy,
    note: stopped === null ? null : read,
    prefixes: prefixes.map((prefix) => ({ ...prefix, share: prefix.bytes / inUseBytes })),
    restShare: stopped === null ? 1 - readBytes / inUseBytes : null,
    largest: value,
  };
}

const nothingKnown = { remedy: null, note: null, prefixes: [], restShare: null, largest: null };
const moreTimeRemedy =
  'Others may hold more: take longer (--contents=10m), or read a snapshot (--backup FILE --contents).';

const { requestBytesMax, requestShareWarn } = clusterRules['object-size'].limits;

export const objectSize: Check<ClusterEvidence> = check({
  ...clusterRules['object-size'],
  needs: ({ contents }) => known(contents?.value?.largest, contents?.missing ?? 'no value was read'),
  judge: ({ prefix, bytes }, { contents }) => {
    const where = prefix === '' ? 'a key without a prefix' : prefix;
    if (bytes < requestShareWarn * requestBytesMax) {
      return { status: 'pass', evidence: `the largest that was read has ${formatBytes(bytes)}, in ${where}` };
    }
    const limit = `the limit of a request, ${formatBytes(requestBytesMax)} unless --max-request-bytes is set`;
    const kind = contents?.value?.prefixes.some((each) => each.isKind && each.prefix === prefix)
      ? resourceOf(prefix)
      : null;
    return {
      status: 'warn',
      evidence: `${where} has an object of ${formatBytes(bytes)}, ${bytes < requestBytesMax ? 'close to' : 'above'} ${limit}`,
      commands: kind === null ? [] : [largestCommand(kind)],
    };
  },
});

/** `/registry/example.com/things` is `things.example.com` for kubectl. */
export function resourceOf(prefix: string): string {
  const [kind = '', sub = ''] = prefix.split('/').slice(2);
  if (sub === 'endpoints') return sub;
  return kind.includes('.') ? `${sub}.${kind}` : kind === 'minions' ? 'nodes' : kind;
}

/** Lists the largest objects of a kind, with their sizes as JSON. */
function largestCommand(resource: string): string {
  const fields = '"\\(tojson | length) \\(.metadata.namespace) \\(.metadata.name)"';
  return `kubectl get ${resource} -A -o json | jq -r '.items[] | ${fields}' | sort -n | tail -3`;
}

/** For a database that is nearly full: `events fill the database: /registry/events holds …`. */
export function fillingWords({ words, prefixes: [largest] }: CheckContents): string {
  if (largest === undefined || !largest.isKind || largest.share < 0.5) return words;
  return `${largest.prefix.split('/').at(-1)} fill the database: ${words}`;
}

/** `410,000 keys of about 2.1 KiB`. Also how often they changed, if their history is the larger part. */
function amountWords({ keys, revisions, bytes }: PrefixEvidence): string {
  const each = formatBytes(Math.round(bytes / revisions));
  if (revisions < historyFactor * keys) return `${formatCount(keys, 'key')} of about ${each}`;
  return `${formatCount(keys, 'key')} with ${formatCount(revisions, 'revision')} of about ${each}`;
}

/** With more revisions for each key, the history is the larger part. */
const historyFactor = 10;
const historyRemedy = `Remove its history: compact, and do so each hour from now on (${flagWords(hourlyCompaction)}; Kubernetes does it by itself).`;

function remedyFor({ prefix, isKind, keys, revisions }: PrefixEvidence): string {
  if (revisions >= historyFactor * keys) return historyRemedy;
  const kind = isKind ? prefix.split('/').slice(2).join('/') : '';
  if (kind.includes('.')) return 'Find out which operator makes these custom resources, and let it keep fewer.';
  return kindRemedies[kind] ?? 'Find out who writes there, and delete what nobody needs.';
}

/** By the last part of Kubernetes' prefix. */
const kindRemedies: Readonly<Record<string, string>> = clusterRules['quota-used'].remedies;
