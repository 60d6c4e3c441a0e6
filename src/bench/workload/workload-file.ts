/**
 * Reads a workload file. An error is one line that says where the file is wrong and what is allowed.
 *
 * Promises: any invalid text leads to a Failure and to no other exception. Size, depth and aliases are limited.
 */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { assert } from '../../base/assert.ts';
import { Failure, messageOf, systemReason } from '../../base/failure.ts';
import { packageFile, readStdin, readText } from '../../base/files.ts';
import { nearestWords } from '../../base/nearest-words.ts';
import { readPasted } from '../../base/text-file.ts';
import {
  type AppliedOverride,
  applyOverrides,
  type FieldPath,
  formatPath,
  noOverrides,
  type OverrideTexts,
  setFields,
} from './workload-overrides.ts';
import { computed, meantParameter, parameterProblems } from './parameters.ts';
import { brokenRules, type Problem } from './workload-rules.ts';
import {
  type PlacedPlan,
  flagProblems,
  onEachDisk,
  placeOnDisks,
  usesDisks,
  planVariants,
  roundTripFault,
  variantProblems,
} from './variants.ts';
import { workloadSchema } from './workload-schema.ts';
import { toWorkload } from './workload-values.ts';
import type { Disk, Experiment, Variant, Workload } from './workload.ts';
import { type Document, isMap, isNode, isPair, LineCounter, parseDocument, type YAMLError } from 'yaml';
import { aliasesMax, yamlLimit } from '../../flags/config-yaml.ts';

const fileCharsMax = 64 * 1024;
/** UTF-8 needs at most 3 bytes for a UTF-16 code unit. */
const fileBytesMax = 3 * fileCharsMax;
/** The name of standard input in messages. */
const stdinName = '<stdin>';

/**
 * Reads and checks a workload. `word` is `-` for standard input, the path of a file, or the name of a workload that
 * comes with bench. Throws a Failure WORKLOAD or OVERRIDE.
 */
export async function readWorkload(word: string, overrides: OverrideTexts = noOverrides): Promise<Workload> {
  const { text, path } = await readWorkloadText(word);
  return parseWorkload(text, path, overrides);
}

/** The same with the variants of the file. */
export async function readExperiment(
  word: string,
  overrides: OverrideTexts = noOverrides,
  disks: readonly Disk[] = [],
): Promise<Experiment> {
  const { text, path } = await readWorkloadText(word);
  return parseExperiment(text, path, overrides, disks);
}

/** A file before any check. `path` is for messages. */
export type WorkloadText = Readonly<Record<'text' | 'path', string>>;

export async function readWorkloadText(word: string): Promise<WorkloadText> {
  return { text: await textOf(word), path: word === '-' ? stdinName : word };
}

/** The same from its text. `path` is for messages, and for the default name. */
export function parseWorkload(text: string, path: string, overrides: OverrideTexts = noOverrides): Workload {
  return parse(text, path, overrides).workload;
}

/** `disks` are those of `--disk`. Also throws a Failure DISK if the variants need others. */
export function parseExperiment(
  text: string,
  path: string,
  overrides: OverrideTexts = noOverrides,
  disks: readonly Disk[] = [],
  /** Whether a workload that does not mention disks accepts them too. */
  { anyWorkload = false } = {},
): Experiment {
  const { source, data, file, workload } = parse(text, path, overrides);
  const names = disks.map(({ name }) => name);
  const placed =
    anyWorkload && !usesDisks(file.variants)
      ? onEachDisk(planVariants(file.variants, []), disks, file.goal !== undefined)
      : placeOnDisks(planVariants(file.variants, names), disks, file.variants);
  const all = placed.map((plan) => variantOf(plan, data, { source, name: workload.name }));
  const variants = all.filter((variant) => roundTripFault(variant) === null);
  const leftOut = all.flatMap((variant) => roundTripFault(variant) ?? []);
  if (variants.length === 0 && all.length > 0)
    throw new Failure('WORKLOAD', `all variants were skipped: ${leftOut.join('; ')}`);
  const rounds = (overrides.quick ? file.quick?.rounds : undefined) ?? file.rounds ?? null;
  const confirmMs = overrides.quick ? null : file.confirmMs;
  return {
    workload,
    variants,
    leftOut,
    confirmMs,
    rounds,
    goal: file.goal ?? null,
    ...(file.matrix && { isMatrix: true }),
  };
}

function parse(text: string, path: string, overrides: OverrideTexts) {
  const source = new Source(readPasted(text).text, path);
  const data = source.data();
  const applied = applyOverrides(data, overrides);
  const { file, problems } = check(data);
  const [first, ...others] = problems;
  if (first !== undefined) throw source.failure(first, others, applied);
  assert(file !== null, 'what breaks no rule has a value');
  const name = path === stdinName ? 'stdin' : basename(path).replace(/\.ya?ml$/, '');
  return { source, data, file, workload: toWorkload(file, name) };
}

