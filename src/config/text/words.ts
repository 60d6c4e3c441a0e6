/** Splits text into words where no shell does it: systemd and compose know quotes and backslashes, and nothing else. */
import type { Placed, Variable } from '../launch.ts';

const word = /(?:[^\s"'\\]|\\[^]|"(?:[^"\\]|\\[^])*"|'[^']*'|["'\\])+/g;
const quotedPart = /"((?:[^"\\]|\\[^])*)"|'([^']*)'|\\([^])/g;

/** `escapes` says what stands for `\n` and others by their letter; any other character stands for itself. */
export function wordsIn({ text, file, line }: Placed, escapes: Readonly<Record<string, string>> = {}): Placed[] {
  const unescaped = (part: string): string =>
    part.replace(/\\([^])/g, (_, letter: string) => escapes[letter] ?? letter);
  const before = linesBefore(text);
  return [...text.matchAll(word)].map((found) => ({
    text: found[0].replace(quotedPart, (all, double?: string, single?: string) => single ?? unescaped(double ?? all)),
    file,
    line: line === null ? null : line + before(found.index),
  }));
}

/** Tells how many lines are before a position, for many positions of a long text. */
export function linesBefore(text: string): (position: number) => number {
  const ends: number[] = [];
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) ends.push(at);
  return (position) => {
    let [low, high] = [0, ends.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (ends[middle]! < position) low = middle + 1;
      else high = middle;
    }
    return low;
  };
}

/** The name of a program without its folder. */
export function programOf(word: Placed | undefined): string {
  return word?.text.slice(word.text.lastIndexOf('/') + 1) ?? '';
}

export function isShell(program: string): boolean {
  return /^(ba|da|a|z|k)?sh$/.test(program);
}

/** `/opt/bin/start-etcd`, `/usr/local/bin/etcd.sh`. */
export function isScriptFile(path: string): boolean {
  return /^\/.*(\.sh|(start|run|launch)[\w-]*|etcd[\w-]*(start|run|launch|wrapper)[\w-]*)$/.test(path);
}

/** `NAME=value`. */
export function assignmentOf(word: Placed | undefined): Variable | null {
  const [, name, text] = /^([A-Za-z_]\w*)=(.*)$/s.exec(word?.text ?? '') ?? [];
  return name === undefined ? null : { ...word!, name, text: text! };
}

/** The later value counts. */
export function merged(...lists: readonly (readonly Variable[])[]): readonly Variable[] {
  return [...new Map(lists.flat().map((variable) => [variable.name, variable])).values()];
}

/** For flags that are lost: their values may be secrets, and make it long. */
export function withoutValues(text: string): string {
  return text.match(/(?<!\S)--?[a-z][\w-]*/g)?.join(' ') ?? text;
}
