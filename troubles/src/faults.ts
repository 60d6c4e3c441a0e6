/** What is wrong with the files of troubles together, each with its place and what to write there. */
import { readEtcdLine } from '../../src/logs/etcd-line.ts';
import { effects, type Trouble } from '../../src/troubles/trouble.ts';
import { type FoundWords, keyOf, WordIndex } from '../../src/troubles/word-index.ts';
import type { TroubleFile } from './read-troubles.ts';

export function faultsIn(troubles: readonly TroubleFile[]): readonly string[] {
  return [...sharedWords(troubles), ...strayExamples(troubles), ...strayNames(troubles), ...strayEdges(troubles)];
}

function strayEdges(troubles: readonly TroubleFile[]): readonly string[] {
  const ids = troubles.map(({ id }) => id);
  const causes = [...ids, ...effects.map((effect) => `any-${effect}`)];
  return troubles.flatMap(
    ({ trouble: { explains = {}, 'explains-if-coinciding': coinciding = {}, 'caused-by': causedBy = {} }, placeOf }) =>
      [
        ...[...Object.values(explains), ...Object.values(coinciding)].flat().filter((id) => !ids.includes(id)),
        ...Object.values(causedBy)
          .flat()
          .filter((id) => !causes.includes(id)),
      ].map((id) => `${placeOf(id)}: there is no troubles/${id}.yaml: add it, or name another problem`),
  );
}

function wordsOf({ log = {}, error = [] }: Trouble): readonly string[] {
  return [...(log.tells ?? []), ...(log['last-words'] ?? []), ...(log.outside ?? []), ...error];
}

/** A message can tell of one trouble only. */
function sharedWords(troubles: readonly TroubleFile[]): readonly string[] {
  const owners = new Map<string, string>();
  return troubles.flatMap(({ trouble, placeOf }) =>
    [...wordsOf(trouble), ...(trouble.client?.messages ?? [])].flatMap((words) => {
      const [place, known] = [placeOf(words), owners.get(words.toLowerCase())];
      owners.set(words.toLowerCase(), place);
      if (keyOf(words) === '')
        return [`${place}: "${words}" contains no complete word: add adjacent words from the message`];
      return known === undefined
        ? []
        : [`${place}: "${words}" also appears at ${known}: remove it from one of the files`];
    }),
  );
}

function strayExamples(troubles: readonly TroubleFile[]): readonly string[] {
  const index = new WordIndex(
    troubles.flatMap(({ id, trouble }) => wordsOf(trouble).map((words) => [id, words] as const)),
  );
  return troubles.flatMap(({ id, trouble, placeOf }) => {
    if (trouble.examples.length === 0 && wordsOf(trouble).length > 0)
      return [`troubles/${id}.yaml: examples are missing: add a real log line or error message`];
    return trouble.examples.flatMap((example) => {
      const found = foundIn(example, index);
      if (found?.id === id) return [];
      const fix = 'add a longer pattern that matches the example';
      return [
        `${placeOf(example)}: ${found === null ? `no pattern of ${id} matches this example` : `this example matches the problem ${found.id}`}: ${fix}`,
      ];
    });
  });
}

/** An example is a line of a log, or what a client has printed. */
function foundIn(example: string, index: WordIndex<string>): FoundWords<string> | null {
  const line = readEtcdLine({ text: example, stamp: null, program: '', origin: '' }, () => true);
  if (line === null) return index.find(example);
  const { error } = line.fields;
  return (typeof error === 'string' ? index.find(error) : null) ?? index.find(line.message);
}

/** `{name}` that stands for nothing. */
function strayNames(troubles: readonly TroubleFile[]): readonly string[] {
  return troubles.flatMap(({ id, trouble: { told, why, remedy } }) =>
    [told, why, remedy].flatMap((text) =>
      Array.from(
        text.matchAll(/\{(?!what\})[^}]*\}/g),
        ([name]) => `troubles/${id}.yaml: ways.yaml has no ${name}: add it there`,
      ),
    ),
  );
}
