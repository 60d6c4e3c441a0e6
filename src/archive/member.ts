/** What the tar and zip readers yield. */
import type { Chunks } from './chunks.ts';

/** A regular file in a container. Its content may be compressed, or be another container. */
export interface Member {
  /** Relative to the container, as the container spells it. */
  readonly name: string;
  readonly sizeBytes: number | null;
  readonly modifiedMs: number | null;
  /** Valid until the next member is requested. */
  readonly read: () => Chunks;
}
