/** Hashing crashes etcd on a corrupt page, but a snapshot does not. So the voters that the quorum needs are first checked by snapshot. */
import { rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { majorityOf } from '../checks/directories/words.ts';
import { gatherBackup } from '../collect/backup.ts';
import type { Answer } from '../collect/server-calls.ts';
import { writeCopy } from './saved-copy.ts';

export class PageCheck {
  /** By member ID. A member that has survived one hash needs no check later. */
  readonly #isCorrupt = new Map<string, boolean>();

  isCorrupt(memberId: string): boolean {
    return this.#isCorrupt.get(memberId) === true;
  }

  async mayHash(
    voters: readonly Answer[],
    voterCount: number,
    snapshotOf: (voter: Answer) => Promise<AsyncIterable<Uint8Array>>,
  ): Promise<boolean> {
    const connected = voters.filter(({ status }) => status.value?.leaderId);
    const areNeeded = connected.length === majorityOf(voterCount);
    for (const voter of connected.filter(({ memberId }) => !this.#isCorrupt.has(memberId))) {
      // Without the permission or the space for a snapshot, the comparison matters more than this rare fault.
      const isCorrupt =
        areNeeded &&
        (await snapshotOf(voter)
          .then(hasCorruptPage)
          .catch(() => false));
      this.#isCorrupt.set(voter.memberId, isCorrupt);
    }
    return !connected.some(({ memberId }) => this.isCorrupt(memberId));
  }
}

async function hasCorruptPage(snapshot: AsyncIterable<Uint8Array>): Promise<boolean> {
  const directory = await mkdtemp(join(tmpdir(), 'quorumbench-pages-'));
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  process.once('exit', remove);
  try {
    const path = join(directory, 'snapshot.db');
    await writeCopy(path, snapshot);
    return (await gatherBackup(path)).value?.hasDamagedPages === true;
  } finally {
    process.off('exit', remove);
    remove();
  }
}
