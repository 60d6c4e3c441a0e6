/** Finds Pod and Event objects in JSON and YAML. Dumps have tens of megabytes, so only the parts that mention etcd are parsed. */
import { parseDocument } from 'yaml';
import { formatNumber } from '../../base/figures.ts';
import { type Block, indentOf } from './block.ts';
import { etcdPodsIn } from './objects.ts';
import type { EtcdPod } from './pod.ts';

/** The YAML parser is slow. An OpenShift etcd pod, the largest known, has 35 kB. */
const yamlObjectCharsMax = 500_000;

function podsIn(source: string, parse: (source: string) => unknown): readonly EtcdPod[] {
  if (!source.includes('etcd') || !/phase|containerStatuses|involvedObject|regarding/.test(source)) return [];
  try {
    return etcdPodsIn(parse(source));
  } catch {
    return [];
  }
}

/** The outermost complete values. Of a truncated list, these are the items before the cut. */
export function jsonBlocks(lines: readonly string[]): readonly Block[] {
  const values: { start: number; end: number }[] = [];
  let open: number[] = [];
  lines.forEach((line, i) => {
    const trimmed = line.trim();
    if (trimmed === '') return;
    if (!/^(?:["{}[\]]|[\d.-]+,?$|true|false|null)/.test(trimmed)) open = [];
    else if (/^[{[].*[}\]]$/.test(trimmed) && trimmed.includes('"metadata"')) values.push({ start: i, end: i + 1 });
    else if (/[{[]$/.test(trimmed)) open.push(i);
    else if (/^[}\]]/.test(trimmed) && open.length > 0) {
      const start = open.pop()!;
      while ((values.at(-1)?.start ?? -1) > start) values.pop();
      values.push({ start, end: i + 1 });
    }
  });
  return values.map(({ start, end }) => {
    const source = lines.slice(start, end).join('\n').trim();
    // The items of a list that is truncated after them are still preceded by their key.
    return { start, end, pods: podsIn(source.replace(/^"items": |,$/g, ''), JSON.parse) };
  });
}

export function yamlBlocks(lines: readonly string[]): readonly Block[] {
  const blocks: Block[] = [];
  for (let start = 0; start < lines.length; start++) {
    if (!/^\s*(?:- )?(?:apiVersion|kind): /.test(lines[start]!)) continue;
    const end = endOfDocument(lines, start);
    const objects = objectsOf(lines.slice(start, end));
    const pods = objects.flatMap((source) => (source.length > yamlObjectCharsMax ? [] : podsIn(source, parseYaml)));
    const isCut = objects.some((source) => source.length > yamlObjectCharsMax && /^[ -]*kind: Pod$/m.test(source));
    blocks.push({
      start,
      end,
      pods,
      ...(isCut && { exceeded: `${formatNumber(yamlObjectCharsMax)} characters in one pod` }),
    });
    start = end - 1;
  }
  return blocks;
}

function parseYaml(source: string): unknown {
  return parseDocument(source, { uniqueKeys: false, prettyErrors: false, logLevel: 'silent' }).toJS();
}

/** A document ends at a separator, at a second `apiVersion`, or at other output. */
function endOfDocument(lines: readonly string[], start: number): number {
  const indent = indentOf(lines[start]!);
  let hasVersion = false;
  for (let i = start; i < lines.length; i++) {
    const line = lines[i]!.trimStart();
    if (line === '' || indentOf(lines[i]!) > indent) continue;
    const isVersion = line.startsWith('apiVersion:');
    if (indentOf(lines[i]!) < indent || !/^(?:- |[a-z]\w*:(?: |$))/.test(line) || (isVersion && hasVersion)) return i;
    hasVersion ||= isVersion;
  }
  return lines.length;
}

/** Splits a list into its items, without parsing it. */
function objectsOf(document: readonly string[]): readonly string[] {
  const indent = indentOf(document[0]!);
  const first = document.findIndex((line) => indentOf(line) === indent && line.trim() === 'items:') + 1;
  const dash = /^\s*- /.exec(document[first] ?? '')?.[0];
  if (dash === undefined) return [document.join('\n')];
  const items: string[][] = [];
  for (const line of document.slice(first)) {
    if (line.startsWith(dash)) items.push([line]);
    else if (indentOf(line) >= dash.length || line.trim() === '') items.at(-1)!.push(line);
    else break;
  }
  return items.map((item) => item.join('\n'));
}
