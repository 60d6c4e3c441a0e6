/** The choice among data directories goes by what etcd could start from. Corrupt or renamed files in them may have later writes. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { shellLine } from '../base/shell-line.ts';
import { type Choice, lackOf, type Stored } from '../checks/directories/choice.ts';
import { lastOf, writesAfter } from '../checks/directories/logs.ts';
import { faultOf, labelOf } from '../checks/directories/words.ts';
import { revisionOf } from '../collect/backup.ts';
import type { DirectoryEvidence } from '../collect/directories.ts';
import { text } from '../troubles/text/restore.gen.ts';
import { refused } from './procedure.ts';
import { withSalvage } from './salvage-directory.ts';
import { walIn } from './ssh/read-copy.ts';

/** Throws a Failure if any of the directories may have writes that a start or a restore of `best` would lose. */
export async function demandNewest(
  directories: readonly DirectoryEvidence[],
  { newest, way, isProven }: Choice,
  best: Stored,
): Promise<void> {
  const [database, log] = [best.database.value, way.is === 'database' ? null : best.log.value];
  const index = log ? lastOf(log).index : database.appliedIndex;
  const revision = database.revision + (log ? writesAfter(log, database.appliedIndex) : 0);
  const isAhead = async (corrupt: DirectoryEvidence): Promise<boolean> => {
    if (corrupt.log.value) return !isProven && corrupt === newest && lackOf(best, newest, log === null) !== null;
    const readable = await walIn(corrupt.path, true);
    if (readable && writesAfter(readable.log, index) > 0) return true;
    if (corrupt.database.value) return false;
    return withSalvage(corrupt.path, null, (result) => Promise.resolve(result.revision > revision), corrupt);
  };
  const { corruptAhead, corruptAheadRemedy, copyAhead, copyAheadRemedy } = text.directories;
  for (const each of directories.filter(({ isRunning }) => !isRunning)) {
    for (const file of await otherDatabasesIn(each.path))
      if ((await revisionOf(file)) > revision) throw refused(copyAhead({ file }), copyAheadRemedy);
    if (faultOf(each) === null || !(await isAhead(each))) continue;
    const command = shellLine(['bench', 'fix', 'salvage', each.path, '--out', 'salvaged.db']);
    throw refused(corruptAhead({ label: labelOf(directories, each) }), corruptAheadRemedy({ command }));
  }
}

/** Such as `backup.db`, `member.bak/snap/db` and `member/snap/db.bak`. */
const databaseName = /^[^/]+\.db$|\/db[^/]*$/;
/** etcd's own files, and the data that an unfinished restore has staged with a bumped revision. */
const ownName = /^member\/snap\/db($|\.tmp)|^(restored|abandoned)-\d+\//;

async function otherDatabasesIn(directory: string): Promise<readonly string[]> {
  const names = await readdir(directory, { recursive: true }).catch(() => []);
  return names.filter((name) => databaseName.test(name) && !ownName.test(name)).map((name) => join(directory, name));
}
