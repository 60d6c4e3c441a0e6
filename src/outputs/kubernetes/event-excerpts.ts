/** Reads the events of `kubectl describe pod` without the rest of the description. Their header and indentation are optional. */
import type { Block } from './block.ts';
import { eventOf, isEventRow } from './describe.ts';
import { type PodEvent, podWith, unnamedPod } from './pod.ts';
import { isServerName } from './servers.ts';

const lineCharsMax = 4_096;
const header = /^(?:Events:|Type Reason Age\b.*|-+(?: -+)+)$/;

/** The events that follow one command, `Name:` or `Events:` line. */
interface Excerpt {
  name: string | null;
  namespace: string | null;
  readonly rows: number[];
  readonly events: PodEvent[];
}

/** `described` are the blocks whose events have already been read. */
export function eventExcerptBlocks(lines: readonly string[], described: readonly Block[]): readonly Block[] {
  const ends = new Map(described.map(({ start, end }) => [start, end]));
  const excerpts: Excerpt[] = [];
  const begin = (name: string | null, namespace: string | null): Excerpt => {
    excerpts.push({ name, namespace, rows: [], events: [] });
    return excerpts.at(-1)!;
  };
  let excerpt = begin(null, null);
  let describedUntil = 0;
  lines.forEach((original, i) => {
    describedUntil = ends.get(i) ?? describedUntil;
    if (!/Normal|Warning|Name|Events:|Reason|--|kubectl |oc |describe /.test(original)) return;
    const line = original.slice(0, lineCharsMax).trim().replace(/\s+/g, ' ');
    if (isEventRow(line) || header.test(line)) {
      if (line === 'Events:' && excerpt.rows.length > 0) excerpt = begin(null, null);
      excerpt.rows.push(i);
      if (i >= describedUntil) excerpt.events.push(...eventOf(line));
    } else if (/^Name: \S+$/.test(line)) excerpt = begin(line.slice('Name: '.length), null);
    else if (/^Namespace: [a-z\d-]+$/.test(line)) excerpt.namespace = line.slice('Namespace: '.length);
    else if (/\b(?:kubectl|oc|k) /.test(line))
      excerpt = begin(describedPod(line), / (?:-n|--namespace)[ =]?([a-z\d-]+)/.exec(line)?.[1] ?? null);
  });
  return excerpts.flatMap(blocksOf);
}

function describedPod(command: string): string | null {
  const words = command.replace(/ (?:-n|--namespace|--context|--kubeconfig|-l)[ =]\S+/g, '');
  return / describe (?:pods?|po)[ /]([a-z\d][a-z\d.-]*)/.exec(words)?.[1] ?? null;
}

function blocksOf({ rows, events, ...known }: Excerpt): readonly Block[] {
  const messages = events.map(({ message }) => message).join(' ');
  const mentioned = (
    /\bpod "?(?<name>[a-z\d.-]+)_(?<namespace>[a-z\d-]+)\(/.exec(messages) ??
    /\bassigned (?<namespace>[a-z\d-]+)\/(?<name>[a-z\d.-]+) to /.exec(messages)
  )?.groups;
  const name = mentioned?.['name'] ?? known.name ?? unnamedPod;
  const namespace = mentioned?.['namespace'] ?? known.namespace;
  const isEtcd = name === unnamedPod ? /\bcontainer:? "?etcd(?![\w-])/i.test(messages) : isServerName(name);
  if (events.length === 0 || !isEtcd) return [];
  const pod = podWith({ source: 'events', name, namespace, events });
  return rows.map((start, i) => ({ start, end: start + 1, pods: i === 0 ? [pod] : [] }));
}
