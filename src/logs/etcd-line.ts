/** etcd's own forms of a log line, from 3.3 to 3.7: text, JSON, and text with fields. */
import { readStamp, type Stamp, stampPattern } from './timestamps.ts';
import { objectIn, stampIn, type Unwrapped } from './wrappings.ts';

export interface EtcdLine {
  /** Null if neither etcd nor a wrapping says when. */
  readonly stamp: Stamp | null;
  /** Raft's lines of 3.4 have whole seconds. `stamp` is more precise only if a wrapping is. */
  readonly hasWholeSeconds?: true;
  /** Healthy members write errors and warnings too, so it proves nothing. */
  readonly level: Level;
  readonly message: string;
  /** What JSON lines say beside the message. */
  readonly fields: Fields;
}

export type Level = 'debug' | 'info' | 'warn' | 'error' | 'fatal' | '';
export type Fields = Readonly<Record<string, unknown>>;

/** Of all lines in text. */
export const noFields: Fields = {};
const levels: Readonly<Record<string, Level>> = {
  ...{ D: 'debug', T: 'debug', I: 'info', N: 'info', W: 'warn', E: 'error', C: 'fatal' },
  ...{ DEBUG: 'debug', INFO: 'info', WARN: 'warn', WARNING: 'warn', ERROR: 'error', FATAL: 'fatal', PANIC: 'fatal' },
};

