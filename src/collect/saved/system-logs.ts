/** sos saves the journal of etcd's unit only on the Red Hat family. Elsewhere, etcd's lines are among those of all services. */
import type { Entry } from '../../archive/entry.ts';
import { formatBytes } from '../../base/figures.ts';
import type { OnCut } from '../cut.ts';
import { partsOf } from '../log-sources.ts';
import { placeOf, systemLog, unitJournal } from './layouts.ts';
import { sniffBytes, Tail } from './streams.ts';

/** For each node. */
const keptBytesMax = 32 * 2 ** 20;
/** The journal of a unit that does not exist has only a header. */
const emptyJournalBytesMax = 200;
/** What `journalctl --unit etcd` would show. */
const unitLines =
  /^(?:\S+ +){2,4}(?:etcd(?:\[\d+\])?: |systemd\[1\]: (?:[A-Za-z ]{1,20} )?etcd(?:\.service|\.| |$)).*\n?/gm;

/**
 * The system logs of a node overlap, and come in any order. Yields etcd's lines from the one that has the most, after all other
 * entries, and only if the node has no log of etcd alone.
 */
export async function* withSystemLogsReduced(
  entries: AsyncIterable<Entry>,
  input: string,
  onCut: OnCut,
): AsyncGenerator<Entry> {
  const longest = new Map<string | null, Reduced>();
  const covered = new Set<string | null>();
  for await (const entry of entries) {
    const path = `/${entry.path.replaceAll('\\', '/')}`;
    const { node } = placeOf(entry.path, input);
    if (entry.isNamed || !systemLog.test(path)) {
      if (unitJournal.test(path) && (entry.sizeBytes ?? Infinity) > emptyJournalBytesMax) covered.add(node);
      yield entry;
    } else if (!covered.has(node)) {
      const reduced = await reduce(entry);
      if (reduced.sizeBytes! > (longest.get(node)?.sizeBytes ?? 0)) longest.set(node, reduced);
    }
  }
  for (const [node, entry] of longest) {
    if (covered.has(node)) continue;
    if (entry.isCut) onCut({ kind: 'onlyEnd', path: entry.path, limit: formatBytes(keptBytesMax) });
    yield entry;
  }
}

type Reduced = Entry & { readonly isCut: boolean };

async function reduce(entry: Entry): Promise<Reduced> {
  const tail = new Tail(keptBytesMax);
  for await (const part of partsOf(entry.read()))
    tail.add(Buffer.from(part.toString().match(unitLines)?.join('') ?? ''));
  const content = Buffer.from(tail.text);
  async function* read(): AsyncGenerator<Buffer> {
    for (let at = 0; at < content.length; at += sniffBytes) yield content.subarray(at, at + sniffBytes);
  }
  return { ...entry, sizeBytes: content.length, read, isCut: tail.isCut };
}
