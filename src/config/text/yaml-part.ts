/**
 * Defines `YamlPart`, a node of a YAML document that knows its file and line number. Looking up a missing key gives an
 * empty part, with no text, items or entries, so that lookups can be chained safely.
 */
import { type Document, isAlias, isMap, isScalar, isSeq, LineCounter, parseAllDocuments, Scalar } from 'yaml';
import { yamlReason } from '../../base/yaml-reason.ts';
import type { Location } from '../deployment.ts';
import type { Placed, Variable } from '../launch.ts';

export interface YamlSource {
  readonly file: string;
  readonly document: Document;
  readonly lines: LineCounter;
  /** The number of lines before this text if it is embedded in another file, like a patch in a kind configuration. */
  readonly linesBefore: number;
}

export interface ParsedYaml {
  /** The documents that are valid YAML. */
  readonly parts: readonly YamlPart[];
  /** The syntax errors of the other documents. */
  readonly faults: readonly Placed[];
}

/** Parses all documents of a text, which may be embedded in another file. */
export function parseYaml({ text, file, line }: Placed): ParsedYaml {
  const lines = new LineCounter();
  const documents = [
    ...parseAllDocuments(text, { lineCounter: lines, uniqueKeys: false, prettyErrors: false, logLevel: 'silent' }),
  ];
  const linesBefore = line === null ? 0 : line - 1;
  return {
    parts: documents
      .filter(({ errors }) => errors.length === 0)
      .map((document) => new YamlPart({ file, document, lines, linesBefore })),
    faults: documents.flatMap(({ errors: [error] }) => {
      if (error === undefined) return [];
      return [{ text: yamlReason(error.message), file, line: linesBefore + lines.linePos(error.pos[0]).line }];
    }),
  };
}

export function yamlParts(placed: Placed): readonly YamlPart[] {
  return parseYaml(placed).parts;
}

/** Unwraps the List that `kubectl get -o yaml` prints. */
export function objectsIn(document: YamlPart): readonly YamlPart[] {
  const isList = document.text('kind')?.endsWith('List') === true;
  return isList ? document.at('items').items() : [document];
}

/** Such as `the Pod etcd-a`. */
export function nameOf(object: YamlPart, kind = object.text('kind') ?? 'object'): string {
  return `the ${kind} ${object.text('metadata', 'name') ?? 'without a name'}`;
}

export interface YamlEntry {
  readonly key: Placed;
  readonly value: YamlPart;
}

export class YamlPart {
  readonly #node: unknown;
  readonly #source: YamlSource;

  constructor(source: YamlSource, node: unknown = source.document.contents) {
    this.#source = source;
    this.#node = isAlias(node) ? node.resolve(source.document) : node;
  }

  at(...path: readonly string[]): YamlPart {
    return path.reduce<YamlPart>(
      (part, name) => part.entries().find(({ key }) => key.text === name)?.value ?? new YamlPart(this.#source, null),
      this,
    );
  }

  /** The items of a list. */
  items(): readonly YamlPart[] {
    return isSeq(this.#node) ? this.#node.items.map((item) => this.#part(item)) : [];
  }

  /** The entries of a map, including those merged in with `<<`. */
  entries(): readonly YamlEntry[] {
    const first = new Map<string, YamlEntry>();
    for (const entry of this.#entries(new Set())) if (!first.has(entry.key.text)) first.set(entry.key.text, entry);
    return [...first.values()];
  }

  /** The keys of a map as they are written, including repeated ones. */
  keys(): readonly Placed[] {
    return isMap(this.#node) ? this.#node.items.flatMap(({ key }) => this.#part(key).scalar() ?? []) : [];
  }

  /** A text, number or boolean, as it is written. */
  scalar(): Placed | null {
    const node = this.#node;
    if (!isScalar(node) || node.value === null || node.value === undefined) return null;
    const text = typeof node.value === 'string' ? node.value : (node.source ?? JSON.stringify(node.value));
    // A block scalar begins on the line after `|`.
    const isBlock = node.type === Scalar.BLOCK_LITERAL || node.type === Scalar.BLOCK_FOLDED;
    return { text, file: this.#source.file, line: this.#lineOf(node.range?.[0]) + (isBlock ? 1 : 0) };
  }

  /** The line on which this part begins. */
  line(): number {
    const node = this.#node as { readonly range?: readonly number[] } | null;
    return this.#lineOf(node?.range?.[0]);
  }

  location(): Location {
    return { file: this.file, line: this.line() };
  }

  text(...path: readonly string[]): string | null {
    return this.at(...path).scalar()?.text ?? null;
  }

  /** Kubernetes, Helm and Compose accept the spellings of YAML 1.1. Null for any other value. */
  boolean(...path: readonly string[]): boolean | null {
    const text = this.text(...path) ?? '';
    return /^(?:true|yes|on)$/i.test(text) ? true : /^(?:false|no|off)$/i.test(text) ? false : null;
  }

  /** The scalars of a list. */
  scalars(): readonly Placed[] {
    return this.items().flatMap((item) => item.scalar() ?? []);
  }

  /** The entries of a map, as names and texts. A value that is not a scalar becomes an empty text. */
  variables(): readonly Variable[] {
    return this.entries().flatMap(({ key, value }) => {
      const found = value.scalar();
      return [{ ...(found ?? { ...key, text: '' }), name: key.text }];
    });
  }

  /** The entries of a map, or a list of `name` and `value`. */
  namedValues(): readonly Variable[] {
    if (!this.isList()) return this.variables();
    return this.items().flatMap((item) => {
      const name = item.at('name').scalar();
      return name === null ? [] : [{ ...name, ...(item.at('value').scalar() ?? { text: '' }), name: name.text }];
    });
  }

  get file(): string {
    return this.#source.file;
  }

  isMissing(): boolean {
    return this.#node === null || this.#node === undefined;
  }

  isNumberOrBoolean(): boolean {
    return isScalar(this.#node) && ['number', 'boolean'].includes(typeof this.#node.value);
  }

  isList(): boolean {
    return isSeq(this.#node);
  }

  #part(node: unknown): YamlPart {
    return new YamlPart(this.#source, node);
  }

  /** The map's own entries come before merged ones. Each map is visited once, because aliases can form cycles. */
  #entries(seen: Set<unknown>): readonly YamlEntry[] {
    if (!isMap(this.#node) || seen.has(this.#node)) return [];
    seen.add(this.#node);
    const all = this.#node.items.map(({ key, value }) => ({ key: this.#part(key).scalar(), value: this.#part(value) }));
    const own = all.flatMap(({ key, value }) => (key === null || key.text === '<<' ? [] : [{ key, value }]));
    // If a key is repeated, Kubernetes, k3s and Ansible use the last value.
    const last = new Map(own.map((entry) => [entry.key.text, entry])).values();
    const taken = all.flatMap(({ key, value }) => (key?.text === '<<' ? [value, ...value.items()] : []));
    return [...last, ...taken.flatMap((part) => part.#entries(seen))];
  }

  #lineOf(offset = 0): number {
    return this.#source.linesBefore + this.#source.lines.linePos(offset).line;
  }
}
