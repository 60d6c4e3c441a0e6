/** The events of all members in order, in words. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes } from '../../base/figures.ts';
import { type TroubleId, troubles } from '../../troubles/table.gen.ts';
import type { ClusterStory, Told } from './cluster-story.ts';

export interface TimelineRow {
  readonly at: string;
  readonly to: string;
  readonly member: string;
  readonly kind: string;
  readonly words: string;
}

/** `seconds` and facts are missing in lines that are cut off. */
type Say = (entry: Told, peer: string, seconds: string | null) => string;

/** What is not here is either routine or told by another line. */
const sayings: Partial<Readonly<Record<Told['kind'], Say>>> = {
  started: ({ facts }) => `started${facts.why === undefined ? '' : ` (${facts.why})`}`,
  'asked-to-stop': () => 'was asked to stop',
  stopped: () => 'stopped',
  panicked: ({ facts }) => `crashed: ${facts.why ?? ''}`,
  ended: ({ facts }) => `ended: ${facts.why ?? ''}`,
  'disk-full': () => 'no room left on its disk',
  'no-room': () => 'no room left on its disk',
  'disk-failed': ({ facts }) => `its disk failed: ${facts.why ?? ''}`,
  'data-locked': () => 'waits for its data: another process has it, or the disk is slow',
  forced: () => 'started with --force-new-cluster',
  leads: ({ facts }) => `became the leader (term ${facts.term ?? '?'})`,
  'lost-leader': (_, peer) => `lost ${peer}, the leader`,
  'lost-quorum': () => 'gave up the leadership, as it reached no majority',
  'took-over': (_, peer) => `took over from ${peer}, which asked for it`,
  'late-tick': () => 'blocked for too long',
  'slow-sync': (_, __, seconds) => `a sync took ${seconds ?? 'more than 1 s'}`,
  'late-heartbeat': (_, __, seconds) => `heartbeats were ${seconds ?? 'too'} late`,
  'slow-request': ({ facts }, _, seconds) =>
    `a ${facts.why ?? 'request'}${belowKey(facts)} took ${seconds ?? 'long'}${facts.bytes === undefined || facts.bytes < 1e6 ? '' : ` for ${formatBytes(facts.bytes)}`}`,
  'stuck-read': () => 'reads waited for the leader',
  'peer-inactive': (_, peer) => `lost ${peer}`,
  'peer-active': (_, peer) => `reached ${peer}`,
  'clock-ahead': (_, peer, seconds) => `its clock is ${seconds ?? 'far'} ahead of that of ${peer}`,
  'other-cluster': (_, peer) => `is in another cluster than ${peer}`,
  'other-member': (_, peer) => `${peer} took it for another one`,
  'refused-connection': ({ facts }) => `refused a connection${facts.why === undefined ? '' : `: ${facts.why}`}`,
  'no-space-alarm': () => 'its quota is full',
  'no-space-reported': () => 'alarm NOSPACE is active',
  'alarm-raised': ({ facts }) => `alarm ${facts.why ?? ''}`,
  'alarm-disarmed': ({ facts }) => `alarm ${facts.why ?? ''} disarmed`,
  compacted: (_, __, seconds) => `compacted${inTime(seconds)}`,
  defragmented: (_, __, seconds) => `was defragmented${inTime(seconds)}`,
  'sends-snapshot': (_, peer) => `sends a snapshot to ${peer}`,
  'receives-snapshot': (_, peer) => `receives a snapshot from ${peer}`,
  'backed-up': () => 'a backup was taken',
  removed: () => 'was removed from the cluster',
  'lost-data': () => 'has lost writes that it had confirmed',
  'different-data': (_, peer) => `has other data than ${peer}`,
  'broken-data': () => 'cannot read its data',
  'few-descriptors': () => 'has nearly no file descriptors left',
  trouble: ({ facts }) => `warned: ${troubles[facts.name as TroubleId].told}`,
  'unknown-error': ({ facts }) => `wrote: ${facts.why ?? ''}`,
  'unknown-warning': ({ facts }) => `wrote: ${facts.why ?? ''}`,
  'out-of-memory': () => 'was killed, as there was no memory left',
  'no-memory': () => 'found no memory left, and the kernel looked for a program to kill',
  killed: ({ facts }) => `was killed (${facts.why ?? ''})`,
  'failed-probe': ({ facts }) => `failed its ${facts.why ?? 'liveness'} probe`,
  'blocked-by-disk': (_, __, seconds) => `waited ${seconds ?? 'long'} for its disk`,
  'disk-error': ({ facts }) => `its machine reports ${facts.why ?? 'an error of a disk'}`,
  'machine-started': () => 'its machine started',
};

