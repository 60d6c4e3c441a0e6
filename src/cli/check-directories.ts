/** The snapshot or the data directories that `bench check --backup` is given. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Failure } from '../base/failure.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import { isBareDirectory } from '../collect/backup.ts';
import { type DirectoryEvidence, gatherDirectories } from '../collect/directories.ts';
import { examineBackup } from './check-files.ts';
import type { Typed, TypedFlags } from './flags.ts';

export async function gatherBackups({ flags }: Typed, { cluster }: Evidence): Promise<Evidence> {
  const [path, ...others] = flags.all('backup');
  if (others.length > 0) return examineDirectories(flags);
  if (cluster?.backup) return {};
  return { backup: await examineBackup(path!, flags.has('contents')), ...(await logBeside(path!)) };
}

async function examineDirectories(flags: TypedFlags): Promise<Evidence> {
  const directories = await gatherDirectories(flags.all('backup'));
  const running = directories.find(({ isRunning }) => isRunning);
  if (running !== undefined)
    throw new Failure('BACKUP', `${running.path} is in use by a running etcd`, {
      remedy: 'stop that etcd first, or check the running cluster with --endpoints',
    });
  return { directories: { checkedAt: new Date().toISOString(), directories } };
}

/** For one `--backup`: nothing unless it is the data directory of a member that is down, with a log. */
export async function logBeside(path: string): Promise<{ readonly directory?: DirectoryEvidence }> {
  if (!(await isBareDirectory(path))) return {};
  const directory = (await gatherDirectories([path]))[0]!;
  return directory.isRunning || !existsSync(join(directory.path, 'member/wal')) ? {} : { directory };
}
