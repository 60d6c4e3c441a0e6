/** What the readers of directories, tar and zip have in common. */
import type { Chunks } from './chunks.ts';

/** A regular file in a container. Its content may be compressed, or be another container. */
export interface Member {
  /** Relative to the container, as the container spells it. */
  readonly name: string;
  readonly sizeBytes: number;
  readonly modifiedMs: number | null;
  /** Valid until the next member is requested. */
  readonly read: () => Chunks;
}
