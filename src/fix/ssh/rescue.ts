/** etcd on deleted files crashes within 30 s. Its data is saved before anything else is read, and may take all free space. */
import { join } from 'node:path';
import { groupBy } from '../../base/group-by.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { rethrowAsNoSpace } from '../local-space.ts';
import { writeAtomically } from '../saved-copy.ts';
import type { Server } from './server.ts';

/** A member that runs on deleted files, and whose data no other member serves from a disk. */
export interface Endangered {
  readonly host: string;
  readonly server: Server;
  /** Null unless it serves. */
  readonly clusterId: string | null;
  readonly revision: number;
}

export type Rescue = (members: readonly Endangered[]) => Promise<void>;

/** The result saves each host only once, and one snapshot for the members of a cluster that have the same revision. */
export function rescuer(directory: string, id: string, warn: (line: string) => void): Rescue {
  const saved = new Set<string>();
  let count = 0;
  return async (members) => {
    const newestFirst = members.filter(({ host }) => !saved.has(host)).sort((a, b) => b.revision - a.revision);
    const groups = groupBy(newestFirst, ({ host, clusterId, revision }) => `${clusterId ?? host} ${revision}`);
    for (const group of groups.values()) {
      const [hosts, path] = [group.map(({ host }) => host), join(directory, `rescued-${id}-${++count}.db`)];
      await writeAtomically(path, group[0]!.server.snapshot()).catch((thrown: unknown) =>
        rethrowAsNoSpace(directory, thrown),
      );
      for (const host of hosts) saved.add(host);
      warn(text.rescued({ hosts, path }));
    }
  };
}
