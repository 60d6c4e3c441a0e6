/**
 * What etcd's messages mean. Each row has the words of the releases, text and JSON, with the facts that stand in them as
 * `{name}`; `…` is anything. JSON lines have the same facts in fields, which `fieldNames` finds.
 */
import { parseDurationMs } from '../base/duration.ts';
import { isLastWord, lastWordsIn } from '../troubles/find-trouble.ts';
import { kindsWithSizes, type Sizes, sizesIn } from './database-sizes.ts';
import { brokenDisk, fullDisk, readOnlyDisk } from './disk-errors.ts';
import { type EtcdLine, type Fields, noFields } from './etcd-line.ts';
import type { UnknownKind } from './unknown-messages.ts';

/** What happened, as one line of a member tells it. */
export interface LogEvent {
  readonly kind: EventKind;
  readonly facts: Facts;
}

/** What stands in a message. */
export interface Facts extends Sizes {
  /** The id of the member that wrote it, in hex. */
  readonly self?: string;
  readonly peer?: string;
  readonly term?: number;
  readonly seconds?: number;
  /** An error, an address or another reason; of a slow request `read` or `write`. */
  readonly why?: string;
  /** Of a member; of a slow request the beginning of its key; of a refused connection the address of the caller. */
  readonly name?: string;
  /** The size of the answer to a slow request. */
  readonly bytes?: number;
  /** The mean round trip to a peer whose clock seems to differ. */
  readonly tripSeconds?: number;
}

