/** The files that `bench check` is given: a bundle, settings, a backup. */
import { stat } from 'node:fs/promises';
import { Failure, systemCodeOf, systemReason } from '../base/failure.ts';
import { formatBytes } from '../base/figures.ts';
import { readStdin, readWhole } from '../base/files.ts';
import type { SnapshotEvidence } from '../checks/backup/backup-verdict.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import { gatherBackup } from '../collect/backup.ts';
import { snapshotContents } from '../collect/contents.ts';
import { unseen } from '../collect/seen.ts';
import type { ConfigEvidence } from '../collect/settings.ts';
import { tellWaiting } from './output.ts';

export async function openBundle(path: string): Promise<Evidence> {
  const { bundleBytesMax, readBundle } = await import('./check-bundle.ts');
  return readBundle(await contentOf(path, bundleBytesMax), path);
}

export async function examineBackup(path: string, withContents: boolean): Promise<SnapshotEvidence> {
  const backup = await gatherBackup(path);
  const { file = '', damage = '', packing = null } = backup.value ?? {};
  const read = (): SnapshotEvidence['contents'] =>
    packing === null ? snapshotContents(file) : unseen('the backup is compressed; decompress it first');
  const contents = withContents && damage === null ? read() : null;
  return { checkedAt: new Date().toISOString(), backup, contents };
}

export async function readConfig(path: string): Promise<ConfigEvidence> {
  const { configBytesMax, configurationsBelow, configurationsIn } = await import('../collect/config-files.ts');
  if (path === '-') return readPastedConfig();
  const isFolder = (await stat(path).catch(() => null))?.isDirectory() === true;
  const found = isFolder
    ? await configurationsBelow(path)
    : await configurationsIn(
        await contentOf(path, configBytesMax, 'pass only the part of the file that starts etcd'),
        path,
      );
  return { checkedAt: new Date().toISOString(), name: path, ...found };
}

async function readPastedConfig(): Promise<ConfigEvidence> {
  const { configBytesMax, configurationsIn, noOtherFiles } = await import('../collect/config-files.ts');
  const name = 'standard input';
  tellWaiting('the configuration');
  const text = await readStdin(configBytesMax);
  if (text.length > configBytesMax) {
    throw new Failure('CHECK_FILE', `${name} is larger than ${formatBytes(configBytesMax)}`, {
      remedy: 'pass only the part that starts etcd',
    });
  }
  const found = await configurationsIn(Buffer.from(text), name, noOtherFiles);
  return { checkedAt: new Date().toISOString(), name, ...found };
}

/** `smaller`: what to do about a file that is too large. */
async function contentOf(path: string, bytesMax: number, smaller: string | null = null): Promise<Buffer> {
  try {
    return await readWhole(path, bytesMax);
  } catch (thrown) {
    const isTooLarge = systemCodeOf(thrown) === null;
    const remedy = (isTooLarge ? smaller : null) ?? 'pass another file, or check a cluster with --endpoints';
    throw new Failure('CHECK_FILE', `${path} cannot be read: ${systemReason(thrown)}`, { remedy });
  }
}