function check(document: unknown) {
  const { data, problems } = computed(document);
  if (problems.length > 0) return { file: null, problems };
  const { data: file, error } = workloadSchema.safeParse(data);
  if (file === undefined) {
    const found = error.issues.sort(byUnknownField).map(problemOf);
    return { file: null, problems: found.map((problem) => meantParameter(problem, data)) };
  }
  const names = parameterProblems(file.parameters, Object.keys(workloadSchema.in.shape));
  return {
    file,
    problems: [
      ...names,
      ...brokenRules(file),
      ...flagProblems(file.flags ?? {}, []),
      ...variantProblems(file.variants),
    ],
  };
}

/** Checks the file again with the settings of the variant. Errors name the field of the variant. */
function variantOf(
  { entry, set, ...plan }: PlacedPlan,
  data: unknown,
  { source, name }: { readonly source: Source; readonly name: string },
): Variant {
  const document = { ...(data as object), variants: [] };
  const place: FieldPath = ['variants', entry, 'set'];
  const applied = setFields(document, set, formatPath(place));
  const { file, problems } = check(document);
  const [first, ...others] = problems;
  if (first !== undefined) {
    const field = applied.findLast(({ path }) => overlaps(path, first.path))?.field;
    const path = field === undefined ? place : [...place, field]; // a parameter may have caused it
    throw source.failure({ path, message: first.message }, others, []);
  }
  assert(file !== null, 'what breaks no rule has a value');
  const texts = Object.entries(set).map(([path, value]) => [path, wordsOf(value)]);
  return {
    ...plan,
    flags: { ...file.flags, ...plan.flags },
    set: Object.fromEntries(texts) as Variant['set'],
    workload: toWorkload(file, name),
  };
}

function wordsOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

async function textOf(word: string): Promise<string> {
  if (word === '-') return readStdin(fileBytesMax);
  try {
    const path = isFile(word) ? word : (shippedWorkloadFile(word) ?? word);
    return await readText(path, fileBytesMax, 'in comments');
  } catch (thrown) {
    if (thrown instanceof Failure) throw thrown;
    const near = nearestWorkload(word);
    throw new Failure('WORKLOAD', `workload ${word}: ${systemReason(thrown)}`, {
      remedy: near === null ? '"bench run" lists the built-in workloads' : `did you mean "bench run ${near}"?`,
    });
  }
}

/** Also true for pipes and devices. */
function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;
}

type Issue = NonNullable<ReturnType<typeof workloadSchema.safeParse>['error']>['issues'][number];

/** Sorts unknown fields first, because a missing field is often a mistyped one. */
function byUnknownField(a: Issue, b: Issue): number {
  return Number(b.code === 'unrecognized_keys') - Number(a.code === 'unrecognized_keys');
}

/** If no branch of a union matches, the problem is that of the branch with the right kind of value. */
function problemOf(issue: Issue): Problem {
  const path = issue.path.filter((part) => typeof part !== 'symbol');
  if (issue.code === 'invalid_union') {
    const inner = issue.errors.map((issues) => issues[0]).find((found) => (found?.path.length ?? 0) > 0);
    if (inner !== undefined) {
      const deeper = problemOf(inner);
      return { path: [...path, ...deeper.path], message: deeper.message };
    }
  }
  if (issue.code === 'unrecognized_keys') return { path: [...path, issue.keys[0] ?? ''], message: issue.message };
  return { path, message: issue.message };
}

/** The workloads that come with bench, by task. */
export const workloadGroups: Readonly<Record<string, readonly string[]>> = {
  'Test whether a target sustains a load:': [
    'kubernetes',
    's',
    'm',
    'l',
    'xl',
    'mixed',
    'watch-fanout',
    'lease-storm',
    'soak',
  ],
  'Measure maximum throughput:': ['put-max', 'range-max', 'capacity', 'read-write', 'published'],
  'Compare configurations:': ['timeouts', 'cluster-size', 'disk-placement', 'one-slow-disk'],
  'Run a failure drill:': [
    ...['leader-loss', 'partition', 'slow-member'],
    ...['slow-disk', 'list-storm', 'rolling-restart'],
  ],
  'Rehearse an upgrade:': ['upgrade'],
};

export const shippedWorkloads: readonly string[] = Object.values(workloadGroups).flat();

/** The path of the workload `s`, `S` or `s.yaml`; null if there is none. */
function shippedWorkloadFile(word: string): string | null {
  const name = word.toLowerCase().replace(/\.yaml$/, '');
  return shippedWorkloads.includes(name) ? fileURLToPath(packageFile(`workloads/${name}.yaml`)) : null;
}

