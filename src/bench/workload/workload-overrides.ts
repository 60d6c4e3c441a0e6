/**
 * Applies `--set path=value`, and shortcuts such as `--rate`, to a parsed workload file before it is validated. The
 * values are therefore validated like those in the file, and an error names the flag that set them.
 */
import { parseDocument } from 'yaml';
import { Failure, messageOf, shortened } from '../../base/failure.ts';
import { yamlReason } from '../../base/yaml-reason.ts';
import { yamlLimit } from '../../flags/config-yaml.ts';
import { parametersOf } from './parameters.ts';
import type { FieldPath } from './workload-rules.ts';

/** The flags as typed; null or empty if not given. */
export interface OverrideTexts {
  readonly duration: string | null;
  readonly rate: string | null;
  readonly clients: string | null;
  readonly connections: string | null;
  readonly seed: string | null;
  /** Apply the fields under `quick`. */
  readonly quick: boolean;
  /** The values of `--set`, in order: `values.size=100`, `phases[0].arrival.rate=500`. */
  readonly set: readonly string[];
}

export const noOverrides: OverrideTexts = {
  duration: null,
  rate: null,
  clients: null,
  connections: null,
  seed: null,
  quick: false,
  set: [],
};

/** A field that a flag has set. */
export interface AppliedOverride {
  /** As typed: `--rate 500`, `--set values.size=100`. */
  readonly flag: string;
  readonly path: FieldPath;
}

/** Plain YAML data. */
type Data = Record<string, unknown> | unknown[];

/**
 * Changes `document` in place. `--duration` applies to every phase except warm-ups, and `--rate` to those of them that
 * have a rate. If `--clients` is below the number of connections, it lowers that too.
 */
export function applyOverrides(document: unknown, overrides: OverrideTexts): AppliedOverride[] {
  if (!isData(document)) return []; // the schema reports this error
  const applied: AppliedOverride[] = [];
  const set = (flag: string, path: FieldPath, value: unknown): void => {
    applied.push({ flag, path: setAt(document, path, value, flag) });
  };
  if (overrides.quick) applied.push(...setQuick(document));
  for (const field of ['clients', 'connections', 'seed'] as const) {
    const text = overrides[field];
    if (text !== null) set(`--${field} ${text}`, [field], scalar(text, `--${field} ${text}`));
  }
  if (overrides.clients !== null && overrides.connections === null) lowerConnections(document, overrides.clients, set);
  if (overrides.duration !== null) setDuration(document, overrides.duration, set);
  if (overrides.rate !== null) setRate(document, overrides.rate, set);
  const isLimited = !('goal' in document) && hasThresholds(document);
  for (const text of overrides.set) setField(text, isLimited ? withoutSearch(set) : set);
  return applied;
}

/** Applies the overrides in the file's `quick` section. The number of rounds in that section is read elsewhere. */
function setQuick(document: Data): AppliedOverride[] {
  const quick: unknown = (document as Record<string, unknown>)['quick'];
  if (!isData(quick)) {
    throw failure('--quick: this workload has no "quick" section', 'omit --quick, or shorten the load with --duration');
  }
  const set: unknown = 'set' in quick ? quick['set'] : {};
  const applied = isData(set) ? setFields(document, set, '--quick') : [];
  return applied.map(({ path }) => ({ flag: '--quick', path }));
}

/** Sets the fields of `document` in place. `fields` has values by path. `where` is for messages. */
export function setFields(
  document: object,
  fields: object,
  where: string,
): { readonly field: string; readonly path: FieldPath }[] {
  return Object.entries(fields).map(([field, value]) => {
    const path = parsePath(field);
    if (path === null)
      throw failure(`${where}: ${field} is not a valid field path`, 'use a path such as phases[0].arrival.rate');
    return { field, path: setAt(document as Data, path, value, where) };
  });
}

type Set = (flag: string, path: FieldPath, value: unknown) => void;

function lowerConnections(document: Data, text: string, set: Set): void {
  const { clients, connections } = document as { clients?: unknown; connections?: unknown };
  if (typeof clients === 'number' && typeof connections === 'number' && connections > clients) {
    set(`--clients ${text}`, ['connections'], clients);
  }
}

function setDuration(document: Data, text: string, set: Set): void {
  for (const { index } of measuredPhases(document)) set(`--duration ${text}`, ['phases', index, 'duration'], text);
}

function setRate(document: Data, text: string, set: Set): void {
  const open = measuredPhases(document).filter(({ phase }) => !isClosed(phase));
  if (open.length === 0) {
    throw failure(
      `--rate ${text}: no phase of this workload has a rate`,
      'omit --rate: a closed loop sends as fast as the server responds',
    );
  }
  const flag = `--rate ${text}`;
  for (const { index, phase } of open) {
    const rate = scalar(text, flag);
    // A phase without `arrival` takes its rate from the rates of its operations.
    if (phase['arrival'] === undefined) set(flag, ['phases', index, 'arrival'], { model: 'open', rate });
    else set(flag, ['phases', index, 'arrival', 'rate'], rate);
  }
}

function isClosed(phase: Record<string, unknown>): boolean {
  const arrival = phase['arrival'];
  return typeof arrival === 'object' && arrival !== null && 'model' in arrival && arrival.model === 'closed';
}