const rows = {
  // Starts and ends
  named: ['name = {name}'],
  /** The first lines of a process, before the one that has its release. */
  begins: [
    'recognized and used environment variable …',
    'recognized and used environment variable',
    'Running http and grpc server on single port. This is not recommended for production.',
    'Running: …',
    'server has been already initialized',
    'server has already been initialized',
    'configuring peer listeners',
  ],
  started: ['etcd Version: {why}', 'starting an etcd server'],
  /** Its election timeout; JSON has it in `started`. */
  elects: ['election = {seconds}'],
  /** It takes requests: whatever it complained of before has not stopped it. */
  serves: [
    'ready to serve client requests',
    'serving client requests on …',
    'serving insecure client requests on …',
    'serving client traffic securely',
    'serving client traffic insecurely; this is strongly discouraged!',
  ],
  published: ['published {Name:{name} ClientURLs:…} to cluster …', 'published local member to cluster through raft'],
  'asked-to-stop': ['received {why} signal, shutting down...', 'received signal; shutting down'],
  stopped: ['closed etcd server'],
  panicked: [
    'goroutine … [running]:',
    'panic: {why} [recovered…',
    'panic: {why}',
    'fatal error: {why}',
    'FATAL ERROR: {why}',
    'panic',
  ],
  /** Whatever the message is, by its error. */
  'disk-full': [],
  /** The same, and etcd went on: it could not save a snapshot of another member. */
  'no-room': [],
  'disk-failed': [],
  /** Any other last words of etcd, also of a start that failed: see `troubles`. */
  ended: [
    ...['discovery failed', 'failed to verify flags', 'error verifying flags, …', 'failed to start'],
    'flag provided but not defined: …',
  ],
  'data-locked': [
    'another etcd process is using "…" and holds the file lock, or loading backend file is taking >10 seconds',
    'db file is flocked by another process, or taking too long',
  ],
  forced: ['forcing restart of member {peer} in cluster …', 'forcing restart member'],

  // Elections
  'has-leader': [
    'raft.node: {self} elected leader {peer} at term {term}',
    'raft.node: {self} changed leader from … to {peer} at term {term}',
  ],
  'lost-leader': ['raft.node: {self} lost leader {peer} at term {term}'],
  campaigned: [
    '{self} became candidate at term {term}',
    '{self} became pre-candidate at term {term}',
    // A probe has asked meanwhile.
    'serving /health false; no leader',
    '/health error; no leader …',
  ],
  leads: ['{self} became leader at term {term}'],
  'lost-quorum': ['{self} stepped down to follower since quorum is not active'],
  'took-over': ['{self} [term {term}] received MsgTimeoutNow from {peer} and starts an election to get leadership.'],
  'hands-over': ['{self} [term {term}] starts to transfer leadership to {peer}'],
  'asked-for-vote': ['{self} […] sent MsgVote request to {peer} at term {term}'],
  'gave-vote': ['{self} […] cast MsgVote for {peer} […] at term {term}'],
  'got-vote': ['{self} received MsgVoteResp from {peer} at term {term}'],
  'late-tick': ['{self} A tick missed to fire. Node blocks too long!', 'A tick missed to fire. Node blocks too long!'],

  /** Their ids, in hex or as numbers. */
  voters: ['{self} switched to configuration voters=({why})'],

  // Disk and speed
  'slow-sync': ['sync duration of {seconds}, expected less than 1s', 'slow fdatasync'],
  'late-heartbeat': [
    'failed to send out heartbeat on time (exceeded the … timeout for {seconds}, to {peer})',
    'failed to send out heartbeat on time (exceeded the … timeout for {seconds})',
    'failed to send out heartbeat on time (deadline exceeded for {seconds})',
    'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk',
  ],
  'slow-request': [
    'read-only … took too long ({seconds}) to execute',
    'request … took too long ({seconds}) to execute',
    'apply entries took too long [{seconds} for …',
    'apply request took too long',
  ],
  'request-timeout': [
    'publish error: etcdserver: request timed out…',
    'failed to publish local member to cluster through raft',
    'got unexpected response error (etcdserver: request timed out…',
    'unexpected error: etcdserver: request timed out…',
    'etcdserver: request timed out…',
    'request timed out…',
  ],
  'stuck-read': [
    'waiting for ReadIndex response took too long, retrying',
    'timed out waiting for read index response (local node might have slow network)',
  ],

  // Peers
  'peer-active': ['peer {peer} became active', 'the connection with {peer} became active', 'peer became active'],
  'peer-inactive': [
    'the connection with {peer} became inactive',
    'peer {peer} became inactive (message send to peer failed)',
    'peer became inactive (message send to peer failed)',
  ],
  /** Text says why it was lost in a line of its own, and nothing if the peer has closed it. */
  'peer-closed': ['lost the TCP streaming connection with peer {peer} (…'],
  'peer-lost': ['failed to read {peer} on stream … ({why})', 'lost TCP streaming connection with remote peer'],
  'peer-unhealthy': ['health check for peer {peer} could not connect: {why}', 'prober detected unhealthy status'],
  /** The leader asks each member for its version. Whole logs say more of those that do not answer. */
  'peer-silent': [
    'failed to reach the peerURL({name}) of member {peer} ({why})',
    'cannot get the version of member {peer} ({why})',
    'failed to reach the peer URL',
    'failed to get version',
  ],
  'clock-ahead': [
    'the clock difference against peer {peer} is too high [{seconds} > …',
    'prober found high clock drift',
  ],
  'other-cluster': [
    'request cluster ID mismatch (got …',
    'streaming request ignored (cluster ID mismatch got …', // 2.x
    'request received was ignored (cluster ID mismatch got …',
    'request sent was ignored (cluster ID mismatch: peer[{peer}]=…',
    'request sent was ignored (cluster ID mismatch: remote[{peer}]=…',
    'request sent was ignored by remote peer due to cluster ID mismatch',
    'request sent was ignored due to cluster ID mismatch',
    'request cluster ID mismatch',
  ],
  /** The caller asked for another member than the one that runs at this address. */
  'other-member': [
    'streaming request ignored (ID mismatch got … want {self})',
    'ignored streaming request; ID mismatch',
  ],
  'refused-connection': [
    'rejected connection from "{name}" (error "{why}", …',
    'rejected connection from "{name}" (error "{why}', // cut off
    'rejected connection from "{name}" ({why})', // 3.2
    'rejected connection',
    'rejected connection on client endpoint',
    'rejected connection on peer endpoint',
  ],

  // Space, compaction, snapshots
  'quota-set': ['enabled backend quota', 'enabled backend quota with default value'],
  'no-space-alarm': ['message exceeded backend quota; raising alarm'],
  'corrupt-alarm': ['alarm CORRUPT raised by peer {peer}'],
  'alarm-raised': ['alarm {why} raised by peer {peer}', 'alarm raised'],
  'alarm-disarmed': ['alarm disarmed …', 'alarm disarmed'],
  'write-refused': [
    'failed to apply request … with response "…" took … to execute, err is {why}',
    'failed to apply request',
    'retrying of unary invoker failed', // a client of 3.4 and before
  ],
  'unhealthy-probe': ['serving /health false due to an alarm', '/health error; … {why}'],
  compacted: ['finished scheduled compaction at … (took {seconds})', 'finished scheduled compaction'],
  defragmenting: ['starting to defragment …', 'defragmenting'],
  defragmented: ['finished defragmenting the storage backend…', 'finished defragmenting directory', 'defragmented'],
  'sends-snapshot': ['start to send database snapshot [index: …, to {peer}]…', 'sending database snapshot'],
  'receives-snapshot': ['receiving database snapshot [index: …, from {peer}] …', 'receiving database snapshot'],
  'backed-up': ['sending database snapshot to client …', 'sending database snapshot to client'],

  // Members and data
  removed: [
    'the member has been permanently removed from the cluster',
    'the data-dir used by this member must be removed.',
    'data-dir used by this member must be removed',
  ],
  /** Told by each member, also again after each start. */
  'member-removed': ['removed member {peer} from cluster …', 'removed member'],
  'member-added': ['added member {peer} [{why}] to cluster …', 'added member'],
  'lost-data': ['tocommit({term}) is out of range [lastIndex(…)]. Was the raft log corrupted, truncated, or lost?'],
  'different-data': [
    "{self}'s hash … != {peer}'s hash …",
    'found different hash values from remote peer',
    'failed compaction hash check',
    'same compact revision then hashes must match',
    'found hash mismatch',
    'Detected compaction hash mismatch',
    'Detected compaction hash mismatch but cannot identify the corrupted members, so intentionally set the memberID as 0',
  ],
  'broken-data': [
    'read wal error ({why}) and cannot be repaired',
    'failed to read WAL, cannot be repaired',
    'range failed to find revision pair',
    'failed to find [SNAPSHOT-INDEX].snap.db',
    // Go says so when the database, which etcd maps into memory, is shorter than it was or cannot be read.
    'fatal error: fault',
  ],
  'few-descriptors': [
    '80% of the file descriptor limit is used …',
    '80% of file descriptors are used',
    'http: Accept error: … too many open files; retrying in …',
  ],
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type EventKind = keyof typeof rows | UnknownKind;

interface Message {
  readonly kind: EventKind;
  readonly pattern: RegExp;
}

const factPatterns: Readonly<Record<string, string>> = {
  self: '[0-9a-f]{5,16}',
  peer: '[0-9a-f]{5,16}',
  term: String.raw`\d+`,
  seconds: String.raw`[\d.]+(?:[a-zµ]+[\d.]*)*`,
  why: '.*?',
  name: String.raw`\S*`,
};

/** Those without facts, by their words. */
const plainMessages = new Map<string, EventKind>();
/** The others by their first word, so that a line is compared with a few only. */
const messages = new Map<string, Message[]>();
for (const [kind, texts] of Object.entries(rows) as [EventKind, readonly string[]][]) {
  for (const text of texts) {
    const word = firstWord(text);
    if (!/[…{]/.test(text)) plainMessages.set(text, kind);
    else messages.set(word, [...(messages.get(word) ?? []), { kind, pattern: patternOf(text) }]);
  }
}

/** Longer ones are not looked up, because that reads them whole. */
const plainCharsMax = Math.max(...[...plainMessages.keys()].map((text) => text.length));

function patternOf(text: string): RegExp {
  const parts = text.split(/(\{(?:self|peer|term|seconds|why|name)\}|…)/);
  const source = parts.map((part, at) => {
    if (at % 2 === 0) return part.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
    return part === '…' ? '.*?' : `(?<${part.slice(1, -1)}>${factPatterns[part.slice(1, -1)]!})`;
  });
  return new RegExp(`^${source.join('')}$`, 's');
}

/** All ids are the same word. */
function firstWord(text: string): string {
  const end = text.indexOf(' ');
  const word = end === -1 ? text : text.slice(0, end);
  return /^(\{self\}|[0-9a-f]{5,16})('s)?$/.test(word) ? 'ID' : word;
}

/** Whether a message may mean something, so that the fields of its line are needed. */
export function isTelling(message: string): boolean {
  return plainMessages.has(message) || messages.has(firstWord(message));
}

/** The end of a log on the full disk itself: `no space left on device`, as far as there was room. */
const cutFullDisk = /(?<!etcdserver): no sp[a-z ]*$/; // a full quota is `etcdserver: no space`

/** Null if the line tells nothing that a diagnosis needs. */
export function readMessage({ level, message, fields }: EtcdLine): LogEvent | null {
  if (message === '') return null;
  const isGrave = level === 'fatal' || level === 'error' || level === '';
  const { error } = fields;
  const what = typeof error === 'string' ? error : message;
  // 3.4 logs a failed defragmentation as an error, but `no-room` is about snapshots from the leader.
  if (isGrave && (fullDisk.test(what) || cutFullDisk.test(what)) && !message.startsWith('failed to defragment'))
    return { kind: level === 'error' ? 'no-room' : 'disk-full', facts: {} };
  if (level === 'fatal' && (brokenDisk.test(what) || readOnlyDisk.test(what)))
    return { kind: 'disk-failed', facts: { why: what } };
  if (typeof error === 'string' && error.startsWith('etcdserver: request timed out'))
    return { kind: 'request-timeout', facts: factsOf(undefined, fields) };
  const plain = message.length > plainCharsMax ? undefined : plainMessages.get(message);
  if (plain !== undefined) return provenOf(eventOf(plain, message, undefined, fields));
  for (const { kind, pattern } of messages.get(firstWord(message)) ?? []) {
    const found = pattern.exec(message);
    if (found !== null) return provenOf(eventOf(kind, message, found.groups, fields));
  }
  // Under systemd the level is in the journal's fields, which people do not save. 3.4 ends after some errors, too.
  const isLast = level === 'fatal' || ((level === '' || level === 'error') && isLastWord(message));
  return isLast ? eventOf('ended', message, undefined, fields) : null;
}

/** Until the first health check of a peer has ended, etcd calls it unhealthy, and has no error. */
function provenOf(event: LogEvent): LogEvent | null {
  const isUntried = event.kind === 'peer-unhealthy' && (event.facts.why ?? '<nil>').startsWith('<nil>');
  return isUntried ? null : event;
}

type Groups = Readonly<Record<string, string | undefined>> | undefined;

function eventOf(kind: EventKind, message: string, groups: Groups, fields: Fields): LogEvent {
  if (kind === 'slow-request') return { kind, facts: requestFacts(message, groups, fields) };
  const facts = factsOf(groups, fields);
  if (kindsWithSizes.has(kind)) return { kind, facts: { ...facts, ...sizesIn(fields) } };
  // Without an error field, only the message says which file is corrupt.
  if (kind === 'broken-data') return { kind, facts: { why: message, ...facts } };
  if (kind === 'clock-ahead' && typeof fields['rtt'] === 'string')
    return { kind, facts: { ...facts, tripSeconds: (parseDurationMs(fields['rtt']) ?? 0) / 1e3 } };
  return { kind, facts: kind === 'ended' ? { ...facts, why: lastWordsOf(message, facts.why) } : facts };
}

/** The error alone, unless only the message says what it is about. */
function lastWordsOf(message: string, error = message): string {
  const isVague = error !== message && lastWordsIn(error) === null && lastWordsIn(message) !== null;
  return isVague ? `${message}: ${error}` : error;
}

const fieldNames: Readonly<Record<Exclude<keyof Facts, 'bytes' | 'tripSeconds' | keyof Sizes>, readonly string[]>> = {
  self: ['local-member-id'],
  peer: [
    ...['remote-peer-id', 'peer-id', 'to', 'remote-peer-id-from', 'alarm-raised-by', 'follower-peer-id', 'peer-ids'],
    ...['removed-remote-peer-id', 'added-peer-id', 'remote-member-id'],
  ],
  term: [],
  seconds: ['took', 'exceeded-duration', 'clock-drift', 'election-timeout'],
  why: ['error', 'panic', 'signal', 'alarm', 'etcd-version'],
  name: ['name', 'remote-addr'],
};
const factNames = Object.keys(fieldNames) as readonly (keyof typeof fieldNames)[];

function factsOf(groups: Groups, fields: Fields): Facts {
  const facts: { -readonly [Name in keyof Facts]: string | number } = {};
  for (const name of factNames) {
    const text = groups?.[name] ?? fieldOf(fields, name);
    if (text === undefined) continue;
    if (name === 'seconds') facts.seconds = (parseDurationMs(text) ?? 0) / 1e3;
    else facts[name] = name === 'term' ? Number(text) : text;
  }
  return facts as Facts;
}

function fieldOf(fields: Fields, fact: keyof typeof fieldNames): string | undefined {
  if (fields === noFields) return undefined;
  for (const name of fieldNames[fact]) if (typeof fields[name] === 'string') return fields[name];
  if (fact !== 'name') return undefined;
  return /^\{Name:(\S*) /.exec(String(fields['local-member-attributes']))?.[1];
}

/** Up to the second slash, as in `/registry/pods`. */
const keyStart = /key:\\?"((?:\/[^/"\\]*){1,2}|[^/"\\]*)/;
const answerBytes = /\bsize:(\d+)/;

/** Most lines of a long log are these, so it makes one object. */
function requestFacts(message: string, groups: Groups, fields: Fields): Facts {
  const { prefix, request, response } = fields;
  const asked = typeof request === 'string' ? request : message;
  const answered = typeof response === 'string' ? response : message;
  const isRead = (typeof prefix === 'string' ? prefix : message).startsWith('read-only');
  const took = groups?.['seconds'] ?? fieldOf(fields, 'seconds') ?? '';
  return {
    seconds: (parseDurationMs(took) ?? 0) / 1e3,
    why: isRead ? 'read' : 'write',
    name: keyStart.exec(asked)?.[1] ?? '',
    bytes: Number(answerBytes.exec(answered)?.[1] ?? 0),
  };
}
