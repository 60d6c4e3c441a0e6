/** What came of `bench check --backup --try`. It has no keys or values. */

export type TriedRestore = Restored | Refused | Untried;

/** A server has started from the backup, and all its keys were read. */
export interface Restored {
  readonly outcome: 'restored';
  /** `etcd 3.6.4` or `bench node`. */
  readonly server: string;
  /** Why it was no etcd; null if it was one. */
  readonly whyNoEtcd: string | null;
  /** From the start of the restore until the server answered. */
  readonly restoreMs: number;
  /** How many keys the server has returned. */
  readonly keys: number;
  readonly keysInFile: number;
  /** Whether all have the value, revisions and lease that the file has. */
  readonly isSame: boolean;
  /** The newest time in an object of Kubernetes; null if there is none. */
  readonly newestAt: string | null;
  /** `NOSPACE`, `CORRUPT`: a restore keeps them. */
  readonly alarms: readonly string[];
}

/** An etcd of the backup's own release does not restore it, though it restores an empty database. */
export interface Refused {
  readonly outcome: 'refused';
  readonly server: string;
  /** What the program said, which may name a key; null in a bundle. */
  readonly words: string | null;
}

/** Nothing is known: the reason may lie in this machine or its programs. */
export interface Untried {
  readonly outcome: 'untried';
  readonly why: string;
  readonly words: Refused['words'];
  /** Null if another check says what to do. */
  readonly remedy: string | null;
}

export function untried(why: string, remedy: string | null, words: string | null = null): Untried {
  return { outcome: 'untried', why, words, remedy };
}
