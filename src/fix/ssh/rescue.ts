/** etcd on deleted files crashes within 30 s. Its download may then be the last copy, so it must outlast a refusal or a prompt. */
import { link } from 'node:fs/promises';
import { join } from 'node:path';
import { syncPath } from '../../base/files.ts';
import { groupBy } from '../../base/group-by.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { type HostState, isOnDisk } from '../controller/state.ts';

/** Returns a function that hard-links each such download into `directory`, which must be on the file system of the downloads. */
export function rescuer(
  directory: string,
  id: string,
  warn: (line: string) => void,
): (hosts: readonly HostState[]) => Promise<void> {
  const kept = new Set<string>();
  return async (all) => {
    const endangered = all.filter(
      ({ isUnlinked, data, quorum }) => isUnlinked && data !== null && (quorum === null || !isOnDisk(quorum, all)),
    );
    for (const [file, hosts] of groupBy(endangered, ({ data }) => data!.file)) {
      if (kept.has(file)) continue;
      const path = join(directory, `rescued-${id}-${kept.add(file).size}.db`);
      await link(file, path);
      await syncPath(directory);
      warn(text.rescued({ hosts, path }));
    }
  };
}