/** Nothing for a request without a key, such as a login. */
function belowKey({ name }: Told['facts']): string {
  return name === undefined || name === '' ? '' : ` below "${name}"`;
}

function inTime(seconds: string | null): string {
  return seconds === null ? '' : ` in ${seconds}`;
}

export function timelineOf(story: ClusterStory, time: TimeWords): readonly TimelineRow[] {
  const all = story.entries;
  const losses = new Map(story.members.map((member) => [member, firstLosses(all.filter(({ by }) => by === member))]));
  const isBack = ({ by, facts, fromMs }: Told): boolean => (losses.get(by)?.get(facts.peer) ?? Infinity) < fromMs;
  return all.flatMap((entry) => {
    const { kind, by, fromMs, toMs, count, facts, seconds } = entry;
    const say = sayings[kind];
    if (say === undefined || (kind === 'peer-active' && !isBack(entry))) return []; // all meet at the start
    const words = say(entry, story.nameOf(facts.peer), seconds === null ? null : formatDurationMs(seconds * 1e3));
    const more = count === 1 ? '' : ` (at least ${count} times until ${time.moment(toMs)})`;
    const at = time.iso(fromMs);
    return [{ at, to: toMs === fromMs ? at : time.iso(toMs), member: by.name, kind, words: words + more }];
  });
}

/** When a member first lost each other one. A member that cannot start reaches the others thousands of times. */
function firstLosses(own: readonly Told[]): ReadonlyMap<string | undefined, number> {
  const losses = own.filter(({ kind }) => kind === 'peer-inactive');
  return new Map(losses.toReversed().map(({ facts, fromMs }) => [facts.peer, fromMs]));
}

export interface TimeWords {
  /** `15:23:37`, or `20 Dec 15:23:37` in logs of several days. */
  moment(atMs: number): string;
  /** `At 15:23:37`, or `From 02:13 to 02:41`. */
  span(fromMs: number, toMs: number): string;
  /** '' if no line has a time. */
  iso(atMs: number): string;
  /** Of the whole story: `from 02:13:08 to 02:41:57`. */
  readonly period: string;
}

const timeless: TimeWords = {
  moment: () => '',
  span: () => 'In these lines',
  iso: () => '',
  period: 'in these lines, which have no time',
};

const dayMs = 86_400_000;
const longMs = 90_000;
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** `zoneMinutes` is that of the first member; null if its times have none. */
export function timeWordsFor({ fromMs, toMs }: ClusterStory, zoneMinutes: number | null): TimeWords {
  const local = (atMs: number): Date => new Date(atMs + (zoneMinutes ?? 0) * 60_000);
  const isLong = toMs - fromMs > dayMs / 2 && local(fromMs).getUTCDate() !== local(toMs).getUTCDate();
  const clock = (atMs: number, digits: number): string => {
    const date = local(atMs);
    const day = isLong ? `${date.getUTCDate()} ${months[date.getUTCMonth()]!} ` : '';
    return day + date.toISOString().slice(11, 11 + digits);
  };
  const moment = (atMs: number): string => clock(atMs, 8);
  if (toMs === 0) return timeless;
  return {
    moment,
    period: `from ${moment(fromMs)} to ${moment(toMs)}`,
    span: (from, to) => (to - from < longMs ? `At ${moment(from)}` : `From ${clock(from, 5)} to ${clock(to, 5)}`),
    iso: (atMs) => local(atMs).toISOString().slice(0, 23) + zoneText(zoneMinutes),
  };
}

function zoneText(minutes: number | null): string {
  if (minutes === null) return '';
  if (minutes === 0) return 'Z';
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `${minutes < 0 ? '-' : '+'}${String(hours).padStart(2, '0')}:${String(rest).padStart(2, '0')}`;
}
