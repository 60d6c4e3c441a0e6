/**
 * Parses the syntax of systemd units, drop-ins and quadlets (systemd.syntax(7)) into sections, keys and values. It also
 * reports lines that systemd would ignore.
 */
import { formatList } from '../../base/figures.ts';
import { type Placed, type Variable, variableOf } from '../launch.ts';
import { passedVariable } from './docker-options.ts';
import { withoutValues, wordsIn } from './words.ts';

export interface UnitLine extends Placed {
  readonly section: string;
  readonly key: string;
}

export interface UnitLines {
  /** If a value continues on the next line, its `text` contains a line break. */
  readonly lines: readonly UnitLine[];
  /** Lines that were meant as part of a command but that systemd ignores, each with the reason. */
  readonly dropped: readonly Placed[];
}

export function unitLines(text: string, file: string): UnitLines {
  const typed = text.split(/\r?\n/);
  const lines: UnitLine[] = [];
  const lost: { readonly line: number; readonly texts: string[] }[] = [];
  let section = '';
  let isLost = false;
  for (let at = 0; at < typed.length; at++) {
    const line = at + 1;
    if (/^\s*([#;]|$)/.test(typed[at]!)) continue;
    const parts = [typed[at]!];
    while (endsInBackslash(parts.at(-1)!) && at + 1 < typed.length) {
      const next = typed[++at]!;
      parts.push(parts.pop()!.slice(0, -1));
      // A comment between two lines of a value does not end it.
      parts.push(/^\s*[#;]/.test(next) ? '\\' : next);
    }
    const whole = parts.join('\n');
    const [, opened] = /^\s*\[(.*)\]\s*$/.exec(whole) ?? [];
    const [, key, value] = /^\s*(\w[\w-]*)\s*=([^]*)$/.exec(whole) ?? [];
    // One broken line continuation loses all lines up to the next key.
    const isAfterLost = isLost;
    isLost = false;
    if (opened !== undefined) section = opened;
    else if (key !== undefined) lines.push({ section, key, text: value!.trimEnd(), file, line });
    else if (['Service', 'Container'].includes(section) && !isFilledIn(whole)) {
      if (!isAfterLost) lost.push({ line, texts: [] });
      const text = whole.replace(/\\*$/, '').trim();
      lost.at(-1)!.texts.push(text.replace(/\s*\n\s*/g, ' '));
      isLost = true;
    }
  }
  const dropped = lost.map(({ line, texts }) => {
    return { text: `${withoutValues(texts.join(' '))}: ${whyDropped(typed[line - 2])}`, file, line };
  });
  const misplaced = lines
    .filter(
      (each) =>
        /^(Unit|Install)$/.test(each.section) && /^(ExecStart|Environment(File)?|User|LimitNOFILE)$/.test(each.key),
    )
    .map((each) => ({
      text: `systemd ignores ${each.key}= in [${each.section}]: it belongs in [Service]`,
      file,
      line: each.line,
    }));
  return { lines, dropped: [...misplaced, ...dropped] };
}

/** Whether a template inserts its own lines here. */
function isFilledIn(line: string): boolean {
  return /^\s*(\$\{[^}]*\}|\{\{.*\}\})\s*$/.test(line);
}

/** Two backslashes are an escaped backslash, and do not continue the line. */
function endsInBackslash(line: string): boolean {
  return /\\*$/.exec(line)![0].length % 2 === 1;
}

function whyDropped(before = ''): string {
  if (/\\\s+$/.test(before)) return 'the command ends at the previous line, which has a space after its backslash';
  if (before.endsWith('\\\\'))
    return 'the previous line ends in two backslashes, but a line continuation needs exactly one';
  return 'systemd ignores this line, because the previous line does not end in a backslash';
}

/**
 * Finds values such as `Environment=--name a`, or `Environment=ETCD_OPTS=--name a` without quotes. Only words of the
 * form NAME=value set anything.
 */
export function lostAssignments(values: readonly Placed[]): readonly Placed[] {
  return values.flatMap((value) => {
    const words = wordsIn(value).map(({ text }) => text);
    const lost = words.find((word) => /^(-|ETCD_\w*$)/.test(word));
    if (lost === undefined) return [];
    const [, flag, rest] = /^--?([a-z][\w-]*)[ =](.*)$/.exec(value.text.trim()) ?? [];
    const instead = flag === undefined ? 'put quotes around NAME=value' : `use ${variableOf(flag)}=${rest}`;
    return [{ ...value, text: `${lost} in Environment= has no effect: ${instead}` }];
  });
}

/** The closing quote that is missing at the end of the text, or '' if none is. */
export function openQuote(text: string): string {
  return /^["']/.exec(text.replace(/\\[^]|"(?:[^"\\]|\\[^])*"|'[^']*'|[^"'\\]/g, ''))?.[0] ?? '';
}

/** The start of a value of `Environment=`, up to the word whose quote is not closed. systemd ignores the rest. */
function beforeOpenQuote(text: string): string {
  if (openQuote(text) === '') return text;
  return /^(?:(?:\\[^]|"(?:[^"\\]|\\[^])*"|'[^']*'|[^"'\\\s])*\s)*/.exec(text)![0];
}

/** Finds the variables of etcd that systemd ignores because of a missing quote. Their values may be secrets. */
export function unclosedAssignments(lines: readonly UnitLine[]): readonly Placed[] {
  return valuesOf(lines, 'Service', 'Environment').flatMap((value) => {
    const names = value.text.slice(beforeOpenQuote(value.text).length).match(/\bETCD_\w+(?==)/g);
    if (names === null) return [];
    return [{ ...value, text: `Environment= does not set ${formatList(names)}, because a closing quote is missing` }];
  });
}

/** An empty value resets all earlier values of the key. */
export function valuesOf(lines: readonly UnitLine[], section: string, key: string): readonly Placed[] {
  const values = lines.filter((line) => line.section === section && line.key === key);
  return values.slice(values.findLastIndex(({ text }) => text.trim() === '') + 1);
}

/** What `Environment=` sets. */
export function variablesOf(lines: readonly UnitLine[]): readonly Variable[] {
  return valuesOf(lines, 'Service', 'Environment')
    .flatMap((value) => systemdWords({ ...value, text: beforeOpenQuote(value.text) }, ' '))
    .filter(({ text }) => text.includes('='))
    .map((word) => passedVariable(word));
}

/** Splits a value into words as systemd does. `lineEnd` replaces line breaks inside quotes. */
export function systemdWords(value: Placed, lineEnd: string): Placed[] {
  const words = wordsIn(value, { n: '\n', t: '\t', s: ' ' });
  return words.map((word) => ({ ...word, text: word.text.replaceAll('\n', lineEnd) }));
}
