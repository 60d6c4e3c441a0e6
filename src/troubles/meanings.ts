/** What a message of etcd means, by the files in `troubles`. */
import { harmless, type TroubleId, troubles } from './table.gen.ts';

/**
 * `tells`: it tells of this trouble. `follows`: it comes with this trouble, and others tell of it better. `harmless`: etcd goes on.
 * `by-error`: it only says that something failed.
 */
export interface Meaning {
  readonly how: 'tells' | 'follows' | 'harmless' | 'by-error';
  /** Null for the last two. */
  readonly trouble: TroubleId | null;
  /** As the catalogue has it, with `…` for the parts that vary. */
  readonly message: string;
}

/** Their error says what has failed. */
const vague = [
  ...['bootstrap failed', 'discovery failed', 'failed to start', 'failed to start etcd', 'failed to verify flags'],
  ...['prober detected unhealthy status', 'publish error: …'],
];

interface Pattern {
  /** What stands around each `…`. */
  readonly parts: readonly string[];
  readonly meaning: Meaning;
}

/** Those without `…`, by their words. */
const plain = new Map<string, Meaning>();
/** The others by their first word, which is '' if anything may stand there. */
const patterns = new Map<string, Pattern[]>();

function add(texts: readonly string[], kind: Omit<Meaning, 'message'>): void {
  for (const text of texts) {
    const meaning = { ...kind, message: text };
    const word = firstWord(text);
    const key = word.includes('…') ? '' : word;
    if (!text.includes('…')) plain.set(text.toLowerCase(), meaning);
    else patterns.set(key, [...(patterns.get(key) ?? []), { parts: text.split('…'), meaning }]);
  }
}

for (const [id, { log = {} }] of Object.entries(troubles) as [TroubleId, (typeof troubles)[TroubleId]][]) {
  add(log.follows ?? [], { how: 'follows', trouble: id });
  add(log.tells ?? [], { how: 'tells', trouble: id });
}
add(harmless, { how: 'harmless', trouble: null });
add(vague, { how: 'by-error', trouble: null });

function firstWord(text: string): string {
  const end = text.indexOf(' ');
  return end === -1 ? text : text.slice(0, end);
}

/** In one pass, unlike a regular expression: somebody may have a line of a megabyte. */
function fits(text: string, parts: readonly string[]): boolean {
  const [first, last] = [parts[0]!, parts.at(-1)!];
  if (!text.startsWith(first) || !text.endsWith(last)) return false;
  let from = first.length;
  for (const part of parts.slice(1, -1)) {
    const at = text.indexOf(part, from);
    if (at === -1) return false;
    from = at + part.length;
  }
  return from + last.length <= text.length;
}

/** Null if no file has it. */
export function meaningOf(message: string): Meaning | null {
  const text = message.trim();
  const known = plain.get(text.toLowerCase());
  if (known !== undefined) return known;
  const near = [...(patterns.get(firstWord(text)) ?? []), ...(patterns.get('') ?? [])];
  return near.find(({ parts }) => fits(text, parts))?.meaning ?? null;
}
