/** Saved evidence from the text of dmesg, df and fio. */
import type { SavedInput } from '../../../src/checks/view/saved-cluster.ts';
import { parseHost } from '../../../src/outputs/host/parse-host.ts';

export const collectedAt = '2026-03-01T10:30:00.000Z';

export function hostFiles(text: string, node: string | null = null, path = 'host.txt'): SavedInput {
  const hosts = parseHost(text).items.map((item) => ({ ...item, file: 0 }));
  const files = [{ path, uses: ['hosts'], problem: null, node, modifiedMs: null }] as const;
  const others = { collectors: [], ignoredFiles: 0, etcdctl: [], scrapes: [], pods: [], clientErrors: [] };
  return { checkedAt: collectedAt, saved: { collectedAt, files, hosts, ...others } };
}

/** `rows` follow the header of `df -h`. */
export function df(...rows: readonly string[]): string {
  return ['Filesystem      Size  Used Avail Use% Mounted on', ...rows, ''].join('\n');
}
