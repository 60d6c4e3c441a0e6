/**
 * Mends what pasting does to the lines of a log: quoted mail has `> ` before them, and terminals break long ones anywhere. Only short
 * texts are pasted, so all of it is here.
 */
import { isClientLine, withBareMessages } from './bare-messages.ts';
import { noFields } from './etcd-line.ts';
import { readMessage } from './messages.ts';
import { withFrame, withoutEtcdctlPanic, withPanicLine } from './stack-traces.ts';
import { stampPattern } from './timestamps.ts';
import { objectIn } from './wrappings.ts';

/** What every line of a log begins with, in one form or another. */
const head = new RegExp(
  String.raw`^(?:\[|\{"|==>|\* |time="|level=|[IWEF]\d{4} |"?\d{2}:\d{2}:\d{2}|${stampPattern}|raft\d{4}/|[^\s\d]\S{1,5} +\d{1,2} \d\d:\d\d:\d\d|[A-Z]{4,7}(?:\[|: )|[\w.-]+\[\d+\]: |[\w.-]+ +\| |panic: |fatal error: |goroutine |\S+ \S+ \{")`,
);
const quoted = /^(?:> ?|`+(?=\S))+|(?<=\S) *`+ *$/g;
/** The lines of a stack, of shells, and of the protobuf library. */
const standsAlone = /^(?:\s|\$ |\S+@\S+|[\w./-]+\(|created by |proto: )/;
/** Of web pages. */
const noBreakSpaces = /[\u00a0\u2007\u202f]/g;
/** Narrower terminals are rare. */
const columnsMin = 60;
/** A page or a terminal has cut off the rest. */
const cutOff = /(?:>|…|\.\.\.)$/;

/** Forms and mail clients may drop the ends of lines, and break the whole anew. Web pages have `… PM` before each line. */
const glued = /(?<=\S\S)(?<!\b[AP]M)(?=\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} [CEWNID] \|)/g;

/** With the ends of lines where etcd had them, if most are gone. */
function unglued(text: string): string {
  const flat = text.replace(/\r?\n/g, ' ');
  const begun = text.split('\n').filter((line) => head.test(line)).length;
  return (flat.match(glued)?.length ?? 0) > begun ? flat.replace(glued, '\n') : text;
}

const jsonToken = /"(?:[^"\\\n]|\\.)*"|[{}]/g;

/** Puts each record of a JSON array on its own line, as log viewers and `jq -s` export them. The array may be cut off. */
function withoutArray(text: string): string {
  if (!/^\s*\[\s*\{\s*"/.test(text)) return text;
  const records: string[] = [];
  let [depth, from] = [0, 0];
  for (const { 0: token, index } of text.matchAll(jsonToken)) {
    if (token === '{' && depth++ === 0) from = index;
    if (token === '}' && --depth === 0) records.push(text.slice(from, index + 1));
  }
  if (depth > 0) records.push(text.slice(from));
  return records.map((record) => record.replace(/\r?\n[ \t]*/g, '').replace(/^\{\s+/, '{')).join('\n');
}

/** One line for each line of the program that wrote the log. */
export function normalizePaste(text: string): string {
  const plain = unglued(withoutArray(text.replace(noBreakSpaces, ' ')));
  const lines = plain.split(/\r\n?|\n/).map((line) => line.replace(quoted, ''));
  const whole: string[] = [];
  let lastPiece = '';
  for (const line of lines) {
    const begun = whole.at(-1);
    if (begun !== undefined && (isSpread(begun, line) || goesOn(begun, lastPiece, line)))
      whole[whole.length - 1] = begun + line;
    else whole.push(line);
    lastPiece = line;
  }
  const full = withPanicLine(whole).map(withoutEtcdctlPanic);
  return withBareMessages((full.some((line) => head.test(line)) ? full.map(withFrame) : full.map(withHead)).join('\n'));
}

/** Somebody who pastes a single message may leave out all before it. */
function withHead(line: string, _: number, lines: readonly string[]): string {
  const told = readMessage({ stamp: null, level: '', message: line.trim(), fields: noFields });
  const isOwn = told?.facts.self !== undefined || (told !== null && lines.some((each) => /etcd/i.test(each)));
  return isOwn && !isClientLine(line) ? `etcd[1]: ${line.trim()}` : line;
}

/** etcd's longest ones, with all flags, have about 3,000. */
const spreadCharsMax = 20_000;

/** Whether `line` is the next one of a JSON object that somebody, or `jq`, has spread over several. */
function isSpread(begun: string, line: string): boolean {
  if (!/^\s*\{\s*(?:"|$)/.test(begun) || begun.length > spreadCharsMax) return false;
  if (/^\{/.test(line) || !/^\s*(?:"[^"]*"|[\]}[{]|(?:-?\d[\d.]*|true|false|null),?$)/.test(line)) return false;
  return !begun.trimEnd().endsWith('}') || objectIn(begun) === null;
}

/** Whether `line` is the rest of `begun`, whose last piece was `lastPiece`. */
function goesOn(begun: string, lastPiece: string, line: string): boolean {
  if (line === '' || lastPiece.length < columnsMin || cutOff.test(begun) || head.test(line)) return false;
  return isOpenObject(begun) || (head.test(begun) && !begun.endsWith('}') && !standsAlone.test(line));
}

function isOpenObject(line: string): boolean {
  return /\{"\w+":/.test(line) && !/\}\s*$/.test(line);
}
