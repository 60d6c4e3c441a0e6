/** Finds saved responses of etcd's /metrics. */
import type { Parsed } from './parsed.ts';

export interface SavedScrape {
  /** Unix time. Null unless the text shows when it was taken. */
  readonly atMs: number | null;
  /** In the Prometheus text format. */
  readonly text: string;
}

export function parseScrapes(text: string, _path: string): Parsed<SavedScrape> {
  return { items: [], rest: text };
}
