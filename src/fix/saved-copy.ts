/**
 * Saves what a member has before its data go, in the folder where bench runs, and looks whether the file can be restored. A member
 * that is replaced may be the last one with some of its keys.
 */
import { constants } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { messageOf } from '../base/failure.ts';
import { formatBytes, formatNumber } from '../base/figures.ts';
import { gatherBackup } from '../collect/backup.ts';
import type { MemberEvidence } from '../collect/cluster-evidence.ts';
import { snapshotFile } from '../checks/repairs/print-steps.ts';
import { type StepContext, stuck } from './procedure.ts';

/** Returns where it is, and what it has. Throws a Failure unless all of it is there, so that nothing is removed after that. */
export async function saveCopy({ cluster, tell }: StepContext, member: MemberEvidence): Promise<string> {
  const path = resolve(snapshotFile({ checkedAt: new Date().toISOString() }, member));
  try {
    let bytes = 0;
    await writeWhole(path, cluster.snapshot(member), (chunkBytes) => {
      bytes += chunkBytes;
      tell(`saving the data of ${member.name}: ${formatBytes(bytes)}`);
    });
  } catch (thrown) {
    throw stuck(
      `the data of ${member.name} cannot be saved to ${path}: ${messageOf(thrown)}`,
      'start bench in a folder with room for them',
    );
  }
  const { value: saved } = await gatherBackup(path);
  const isOfMember = saved?.hasDamagedPages === true && saved.hasHash; // another copy would have the same damage
  if (saved === null || !saved.hasHash || (saved.damage !== null && !isOfMember))
    throw stuck(`${path} cannot be restored: ${saved?.damage ?? 'it has no hash'}`, 'run this again');
  const whole =
    saved.damage === null ? '' : `; ${member.name} itself is damaged, and it has what is left: ${saved.damage}`;
  return `saved as ${path}: ${formatBytes(saved.bytes)}, revision ${formatNumber(saved.revision ?? 0)}${whole}`;
}

/** Under another name until it is complete and synced. It has everybody's keys, so it is for its owner alone. */
async function writeWhole(
  path: string,
  chunks: AsyncIterable<Uint8Array>,
  wrote: (bytes: number) => void,
): Promise<void> {
  const part = `${path}.part`;
  const file = await open(part, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL, 0o600);
  try {
    for await (const chunk of chunks) {
      await file.writeFile(chunk);
      wrote(chunk.length);
    }
    await file.sync();
    await rename(part, path);
  } finally {
    await file.close();
    await rm(part, { force: true });
  }
}
