/** `bench check FILE…`: reads files, directories and archives, and recognizes each file by its content. */
import { buffer } from 'node:stream/consumers';
import { entriesOf } from '../archive/entries.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { FromFile, SavedFile } from '../collect/saved/saved-evidence.ts';
import { parseClientErrors } from '../outputs/client-errors.ts';
import { parseEtcdctl } from '../outputs/etcdctl/parse-etcdctl.ts';
import { parseHost } from '../outputs/host/parse-host.ts';
import { parsePods } from '../outputs/kubernetes/parse-pods.ts';
import type { Parser } from '../outputs/parsed.ts';
import { parseScrapes } from '../outputs/scrapes.ts';
import type { Typed } from './flags.ts';

export async function gatherSaved({ positional }: Typed): Promise<Evidence> {
  const files: SavedFile[] = [];
  const texts: string[] = [];
  for (const given of positional)
    for await (const entry of entriesOf(given, { wants: () => true, onUnreadable() {}, onBytes() {} })) {
      files.push({ path: entry.path, uses: [], problem: null, node: null, modifiedMs: entry.modifiedMs });
      texts.push((await buffer(entry.read())).toString());
    }
  const all = <Item>(parse: Parser<Item>): FromFile<Item>[] =>
    texts.flatMap((text, file) => parse(text, files[file]!.path).items.map((item) => ({ ...item, file })));
  const saved = {
    ...{ collectedAt: null, collectors: [], files, ignoredFiles: 0 },
    ...{ etcdctl: all(parseEtcdctl), scrapes: all(parseScrapes), pods: all(parsePods) },
    ...{ hosts: all(parseHost), clientErrors: all(parseClientErrors) },
  };
  return { kind: 'saved', checkedAt: new Date().toISOString(), saved };
}
