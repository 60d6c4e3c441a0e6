/** The data directories that `bench check --backup` is given. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Failure } from '../base/failure.ts';
import { isBareDirectory } from '../collect/backup.ts';
import { type DirectoryEvidence, gatherDirectories } from '../collect/directories.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { TypedFlags } from './flags.ts';

/** Those about the answer. All others ask something else. */
const taken = ['backup', 'json', 'all', 'html', 'junit', 'bundle'];

export async function examineDirectories(flags: TypedFlags): Promise<Evidence> {
  const lost = flags.names.find((name) => !taken.includes(name));
  if (lost !== undefined)
    throw new Failure('USAGE', `--${lost} cannot be combined with more than one --backup`, {
      remedy: `remove --${lost}, or pass a single --backup`,
    });
  const directories = await gatherDirectories(flags.all('backup'));
  const running = directories.find(({ isRunning }) => isRunning);
  if (running !== undefined)
    throw new Failure('BACKUP', `${running.path} is in use by a running etcd`, {
      remedy: 'stop that etcd first, or check the running cluster with --endpoints',
    });
  return { kind: 'directories', evidence: { checkedAt: new Date().toISOString(), directories } };
}

/** For one `--backup`: nothing unless it is the data directory of a member that is down, with a log. */
export async function logBeside(path: string): Promise<{ readonly directory?: DirectoryEvidence }> {
  if (!(await isBareDirectory(path))) return {};
  const directory = (await gatherDirectories([path]))[0]!;
  return directory.isRunning || !existsSync(join(directory.path, 'member/wal')) ? {} : { directory };
}