const plain = new RegExp(String.raw`^(${stampPattern}) (?:\[[\w.-]+:\d+\] )?([CEWNIDT]) \\?\| ([\w./-]+): (.*)$`, 's');
const raft = new RegExp(String.raw`^raft(${stampPattern}) (?:[\w.-]+:\d+: )?([A-Z]+): (.*)$`, 's');
const grpc = new RegExp(String.raw`^([A-Z]+): (${stampPattern}) (.*)$`, 's');
/** `--log-format=console` of 3.6: time, level, perhaps a logger, caller, message and fields, with tabs between. */
const tabbed = new RegExp(
  String.raw`^(${stampPattern})\t([a-z]+)\t(?:[\w.-]+\t)?[\w./@+-]+:\d+\t([^\t]*)(?:\t(\{.*))?$`,
  's',
);
/** LMDB writes its error without an end of line, and the last words of `bench node` follow. */
const behindError = /^Write error: [^{]*(\{"level":"fatal",.*)$/s;
/** 2.x before 2.2, and 3.x where the time was cut off. */
const packages =
  '(?:etcdserver|etcdmain|etcdhttp|embed|rafthttp|raft|wal|snap|snapshot|mvcc|backend|auth|sender|pkg|http)(?:/[\\w/]+)?';
const bare = new RegExp(
  String.raw`^(?:(${stampPattern}) )?(?:([CEWNID]) \| )?(?:${packages}|(?<=^\S+ \S+ )etcd): (.*)$`,
  's',
);
/** A line whose beginning is missing, down to somewhere in its caller. */
const headless = /^[^\s{][^{]{0,120}?:\d+","msg":"/;
/** Where etcd's own line begins behind something that no wrapping above knows, and what such a logger puts at the end. */
const ownHead = new RegExp(
  String.raw`(?:\{"level":"|raft\d{4}/\d\d/\d\d |\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} [CEWNID] \| )`,
);
const loggerTail = / +component=\w+$/;
/** Of lines that Go's own packages write. */
const ownTime = new RegExp(`^${stampPattern} `);
/** A program that is called so writes etcd's text without a head: under systemd the journal has the level. */
const etcdNames = /^(?:[\w.-]+[.-])?etcd(-member|-server|-wrapper|2|\d*)$/;

/**
 * Null for a line of another program. `logger` etcd-client is a client, also in JSON. Fields are left out of messages for which
 * `isTelling` returns false: most of a long log are such lines, and parsing them takes most of the time.
 */
export function readEtcdLine(
  { text, stamp, program, origin, container }: Unwrapped,
  isTelling: IsTelling,
): EtcdLine | null {
  if (container !== undefined && !program.includes('etcd')) return null;
  if (text.startsWith('{')) return quietLine(text, stamp, isTelling) ?? jsonLine(text, stamp);
  const [, time, level, , message] = plain.exec(text) ?? [];
  if (time !== undefined) return lineOf(readStamp(time), level!, message!);
  const vote = raft.exec(text);
  if (vote !== null)
    return { ...lineOf(preciser(readStamp(vote[1]!), stamp), vote[2]!, vote[3]!), hasWholeSeconds: true };
  const columns = tabbed.exec(text);
  if (columns !== null) {
    const fields = columns[4] === undefined ? noFields : (objectIn(columns[4]) ?? noFields);
    return { ...lineOf(readStamp(columns[1]!), columns[2]!.toUpperCase(), columns[3]!), fields };
  }
  // Every Go program writes the lines of net/http and gRPC, and a client logs each connection.
  const mayBeEtcd = program === '' || etcdNames.test(program);
  const call = grpc.exec(text);
  if (call !== null && mayBeEtcd && call[1] !== 'INFO')
    return lineOf(preciser(readStamp(call[2]!), stamp), call[1]!, call[3]!);
  const behind = behindError.exec(text);
  if (behind !== null) return jsonLine(behind[1]!, stamp);
  const words = bare.exec(text);
  const isOwn = mayBeEtcd || (words?.[1] !== undefined && !text.includes(' http: '));
  if (words !== null && isOwn && !(words[2] === undefined && isOfClient(program)))
    return lineOf(words[1] === undefined ? stamp : readStamp(words[1]), words[2] ?? '', words[3]!);
  if (headless.test(text)) return jsonLine(text, stamp);
  const at = text.search(ownHead);
  if (at > 0) return readEtcdLine({ text: text.slice(at).replace(loggerTail, ''), stamp, program, origin }, isTelling);
  return etcdNames.test(program) ? { stamp, level: '', message: text.replace(ownTime, ''), fields: noFields } : null;
}

function isOfClient(program: string): boolean {
  return program.startsWith('kube');
}

function lineOf(stamp: Stamp | null, level: string, message: string): EtcdLine {
  return { stamp, level: levels[level] ?? '', message, fields: noFields };
}

/** Raft's lines have whole seconds. A wrapping that says the same second knows it better. */
function preciser(own: Stamp, wrapping: Stamp | null): Stamp {
  if (wrapping === null) return own;
  const minutes = Math.round((own.atMs - wrapping.atMs) / 900_000) * 15; // between two zones
  const wrapped = wrapping.atMs + minutes * 60_000;
  return own.zoneMinutes === null && wrapped >= own.atMs && wrapped < own.atMs + 1_000
    ? { ...own, atMs: wrapped }
    : own;
}

type IsTelling = (message: string, level: string) => boolean;

/** As etcd writes them: level, time and perhaps a logger, then caller and message. */
const start = new RegExp(
  String.raw`^\{"level":"(info|warn|debug)","ts":"(${stampPattern})","caller":"[^"]+","msg":"([^"\\]*)"`,
);

function quietLine(text: string, stamp: Stamp | null, isTelling: IsTelling): EtcdLine | null {
  const found = start.exec(text);
  if (found === null || isTelling(found[3]!, found[1]!)) return null;
  return { stamp: stampIn(found[2]!) ?? stamp, level: '', message: '', fields: noFields };
}

function jsonLine(text: string, stamp: Stamp | null): EtcdLine | null {
  const fields = objectIn(text) ?? cutObject(text);
  // Collectors of logs rename fields.
  const { caller, logger, level = fields['severity'], msg = fields['message'] } = fields;
  const ts = fields['ts'] ?? fields['timestamp'] ?? fields['@timestamp'] ?? fields['time'];
  const isHeadless = !text.startsWith('{');
  // Kubernetes components write JSON with a caller too, but with `v` or `err` instead of a level.
  const isClient =
    logger === 'etcd-client' ||
    String(caller).includes('/retry_interceptor.go') ||
    (level === undefined && ('v' in fields || 'err' in fields));
  if (typeof msg !== 'string' || (typeof caller !== 'string' && !isHeadless) || isClient) return null;
  const own = typeof ts === 'number' ? { atMs: ts * 1e3, zoneMinutes: 0 } : typeof ts === 'string' ? stampIn(ts) : null;
  return { stamp: own ?? stamp, level: levels[String(level).toUpperCase()] ?? '', message: msg, fields };
}

/** The fields of a line whose end is missing, as terminals and web pages cut it. */
function cutObject(text: string): Fields {
  const fields: Record<string, unknown> = {};
  for (const [, name, words, number] of text.matchAll(/"([\w-]+)":(?:"((?:[^"\\]|\\.)*)(?:"|$)|([\d.]+))/g))
    fields[name!] = words === undefined ? Number(number) : words.replace(/\\(["\\])/g, '$1');
  return fields;
}
