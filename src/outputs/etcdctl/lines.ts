/** Removes what surrounds pasted output, and defines how its lines are read. */
import { Unwrapper } from '../../logs/wrappings.ts';
import type { EtcdctlRecord, FailureRecord } from './records.ts';

/** What the last prompt, or else the file name, says about the output that follows. */
export interface Invocation {
  readonly command: FailureRecord['command'];
  /** Null unless exactly one endpoint was named. */
  readonly endpoint: string | null;
}

/** Records, and the number of lines that they came from. */
export interface Block {
  readonly records: readonly EtcdctlRecord[];
  readonly lineCount: number;
}

/** Reads the block that starts at `lines[at]`. Null if that line is not in the reader's format. */
export type Reader = (lines: readonly string[], at: number, invocation: Invocation) => Block | null;

const lineCharsMax = 65_536;
const ansiEscape = /\u001b\[[\d;?]{0,20}[A-Za-z]/g;
const markdownQuote = /^(?:> ?){1,4}/;
const composePrefix = /^[\w.-]{1,60}[-_]\d{1,3} {1,40}\| (?=[|+{[]|\S+,|\S+ is |Error|Failed|memberID)/;
const ansibleLabel = /^(?:std(?:out|err)|STD(?:OUT|ERR)): /;
/** An element of Ansible's `stdout_lines`, as JSON or YAML. */
const ansibleElement = /^(?:"((?:[^"\\]|\\.)*)",?|- '(.*)')$/;

/** One trimmed line per input line, without colours, Markdown and log prefixes. */
export function bareLines(lines: readonly string[]): string[] {
  const unwrapper = new Unwrapper(0);
  return lines.map((line) => {
    const text = line.slice(0, lineCharsMax).replace(ansiEscape, '').replaceAll('\u00a0', ' ').trim();
    const unquoted = text.replace(markdownQuote, '').replace(/^`{1,3}(?:\w{1,12}$)?|`{1,3}$/g, '');
    const unwrapped = unquoted.startsWith('{') && !unquoted.startsWith('{"log":') ? null : unwrapper.unwrap(unquoted);
    return (unwrapped?.text ?? unquoted).replace(composePrefix, '').replace(ansibleLabel, '').trim();
  });
}

/** The line inside the quotes that Ansible puts around it. */
export function withoutAnsibleQuotes(line: string): string {
  const found = ansibleElement.exec(line);
  return found === null ? line : (found[1]?.replace(/\\(["\\])/g, '$1') ?? found[2]!).trim();
}
