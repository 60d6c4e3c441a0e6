/** The shell commands in the docs: those in `sh` blocks, and those in inline code that start one of our programs. */
import { type Command, parse } from 'unbash';
import { pages } from './pages.ts';

export interface Snippet {
  readonly page: string;
  readonly text: string;
  /** Inline code often only names a command or a flag, so it may omit required arguments. */
  readonly isInline: boolean;
}

export interface Invocation extends Snippet {
  readonly program: string;
  readonly args: readonly string[];
}

const inlineCommand = /^(\w+=\S+ )*(sudo )?(bench|etcdctl|npm|npx|node) \S/;

export const snippets: readonly Snippet[] = pages.flatMap(({ path, nodes }) =>
  nodes
    .filter(({ type, lang, value = '' }) => (type === 'inlineCode' ? inlineCommand.test(value) : lang === 'sh'))
    .map(({ type, value = '' }) => ({ page: path, text: value, isInline: type === 'inlineCode' })),
);

export const invocations: readonly Invocation[] = snippets.flatMap((snippet) =>
  commandsIn(parse(snippet.text)).flatMap(({ name, args }) => {
    if (name === undefined) return [];
    const words = [name.value, ...args.map((arg) => (arg.type === 'Word' ? arg.value : arg.text))];
    const [program = '', ...rest] = withoutWrappers(words);
    return [{ ...snippet, program, args: rest }];
  }),
);

/** Includes the commands in pipelines, loops and subshells. */
function commandsIn(node: unknown): Command[] {
  if (typeof node !== 'object' || node === null) return [];
  if ('type' in node && node.type === 'Command') return [node as Command];
  return Object.values(node).flatMap(commandsIn);
}

/** `sudo npx --no-install bench check` runs `bench check`. */
function withoutWrappers(words: readonly string[]): readonly string[] {
  if (!['sudo', 'npx', 'setsid', 'exec'].includes(words[0] ?? '')) return words;
  const start = words.findIndex((word, i) => i > 0 && !/^-|^\w+=/.test(word) && words[i - 1] !== '-u');
  return start === -1 ? words : withoutWrappers(words.slice(start));
}
