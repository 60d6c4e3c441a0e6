/**
 * Parses the YAML of a workload, suite or tuning file, and keeps the position of each field. An error can then name the
 * line and the field, or the command-line flag that set the field.
 */
import { type Document, isMap, isNode, isPair, LineCounter, parseDocument, type YAMLError } from 'yaml';
import type { z } from 'zod';
import { Failure, messageOf } from '../../base/failure.ts';
import { yamlReason } from '../../base/yaml-reason.ts';
import { aliasesMax, yamlLimit } from '../../flags/config-yaml.ts';
import { type AppliedOverride, formatPath } from './workload-overrides.ts';
import type { FieldPath, Problem } from './workload-rules.ts';

export const fileCharsMax = 64 * 1024;

/** The text of a workload file, parsed, with the line and column of each field for error messages. */
export class Source {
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
    throw this.#at(error.pos[0], `is not valid YAML: ${reasonOf(error)}`);
  }

  data(): unknown {
    try {
      return this.#document.toJS({ maxAliasCount: aliasesMax }) as unknown;
    } catch (thrown) {
      throw this.#unreadable(thrown);
    }
  }

  /** The error for a file that exceeds a limit of the parser. */
  #unreadable(thrown: unknown, offset = 0): Failure {
    const message = messageOf(thrown);
    return this.#at(offset, `cannot be read: ${yamlLimit(message) ?? yamlReason(message)}`);
  }

  /**
   * Builds the error for `problem`, with a count of the `others`. An invalid value that one flag has set in several
   * places counts once.
   */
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
   * The position of the field's name, or of the list item. For a missing field, it is the position of the nearest
   * enclosing field.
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

/** Whether one path contains the other. If so, a flag has set the invalid field itself, or the group that lacks it. */
export function overlaps(a: FieldPath, b: FieldPath): boolean {
  return a.slice(0, b.length).every((part, i) => part === b[i] || String(part) === String(b[i]));
}

/** The message of the parser, without its advice for programmers. */
function reasonOf({ code, message }: YAMLError): string {
  return code === 'MULTIPLE_DOCS'
    ? 'a second document starts here, but a workload must be a single document'
    : yamlReason(message);
}

type Issue = z.core.$ZodIssue;

export function problemsOf({ issues }: z.ZodError): readonly Problem[] {
  return issues.sort(byUnknownField).map(problemOf);
}

/** Sorts unknown fields first, because a missing field is often a mistyped one. */
function byUnknownField(a: Issue, b: Issue): number {
  return Number(b.code === 'unrecognized_keys') - Number(a.code === 'unrecognized_keys');
}

/**
 * Converts a zod issue into a Problem. If no branch of a union matches, it reports the branch that expects this type of
 * value.
 */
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
