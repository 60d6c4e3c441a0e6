/** Reads the files of `troubles`. What is wrong with one is told with its place, and with what to write there. */
import { type Document, LineCounter, parse, parseDocument, visit } from 'yaml';
import { z } from 'zod';
import { effects as findingEffects } from '../../src/troubles/rule.ts';
import { effects, messageKinds, repairs, scopes, type Trouble } from '../../src/troubles/trouble.ts';
import { type Ways, withWays } from './read-ways.ts';

const text = z.string().min(1);
const texts = z.array(text).min(1);
const edges = z.partialRecord(z.enum(scopes), texts);

export const declaredRule = z.strictObject({
  title: text,
  threshold: text,
  warns: text.exactOptional(),
  limits: z.record(z.string(), z.union([z.number(), text])).exactOptional(),
  source: text.exactOptional(),
  trouble: text.exactOptional(),
  why: text.exactOptional(),
  remedy: text.exactOptional(),
  remedies: z.record(z.string(), text).exactOptional(),
  effect: z.enum(findingEffects).exactOptional(),
  evidence: text.exactOptional(),
  'is-history': z.literal(true).exactOptional(),
});
export type DeclaredRule = z.infer<typeof declaredRule>;

const trouble = z.strictObject({
  ...{ told: text, why: text, remedy: text, effect: z.enum(effects) },
  ...{
    check: text.exactOptional(),
    says: text.exactOptional(),
    cause: text.exactOptional(),
    error: texts.exactOptional(),
    examples: z.array(text),
  },
  client: z
    .strictObject({
      kind: z.enum(messageKinds).exactOptional(),
      messages: texts.exactOptional(),
      'ended-by': texts.exactOptional(),
      examples: texts.exactOptional(),
    })
    .exactOptional(),
  symptom: z.literal(true).exactOptional(),
  repair: z.enum(repairs).exactOptional(),
  destructive: z.literal(true).exactOptional(),
  'self-explanatory': z.literal(true).exactOptional(),
  explains: edges.exactOptional(),
  'caused-by': edges.exactOptional(),
  'explains-if-coinciding': edges.exactOptional(),
  independent: z.literal(true).exactOptional(),
  'observed-by': texts.exactOptional(),
  rule: declaredRule.exactOptional(),
  procedure: z
    .strictObject({ title: text, steps: z.array(z.strictObject({ text, commands: text.exactOptional() })).min(1) })
    .exactOptional(),
  run: z.strictObject({ says: text, remedy: text.exactOptional() }).exactOptional(),
  log: z
    .strictObject({
      ...{
        tells: texts.exactOptional(),
        follows: texts.exactOptional(),
        errors: texts.exactOptional(),
        'last-words': texts.exactOptional(),
        outside: texts.exactOptional(),
      },
      'only-at-end': z.literal(true).exactOptional(),
    })
    .exactOptional(),
}) satisfies z.ZodType<Trouble>;

export interface TroubleFile {
  readonly id: string;
  readonly trouble: Trouble;
  /** A check of the cluster that finds it, under the same id. */
  readonly rule: DeclaredRule | undefined;
  /** `troubles/data-locked.yaml:12`, for a text that stands there. */
  readonly placeOf: (text: string) => string;
}

/** `files` are names with their text. */
export function readTroubles(files: ReadonlyMap<string, string>, ways: Ways): readonly TroubleFile[] {
  const read = [...files].map(([name, text]) => readTrouble(name, text, ways));
  const faults = read.flatMap((file) => (Array.isArray(file) ? (file as readonly string[]) : []));
  if (faults.length > 0) throw new Error(faults.join('\n'));
  return read as readonly TroubleFile[];
}

function readTrouble(name: string, text: string, ways: Ways): TroubleFile | readonly string[] {
  const read = readYaml(name, text, trouble, 'src/troubles/trouble.ts');
  if ('faults' in read) return read.faults;
  const id = name.replace(/\.yaml$/, '');
  if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(id))
    return [`troubles/${name}: use a lowercase file name with hyphens, such as data-locked.yaml`];
  const { rule, ...data } = read.data;
  return { id, trouble: { ...data, remedy: withWays(data.remedy, ways) }, rule, placeOf: read.placeOf };
}

type Read<T> = ({ readonly data: T } & Pick<TroubleFile, 'placeOf'>) | { readonly faults: readonly string[] };

/** `described` is the file that says what the fields are. */
export function readYaml<T>(name: string, text: string, form: z.ZodType<T>, described: string): Read<T> {
  const counter = new LineCounter();
  const document = parseDocument(text, { lineCounter: counter });
  const at = (offset: number): string => `troubles/${name}:${counter.linePos(offset).line}`;
  if (document.errors.length > 0)
    return { faults: document.errors.map(({ pos, message }) => `${at(pos[0])}: ${message}`) };
  const { data, error } = form.safeParse(document.toJS());
  if (error !== undefined) {
    return {
      faults: error.issues.map((issue) => `${at(offsetOf(document, issue.path))}: ${faultOf(issue, described)}`),
    };
  }
  const offsets = new Map<unknown, number>();
  visit(document, { Scalar: (_, { value, range }) => void offsets.set(value, range![0]) });
  return { data, placeOf: (words) => at(offsets.get(words) ?? 0) };
}

function faultOf(issue: z.core.$ZodIssue, described: string): string {
  const field = issue.path.join('.');
  if (issue.code === 'unrecognized_keys') {
    return `${issue.keys.join(', ')}: no such field; ${described} lists the valid fields`;
  }
  if (issue.code === 'invalid_value') return `${field} must be one of: ${issue.values.join(', ')}`;
  const isMissing = issue.code === 'invalid_type' && issue.input === undefined;
  return isMissing ? `${field} is missing: add it; ${described} describes the field` : `${field}: ${issue.message}`;
}

/** Of what is missing: the beginning of what it belongs to. */
function offsetOf(document: Document, path: readonly PropertyKey[]): number {
  const node = path.length === 0 ? document.contents : document.getIn(path, true);
  const range = typeof node === 'object' && node !== null && 'range' in node ? (node.range as [number] | null) : null;
  return range?.[0] ?? (path.length === 0 ? 0 : offsetOf(document, path.slice(0, -1)));
}

const harmless = z.array(z.strictObject({ message: z.string().min(1), proof: z.string().min(1) }));
export type Harmless = z.infer<typeof harmless>[number];

export function readHarmless(text: string): readonly Harmless[] {
  const { data, error } = harmless.safeParse(parse(text));
  if (error === undefined) return data;
  const faults = error.issues.map(({ path: [row = 0], message }) => `row ${Number(row) + 1}: ${message}`);
  throw new Error(
    `troubles/harmless.yaml: ${faults.join('; ')}: each row needs a "message" and a "proof" that the message is harmless`,
  );
}
