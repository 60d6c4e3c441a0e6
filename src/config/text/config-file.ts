/** The lines of etcd's own configuration file, in YAML or JSON. */
import { type Document, isMap as isYamlMap, isScalar, LineCounter } from 'yaml';
import { parseConfigYaml } from '../../flags/config-yaml.ts';
import { fileEntries, isMap } from '../../flags/file-keys.ts';
import type { Placed } from '../launch.ts';
import { maskedTemplates } from './templates.ts';

export interface ConfigLine extends Pick<Placed, 'file' | 'line'> {
  /** With those of the groups around it: `client-transport-security.cert-file`. */
  readonly key: string;
  /** By the type of YAML. */
  readonly value: unknown;
}

export interface ConfigLines {
  /** In the order in which etcd reads them: the last one counts of those with the same key. */
  readonly lines: readonly ConfigLine[];
  /** Why it is no YAML, or no map; null if it is. */
  readonly fault: Placed | null;
}

export function configLines({ text, file, line: firstLine }: Placed): ConfigLines {
  const counter = new LineCounter();
  const { masked, restored } = maskedTemplates(text);
  const parsed = parseConfigYaml(masked, counter);
  const placeAt = (line: number): Pick<Placed, 'file' | 'line'> => ({
    file,
    line: firstLine === null ? null : firstLine + line - 1,
  });
  if ('fault' in parsed) return { lines: [], fault: { text: parsed.fault.message, ...placeAt(parsed.fault.line) } };
  const { root, document } = parsed;
  if (!isMap(root)) {
    const isEmpty = root === null || root === undefined;
    return { lines: [], fault: isEmpty ? null : { text: 'it is no list of settings', ...placeAt(1) } };
  }
  const lines = fileEntries(root).map(({ path, key, value }) => ({
    key,
    value: typeof value === 'string' ? restored(value) : value,
    ...placeAt(counter.linePos(offsetOf(document, path)).line),
  }));
  return { lines, fault: null };
}

/** Where the key stands; 0 if another part of the file brings it, with `<<`. */
function offsetOf(document: Document, path: readonly string[]): number {
  const parent = path.length === 1 ? document.contents : document.getIn(path.slice(0, -1), true);
  const key = isYamlMap(parent) ? parent.items.findLast(({ key }) => String(key) === path.at(-1))?.key : null;
  return (isScalar(key) && key.range?.[0]) || 0;
}
