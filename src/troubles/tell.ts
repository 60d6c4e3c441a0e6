/** The only place that says in words what is wrong, and what to do. The words themselves are in the files of `troubles`. */
import { formatList } from '../base/figures.ts';
import { redact } from '../base/secrets.ts';
import { type TroubleId, troubles } from './table.gen.ts';

/** What somebody has found, as data. */
export interface Sighting {
  readonly trouble: TroubleId;
  /** Whom it is about; nobody if it is about the whole cluster. */
  readonly members: readonly string[];
  readonly facts?: Facts;
}

/** What stands in the sentence for `{time}` and the like. */
export interface Facts extends Readonly<Record<string, string | undefined>> {
  /** The members, if their names alone do not do: `infra1, the leader,`. */
  readonly who?: string;
  /** For a trouble that has no sentence of its own: `did not start`. */
  readonly how?: string;
  /** In the program's own words. They stand behind the sentence, unless they have a place in it. */
  readonly error?: string | undefined;
}

export interface Told {
  /** A clause that follows a time: `infra1 did not start: another process uses its data directory`. */
  readonly words: string;
  readonly remedy: string;
}

export function tell({ trouble, members, facts = {} }: Sighting): Told {
  const { told, says = `{who} {how}: ${told}`, remedy } = troubles[trouble];
  const known = { who: formatList(members), told, ...facts };
  const proof = says.includes('{error}') ? '' : evidence(facts.error);
  return { words: filled(says, known) + proof, remedy: filled(remedy, known) };
}

/** The same for the cause of a run. */
export function tellOfRun(trouble: TroubleId, facts: Facts = {}): Told {
  const { told, remedy, run } = troubles[trouble];
  return { words: filled(run?.says ?? told, facts), remedy: run?.remedy ?? remedy };
}

/** A name that is not known is left out with the space before it, or with the `[…]` around it. */
export function filled(text: string, facts: Facts): string {
  const isKnown = (name: string): boolean => (facts[name] ?? '') !== '';
  return text
    .replace(/\[([^\]]*\{([\w-]+)\}[^\]]*)\]/g, (_, part: string, name: string) => (isKnown(name) ? part : ''))
    .replace(/( ?)\{([\w-]+)\}/g, (_, space: string, name: string) => (isKnown(name) ? space + facts[name]! : ''));
}

const evidenceCharsMax = 240;

/** Cuts the middle out of a long text: its start says what failed, and its end has the innermost error. */
export function abridged(text: string, charsMax: number): string {
  const shown = text.length > charsMax ? redact(text) : text; // the name of a secret may be in the middle
  return shown.length > charsMax ? `${shown.slice(0, charsMax / 2)}…${shown.slice(1 - charsMax / 2)}` : shown;
}

/** etcd's own words, behind what they mean: ` (listen tcp 10.0.0.5:2380: bind: address already in use)`. */
export function evidence(why: string | undefined): string {
  if (why === undefined || why === '') return '';
  const text = why.replace(/[\s\p{Cc}]+/gu, ' ').trim();
  return ` (${abridged(text, evidenceCharsMax)})`;
}
