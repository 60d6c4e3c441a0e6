/** Finds the trouble by the words that programs write of it. */
import { type TroubleId, troubles } from './table.gen.ts';
import type { Trouble } from './trouble.ts';
import { type FoundWords, WordIndex } from './word-index.ts';

const ids = Object.keys(troubles) as TroubleId[];

function indexOf(wordsOf: (trouble: Omit<Trouble, 'examples'>) => readonly string[] | undefined): WordIndex<TroubleId> {
  return new WordIndex(ids.flatMap((id) => (wordsOf(troubles[id]) ?? []).map((words) => [id, words] as const)));
}

const lastWords = indexOf(({ log = {} }) => [...(log['last-words'] ?? []), ...(log.outside ?? [])]);
const outside = indexOf(({ log }) => log?.outside);
const errors = indexOf(({ error }) => error);
const rootErrors = indexOf(({ log }) => log?.errors);
const all = indexOf(({ log = {}, error = [] }) => [
  ...(log['last-words'] ?? []),
  ...(log.outside ?? []),
  ...error,
  ...(log.errors ?? []),
]);

/** Go wraps errors with colons, and text logs put them in parentheses. */
const errorStart = /: | \(/g;
const wrappersMax = 12;

/** The problem that the innermost known error in this text proves. Null if it has none. */
export function rootErrorIn(text: string): FoundWords<TroubleId> | null {
  const outermost = rootErrors.find(text);
  if (outermost === null) return null;
  for (const { index } of [...text.matchAll(errorStart)].slice(-wrappersMax).reverse()) {
    const inner = rootErrors.find(text.slice(index));
    // The whole text also has the name or path that the error is about.
    if (inner !== null) return inner.id === outermost.id ? outermost : inner;
  }
  return outermost;
}

/** Why an etcd that has ended could not go on. Null for words that are not known. */
export function lastWordsIn(text: string): FoundWords<TroubleId> | null {
  const found = lastWords.find(text);
  // Its words say only what etcd was doing. The error behind them may say why that failed.
  return found?.id === 'disk-write' ? (lastWords.find(text.slice(text.lastIndexOf(': ') + 1)) ?? found) : found;
}

/** What a line of another program says of an etcd. Null if it says nothing. */
export function outsideIn(text: string): FoundWords<TroubleId> | null {
  return outside.find(text);
}

/** Whether only an etcd that ends says so. */
export function isLastWord(message: string): boolean {
  const found = lastWordsIn(message);
  return found !== null && troubles[found.id].log?.['only-at-end'] === true;
}

/** What an error means that a client prints, or a member writes of another one. Null if it is not known. */
export function errorIn(text: string): FoundWords<TroubleId> | null {
  return errors.find(text);
}

/** Whether this error of etcd says that the user may not do it. */
export function isDenial(error: string | null | undefined): boolean {
  return errorIn(error ?? '')?.id === 'permission-denied';
}

/** What a text means that somebody has, whatever printed it. Null if it is not known. */
export function troubleIn(text: string): FoundWords<TroubleId> | null {
  return all.find(text);
}

const longWord = /[a-z]{4,}/g;

/** Those of which more than half of the words stand in this text, the nearest first. */
export function nearestTroubles(text: string, most: number): readonly TroubleId[] {
  const typed = new Set(text.toLowerCase().match(longWord));
  const shareOf = (phrase: string): number => {
    const words = phrase.toLowerCase().match(longWord) ?? [];
    return words.length < 2 ? 0 : words.filter((word) => typed.has(word)).length / words.length;
  };
  return ids
    .map((id) => {
      const { log = {}, error = [], told } = troubles[id];
      const phrases = [told, ...error, ...(log['last-words'] ?? []), ...(log.tells ?? []), ...(log.follows ?? [])];
      return { id, share: Math.max(...phrases.map(shareOf)) };
    })
    .filter(({ share }) => share > 0.5)
    .sort((a, b) => b.share - a.share)
    .slice(0, most)
    .map(({ id }) => id);
}
