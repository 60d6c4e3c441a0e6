/**
 * What stands before a program's own line when people save its log: journald's and syslog's heads, the files of container
 * runtimes, the prefixes of kubectl and compose. Wrappings lie inside each other in any order, and change within a file.
 */
import { readStamp, readYearlessStamp, type Stamp, stampPattern } from './timestamps.ts';

/** A line without its wrappings. */
export interface Unwrapped {
  readonly text: string;
  /** The line was too long, and `text` is only its beginning. */
  readonly isCut?: true;
  /** When the wrapping says that it was written; null if none says so. */
  readonly stamp: Stamp | null;
  /** The pod, container or host that the wrapping names; '' if none does. */
  readonly origin: string;
  /** The program that wrote it, such as `etcd` or `kernel`; '' if no wrapping says so. */
  readonly program: string;
  /** The id of its container, in a file that has the logs of several. */
  readonly container?: string | undefined;
}

interface Layers {
  text: string;
  stamp: Stamp | null;
  origin: string;
  program: string;
  container: string | undefined;
  isCut?: true;
}

/** People do not save more of them around each other than this. */
const layersMax = 6;

/** Host and program. People blank the host before they paste. */
const head = String.raw` *(?:(?=[^\s:[\]]+\[\d+\]: )|(\S+) +)([^\s:[\]]+?)(?:\[\d+\])?: `;
/** The sign for the month is unreadable in an old code page. */
const syslog = new RegExp(
  String.raw`^([^\s\d]\S{1,5}|\d{1,2}(?:[月월]|\ufffd+)) +(\d{1,2}) (\d\d:\d\d:\d\d)(?:\.\d+)? ${head}`,
);
/** The rest of such a line, when its time was left out, and perhaps its host. */
const programHead = /^(?:([\w.-]+) )?([\w.-]+)\[\d+\]: /;
const datedSyslog = new RegExp(String.raw`^(${stampPattern}) ${head}`);
const containerFile = new RegExp(String.raw`^(${stampPattern}) (?:stdout|stderr) ([FP]) `);
/** Docker's and kubectl's `--timestamps`. etcd's own time has a space in the middle. */
const timestamps = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+(?:Z|[+-]\d\d:\d\d)) /;
/** Fluentd's files, and exports of Loki and CloudWatch: a time, perhaps a tag, and a JSON record, with tabs between. */
const tabbedRecord = new RegExp(String.raw`^(${stampPattern})\t(?:[\w.-]+\t)?(?=\{")`);
const kubectlPrefix = /^\[pod\/([^/\]]+)\/([^\]]+)\] /;
/** Of compose and goreman, and of web pages that show a time there. */
const barPrefix = /^([^|{}]{1,60}?) *\| (?=\{"|\d{4}-\d\d-\d\d |raft\d{4}\/)/;
/** `POD CONTAINER LINE`, only before something that can be etcd's. */
const sternPrefix = /^([\w.-]+) ([\w.-]+) (?=\{"|\d{4}-\d\d-\d\d |raft\d{4}\/)/;
const minikubeHead = /^(?:\* )?==> ([\w-]+(?: \w+)?)(?: \["?(\w+)"?\])? <==$/;
const kernelClock = /^\[ *\d+\.\d+\] /;
/** Of terminals. */
const colours = /\u001b\[[\d;]*m/g;

/** Takes the wrappings off the lines of one file, in order. */
export class Unwrapper {
  readonly #newestMs: number;
  /** What `==> etcd [c7d468df] <==` has said; '' before. */
  #section = '';
  #container: string | undefined;
  /** By origin: the beginning of a line that its container runtime has cut. */
  readonly #begun = new Map<string, string>();

  /** `newestMs`: when the file was saved. */
  constructor(newestMs: number) {
    this.#newestMs = newestMs;
  }

  /** Whether a line that was taken changes how the next ones are read. */
  get isOpen(): boolean {
    return this.#section !== '' || [...this.#begun.values()].some((text) => text !== '');
  }

  /** Null for a line that goes on in the next one, or that only the wrapping has. */
  unwrap(line: string): Unwrapped | null {
    const layers: Layers = { text: line, stamp: null, origin: '', program: this.#section, container: this.#container };
    if (line.includes('\u001b')) layers.text = line.replace(colours, '');
    if (layers.text.endsWith('\r')) layers.text = layers.text.slice(0, -1);
    for (let taken = 0; taken < layersMax; taken++) {
      if (!layers.text.startsWith('{')) truncate(layers); // a JSON record is parsed whole
      const isWhole = this.#take(layers);
      if (isWhole === null) break;
      if (!isWhole) return null;
    }
    truncate(layers);
    if (this.#container !== undefined) layers.origin ||= this.#section;
    return layers;
  }

  /** Takes the outermost wrapping off. Null: there is none. False: the line is not whole. */
  #take(layers: Layers): boolean | null {
    const { text } = layers;
    const first = text.charCodeAt(0);
    if (first === 0x7b) return this.#takeJson(layers); // {
    if (first === 0x5b) return takeBracket(layers); // [
    if (first === 0x3d || first === 0x2a) return this.#takeSection(layers); // = and *
    if (first >= 0x30 && first <= 0x39) {
      return (
        takeTabbed(layers) ??
        this.#takeDated(layers) ??
        this.#takeSyslog(layers) ??
        (text[2] === ':' ? takeNames(layers) : null)
      );
    }
    if (text.startsWith('time="')) return takeLogrus(layers);
    return this.#takeSyslog(layers) ?? takeProgram(layers) ?? takeNames(layers);
  }

  #takeDated(layers: Layers): boolean | null {
    const { text } = layers;
    if (text.charCodeAt(10) !== 0x54) return null; // etcd's own time has no T
    const file = containerFile.exec(text);
    if (file !== null) {
      strip(layers, file[0], readStamp(file[1]!));
      return this.#join(layers, file[2] === 'F');
    }
    const dated = datedSyslog.exec(text);
    if (dated !== null && !dated[2]!.endsWith('|')) {
      strip(layers, dated[0], readStamp(dated[1]!), dated[2], dated[3]);
      return true;
    }
    const stamped = timestamps.exec(text);
    if (stamped === null) return null;
    strip(layers, stamped[0], readStamp(stamped[1]!));
    return true;
  }

  #takeSyslog(layers: Layers): boolean | null {
    const found = syslog.exec(layers.text);
    if (found === null) return null;
    const stamp = readYearlessStamp(found[1]!, found[2]!, found[3]!, this.#newestMs);
    strip(layers, found[0], stamp, found[4], found[5]);
    return true;
  }

  #takeSection(layers: Layers): boolean | null {
    const { text } = layers;
    const [, section, container] = minikubeHead.exec(text) ?? [];
    if (section !== undefined) {
      [this.#section, this.#container] = [section, container];
      return false;
    }
    if (!text.startsWith('* ') || this.#section === '') return null;
    layers.text = text.slice(2);
    return true;
  }

  /** Lines of Docker's files and of `journalctl -o json`. */
  #takeJson(layers: Layers): boolean | null {
    const { text } = layers;
    if (text.startsWith('{"level":')) return null; // etcd's own
    const isDocker = text.startsWith('{"log":"');
    const fields = objectIn(text);
    if (fields === null) return null;
    if (!isDocker && fields['MESSAGE'] === undefined) return takeCarried(layers, fields);
    if (isDocker) {
      const { log, time } = fields;
      layers.text = String(log);
      if (typeof time === 'string') layers.stamp = stampIn(time) ?? layers.stamp;
      const isWhole = layers.text.endsWith('\n');
      if (isWhole) layers.text = layers.text.slice(0, -1);
      return this.#join(layers, isWhole);
    }
    const {
      MESSAGE: message,
      __REALTIME_TIMESTAMP: micros,
      _HOSTNAME: host,
      SYSLOG_IDENTIFIER: name,
      _COMM: file,
    } = fields;
    layers.text = journalText(message);
    if (Number(micros) > 0) layers.stamp = { atMs: Number(micros) / 1e3, zoneMinutes: 0 };
    layers.origin = textOr(host, layers.origin);
    layers.program = textOr(name ?? file, layers.program);
    return true;
  }

  /** Container runtimes cut long lines. Puts the pieces of one together. */
  #join(layers: Layers, isWhole: boolean): boolean {
    const begun = this.#begun.get(layers.origin) ?? '';
    const text = begun + layers.text;
    if (!isWhole && text.length < lineCharsMax) {
      this.#begun.set(layers.origin, text);
      return false;
    }
    if (begun !== '') this.#begun.delete(layers.origin);
    layers.text = text;
    return true;
  }
}

/**
 * etcd logs whole requests, of up to 1.5 MB. The limit also protects regular expressions: once a process has compiled many, V8
 * stops optimizing them, and a loop over about 4 million characters then overflows its stack.
 */
export const lineCharsMax = 2_097_152;

function truncate(layers: Layers): void {
  if (layers.text.length > lineCharsMax) [layers.text, layers.isCut] = [layers.text.slice(0, lineCharsMax), true];
}

function strip(layers: Layers, wrapping: string, stamp: Stamp | null, origin?: string, program?: string): void {
  layers.text = layers.text.slice(wrapping.length);
  layers.stamp = stamp ?? layers.stamp;
  if (origin !== undefined) layers.origin = origin;
  if (program !== undefined) layers.program = program;
}

/** Where collectors of logs keep the line, as text or as an object. */
const carriers = ['log', 'message', 'line', 'textPayload', 'jsonPayload', 'body', '_raw', '@message', 'msg'];
const carriedTimes = ['@timestamp', 'timestamp', 'time'];

/** A line of Fluentd, Elasticsearch, Loki or a cloud. */
function takeCarried(layers: Layers, fields: Readonly<Record<string, unknown>>): boolean | null {
  if (typeof fields['caller'] === 'string') return null; // etcd's own
  const line = carriers.map((name) => fields[name]).find((value) => value !== undefined && value !== null);
  if (line === undefined) return null;
  layers.text = typeof line === 'string' ? line.trimEnd() : JSON.stringify(line);
  const time = carriedTimes.map((name) => fields[name]).find((value) => typeof value === 'string');
  layers.stamp = (typeof time === 'string' ? stampIn(time) : null) ?? layers.stamp;
  const { kubernetes, hostname } = fields;
  const pod = typeof kubernetes === 'object' ? (kubernetes as Record<string, unknown> | null)?.['pod_name'] : null;
  layers.origin = textOr(pod ?? hostname, layers.origin);
  return true;
}

/** A collector has already joined the pieces of a long line, so a record without Docker's final line feed is complete too. */
function takeTabbed(layers: Layers): boolean | null {
  const found = tabbedRecord.exec(layers.text);
  if (found === null) return null;
  strip(layers, found[0], readStamp(found[1]!));
  if (!layers.text.startsWith('{"level":')) takeCarried(layers, objectIn(layers.text) ?? {});
  return true;
}

function takeBracket(layers: Layers): boolean | null {
  const pod = kubectlPrefix.exec(layers.text);
  if (pod !== null) {
    strip(layers, pod[0], null, pod[1], pod[2]);
    return true;
  }
  const clock = kernelClock.exec(layers.text);
  if (clock === null) return null;
  strip(layers, clock[0], null, undefined, 'kernel');
  return true;
}

function takeProgram(layers: Layers): boolean | null {
  const found = programHead.exec(layers.text);
  if (found === null) return null;
  strip(layers, found[0], null, found[1], found[2]);
  return true;
}

function takeNames(layers: Layers): boolean | null {
  const compose = barPrefix.exec(layers.text);
  if (compose !== null) {
    const name = /^(?:\d\d:\d\d:\d\d +)?([\w.-]+)$/.exec(compose[1]!)?.[1]; // anything else is a time
    strip(layers, compose[0], null, name);
    return true;
  }
  const stern = sternPrefix.exec(layers.text);
  if (stern === null) return null;
  strip(layers, stern[0], null, stern[1], stern[2]);
  return true;
}

/** k0s writes etcd's lines as the message of its own. */
function takeLogrus(layers: Layers): boolean | null {
  const found = /^time="([^"]+)" level=\w+ msg=("(?:[^"\\]|\\.)*")(?: component=(\w+))?/.exec(layers.text);
  if (found === null) return null;
  const [, time, message, component = ''] = found;
  layers.stamp = stampIn(time!) ?? layers.stamp;
  layers.text = unquoted(message!);
  layers.program = component;
  return true;
}

const wholeStamp = new RegExp(`^${stampPattern}$`);

/** Null if the text is more or less than a time. */
export function stampIn(text: string): Stamp | null {
  return wholeStamp.test(text) ? readStamp(text) : null;
}

/** Null is what journalctl writes for a long message without `--all`, and a list of bytes for one that is not text. */
function journalText(message: unknown): string {
  if (Array.isArray(message)) return Buffer.from(message as number[]).toString();
  return typeof message === 'string' ? message : '';
}

function textOr(value: unknown, otherwise: string): string {
  return typeof value === 'string' ? value : otherwise;
}

function unquoted(quoted: string): string {
  try {
    return JSON.parse(quoted) as string;
  } catch {
    return quoted.slice(1, -1); // an escape that only Go has
  }
}

/** Null if the line is no JSON object. */
export function objectIn(line: string): Readonly<Record<string, unknown>> | null {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && !Array.isArray(value)
      ? (value as Readonly<Record<string, unknown>> | null)
      : null;
  } catch {
    return null;
  }
}
