/**
 * Parses the text of etcd's configuration file (YAML or JSON) the way go-yaml does, and reports when a document exceeds
 * a limit of our own parser. This file is separate from file-values.ts because the `yaml` package takes 30 ms to load.
 */
import { type Document, type LineCounter, parseDocument, type Tags, type YAMLError } from 'yaml';
import { messageOf } from '../base/failure.ts';
import { yamlReason } from '../base/yaml-reason.ts';
import { excessIn } from './yaml-limits.ts';

export type ParsedFile = { readonly document: Document; readonly root: unknown } | { readonly fault: YamlFault };

export interface YamlFault {
  readonly message: string;
  readonly line: number;
  /** The document is too deep or too large for our parser, although etcd may accept it. */
  readonly isLimit: boolean;
}

export const aliasesMax = 100;

export function parseConfigYaml(text: string, lineCounter?: LineCounter): ParsedFile {
  const excess = excessIn(text);
  if (excess !== null) {
    const { line, what } = excess;
    return { fault: { message: `error converting YAML to JSON: yaml: line ${line}: ${what}`, line, isLimit: true } };
  }
  const document = parseDocument(text, {
    version: '1.1',
    customTags: withGoFloats,
    uniqueKeys: false,
    prettyErrors: true,
    logLevel: 'silent',
    ...(lineCounter === undefined ? {} : { lineCounter }),
  });
  const [error] = document.errors;
  if (error !== undefined) return { fault: yamlFault(error) };
  try {
    const root: unknown = document.toJS({ maxAliasCount: aliasesMax });
    JSON.stringify(root); // throws if an anchor contains itself
    return { document, root };
  } catch (thrown) {
    const reason = yamlLimit(messageOf(thrown)) ?? excessive;
    return { fault: { message: `error converting YAML to JSON: yaml: ${reason}`, line: 1, isLimit: true } };
  }
}

/** Our parser reads `e1` and `.` as floats. go-yaml requires a digit before the exponent, so they are valid member names and paths. */
function withGoFloats(tags: Tags): Tags {
  return tags.map((tag) => {
    if (typeof tag === 'string' || tag.collection !== undefined || !tag.tag.endsWith(':float')) return tag;
    return { ...tag, test: new RegExp(`(?![-+]?\\.?(?:[eE]|$))${tag.test!.source}`) };
  });
}

const excessive = 'document contains excessive aliasing'; // go-yaml's wording

/**
 * Identifies an error message as a parser limit: nesting that is too deep, or excessive aliasing. Returns null for
 * other errors.
 */
export function yamlLimit(message: string): string | null {
  if (message.startsWith('Maximum call stack size exceeded')) return 'it is nested too deeply';
  if (message.startsWith('Converting circular structure')) return 'an anchor contains itself';
  return message.startsWith('Excessive alias count') ? excessive : null;
}

/** Formats an error like go-yaml does, but with the reason that our parser gave. */
function yamlFault(error: YAMLError): YamlFault {
  const line = error.linePos?.[0].line ?? 1;
  const limit = yamlLimit(error.message);
  return {
    message: `error converting YAML to JSON: yaml: line ${line}: ${limit ?? yamlReason(error.message)}`,
    line,
    isLimit: limit !== null,
  };
}