function measuredPhases(document: Data): { index: number; phase: Record<string, unknown> }[] {
  const phases: unknown = Array.isArray(document) ? null : document['phases'];
  if (!Array.isArray(phases)) return [];
  return phases.flatMap((phase: unknown, index) =>
    isData(phase) && !Array.isArray(phase) && phase['warmUp'] !== true ? [{ index, phase }] : [],
  );
}

function setField(text: string, set: Set): void {
  const equals = text.indexOf('=');
  const path = equals < 1 ? null : parsePath(text.slice(0, equals));
  const flag = `--set ${shortened(text)}`;
  if (path === null) throw failure(`${flag} is not PATH=VALUE`, 'for example: --set phases[0].arrival.rate=500');
  set(flag, path, scalar(text.slice(equals + 1), flag));
}

const limits: Readonly<Record<string, string>> = { p99: 'maxP99', errors: 'maxErrors' };

function hasThresholds(document: Data): boolean {
  const thresholds: unknown = Array.isArray(document) ? null : document['thresholds'];
  return isData(thresholds) && Object.keys(thresholds).length > 0;
}

/**
 * For a workload that has thresholds but no goal, converts `goal.*` overrides into thresholds, so that they do not
 * start a rate search.
 */
function withoutSearch(set: Set): Set {
  return (flag, path, value) => {
    const [group, field] = path;
    if (group !== 'goal') return set(flag, path, value);
    const fields = field === undefined && isData(value) ? Object.entries(value) : [[String(field), value] as const];
    for (const [name, each] of fields) {
      const limit = limits[name];
      if (limit === undefined || path.length > 2)
        throw failure(
          `${flag}: this workload does not search for a rate`,
          'use "bench run capacity" to search for a rate',
        );
      set(flag, ['thresholds', limit], each);
    }
  };
}

/** Parses `phases[0].arrival.rate` or `phases.0.arrival.rate`; null if it is malformed. */
function parsePath(text: string): FieldPath | null {
  if (!/^[A-Za-z]\w*(\.[\w-]+|\[\d+\])*$/.test(text)) return null;
  return text
    .split(/[.[\]]+/)
    .filter((part) => part !== '')
    .map((part) => (/^\d+$/.test(part) ? Number(part) : part));
}

/** Parses a value as in the file: a number, a text, {…} or […]. */
function scalar(text: string, flag: string): unknown {
  try {
    const document = parseDocument(text, { prettyErrors: false, logLevel: 'error' });
    const [error] = document.errors;
    if (error !== undefined)
      throw failure(`${flag} is not valid YAML: ${yamlReason(error.message)}`, 'put the argument in single quotes');
    return document.toJS({ maxAliasCount: 0 }) as unknown;
  } catch (thrown) {
    if (thrown instanceof Failure) throw thrown;
    throw failure(
      `${flag} cannot be read: ${yamlLimit(messageOf(thrown)) ?? yamlReason(messageOf(thrown))}`,
      'use a plain value, without YAML aliases or deep nesting',
    );
  }
}

/** Sets a field, or the parameter with this name. Returns its path. */
function setAt(document: Data, named: FieldPath, value: unknown, flag: string): FieldPath {
  const isParameter = named.length === 1 && Object.hasOwn(parametersOf(document) ?? {}, named[0]!);
  const path = isParameter ? ['parameters', ...named] : named;
  let at: Data = document;
  path.slice(0, -1).forEach((name, depth) => {
    const next = childOf(at, name, path[depth + 1]!);
    if (next === null) {
      const here = formatPath(path.slice(0, depth + 1));
      throw failure(`${flag}: ${here} has no fields or items to set`, 'see the workload file for its fields');
    }
    at = next;
  });
  const last = path[path.length - 1]!;
  if (Array.isArray(at) && (typeof last !== 'number' || last > at.length)) {
    throw failure(
      `${flag}: ${formatPath(path)} does not exist`,
      `the list has length ${at.length}, and indexes start at 0`,
    );
  }
  define(at, last, value);
  return path;
}

/**
 * Returns the field or list item `name`, after replacing it with a copy: a YAML anchor shares one object between
 * several places, and only this place must change. A missing mapping is created, but a missing list item is not.
 * Returns null if the field is a scalar.
 */
function childOf(at: Data, name: string | number, nextName: string | number): Data | null {
  const child: unknown = Object.hasOwn(at, name) ? (at as Record<string | number, unknown>)[name] : undefined;
  if (isData(child)) return define(at, name, Array.isArray(child) ? [...child] : { ...child });
  if (child !== undefined && child !== null) return null;
  if (Array.isArray(at) || typeof nextName === 'number') return null;
  return define(at, name, {});
}

/** Defines the field even if the object has a setter with that name. */
function define<Value>(at: Data, name: string | number, value: Value): Value {
  Object.defineProperty(at, name, { value, writable: true, enumerable: true, configurable: true });
  return value;
}

/** The path as in messages: phases[0].arrival.rate. */
export function formatPath(path: FieldPath): string {
  return path.map((part, i) => (typeof part === 'number' ? `[${part}]` : i === 0 ? part : `.${part}`)).join('');
}

function isData(value: unknown): value is Data {
  return typeof value === 'object' && value !== null;
}

function failure(message: string, remedy: string): Failure {
  return new Failure('OVERRIDE', message, { remedy });
}