/** The workload that was probably meant by an unknown name. */
export function nearestWorkload(word: string): string | null {
  const name = basename(word)
    .toLowerCase()
    .replace(/\.ya?ml$/, '');
  if (shippedWorkloads.includes(name)) return name;
  const long = shippedWorkloads.filter((each) => each.length > 2); // single letters are similar to almost any word
  return nearestWords(name, long, 1)[0] ?? null;
}

/** The text of a workload file, parsed, with the line and column of each field for error messages. */
class Source {
  readonly #path: string;
  readonly #lines = new LineCounter();
  readonly #document: Document;

  constructor(text: string, path: string) {
    this.#path = path;
    if (text.length > fileCharsMax) throw this.#at(0, `is longer than ${fileCharsMax} characters`);
    try {
      this.#document = parseDocument(text, { lineCounter: this.#lines, prettyErrors: false, logLevel: 'error' });
    } catch (thrown) {
      throw this.#unreadable(thrown);
    }
    const [error] = this.#document.errors;
    if (error === undefined) return;
    if (yamlLimit(error.message) !== null) throw this.#unreadable(error, error.pos[0]);
    throw this.#at(error.pos[0], `is not valid YAML: ${yamlReason(error)}`);
  }

  data(): unknown {
    try {
      return this.#document.toJS({ maxAliasCount: aliasesMax }) as unknown;
    } catch (thrown) {
      throw this.#unreadable(thrown);
    }
  }

  /** For limits of the parser. */
  #unreadable(thrown: unknown, offset = 0): Failure {
    const message = messageOf(thrown);
    return this.#at(offset, `cannot be read: ${yamlLimit(message) ?? firstLine(message)}`);
  }

  /** If a flag has set a wrong value in several places, it is reported once. */
  failure(problem: Problem, others: readonly Problem[], applied: readonly AppliedOverride[]): Failure {
    const { path, message } = problem;
    const flag = flagOf(problem, applied);
    const unrelated = others.filter((other) => flag === undefined || flagOf(other, applied) !== flag);
    const more = unrelated.length === 0 ? '' : ` (and ${unrelated.length} more)`;
    const field = path.length === 0 ? 'the workload' : formatPath(path);
    if (flag !== undefined) return new Failure('WORKLOAD', `${flag}: ${field} ${message}${more}`);
    return this.#at(this.#offsetOf(path), `${field} ${message}${more}`);
  }

  #at(offset: number, message: string): Failure {
    const { line, col } = this.#lines.linePos(offset);
    // The counter returns line 0 before the first line.
    return new Failure('WORKLOAD', `${this.#path}:${Math.max(1, line)}:${Math.max(1, col)}: ${message}`);
  }

  /**
   * The position of the field's value, or of its name if the value is a group. For a missing field, that of the nearest
   * group around it.
   */
  #offsetOf(path: FieldPath): number {
    for (let depth = path.length; depth > 0; depth--) {
      const offset = this.#keyOffset(path.slice(0, depth));
      if (offset !== null) return offset;
    }
    return rangeStart(this.#document.contents) ?? 0;
  }

  #keyOffset(path: FieldPath): number | null {
    const parent: unknown = path.length === 1 ? this.#document.contents : this.#document.getIn(path.slice(0, -1), true);
    const name = path[path.length - 1]!;
    if (isMap(parent)) {
      const pair = parent.items.find((item) => isPair(item) && keyText(item.key) === String(name));
      return pair === undefined ? null : rangeStart(pair.key);
    }
    return rangeStart(this.#document.getIn(path, true));
  }
}

/** The flag that has caused the problem, as typed; undefined if the file has caused it. */
function flagOf({ path }: Problem, applied: readonly AppliedOverride[]): string | undefined {
  return applied.findLast((override) => overlaps(override.path, path))?.flag;
}

function rangeStart(node: unknown): number | null {
  return isNode(node) ? (node.range?.[0] ?? null) : null;
}

function keyText(key: unknown): string {
  const value: unknown = typeof key === 'object' && key !== null && 'value' in key ? key.value : key;
  return String(value);
}

/** Whether one path is inside the other. Then the flag has set the wrong field, or the group in which it is missing. */
function overlaps(a: FieldPath, b: FieldPath): boolean {
  return a.slice(0, b.length).every((part, i) => part === b[i] || String(part) === String(b[i]));
}

/** The message of the parser, without its advice for programmers. */
function yamlReason({ code, message }: YAMLError): string {
  return code === 'MULTIPLE_DOCS'
    ? 'a second document starts here, but a workload must be a single document'
    : firstLine(message);
}

function firstLine(text: string): string {
  return text.split('\n')[0] ?? '';
}
