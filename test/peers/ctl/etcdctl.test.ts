/**
 * Runs the same command lines with etcdctl on one fresh server, and with `bench ctl` (invoked as etcdctl) on another.
 * Their output and exit codes must be equal, except for ids and times. The reference is version 3.5.1, and 3.7.4 for
 * features that 3.5.1 lacks.
 */
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { main, start } from '../../tools/bench.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { etcd35, etcd37 } from '../../tools/releases.ts';
import { keysAndLeases, locksAndMirrors, newerFlags, usersAndRoles } from './lines.ts';

interface Printed {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: string;
}

interface Both {
  readonly theirs: readonly Printed[];
  readonly ours: readonly Printed[];
}

const groups = { keysAndLeases, locksAndMirrors, usersAndRoles, newerFlags };
const names = Object.keys(groups) as readonly (keyof typeof groups)[];
const printed = new Map<string, Both>();
let folder: string;

const releaseOf = (name: keyof typeof groups): typeof etcd35 => (name === 'newerFlags' ? etcd37 : etcd35);

/** Starting a program takes most of the time, so that all groups run side by side. */
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-ctl-'));
  await Promise.all(
    names.map(async (name) => {
      const [theirs, ours] = await Promise.all([
        printedBy(
          releaseOf(name).etcdctl,
          { home: join(folder, `${name}-theirs`), other: join(folder, `${name}-ours`) },
          name,
        ),
        printedBy(main, { home: join(folder, `${name}-ours`), other: join(folder, `${name}-theirs`) }, name),
      ]);
      printed.set(name, { theirs, ours });
    }),
  );
}, 240_000);

afterAll(() => rm(folder, { recursive: true, force: true }));

/** On a server of its own. One shell runs all lines, so that a line can use the lease of an earlier one. */
async function printedBy(
  program: string,
  { home, other }: { readonly home: string; readonly other: string },
  group: keyof typeof groups,
): Promise<readonly Printed[]> {
  const lines = groups[group];
  await mkdir(home);
  await symlink(program, join(home, 'etcdctl'));
  const script = lines.map((line, i) => `{ ${line}\n} >${i}.out 2>${i}.err </dev/null\necho $? >${i}.code`);
  await writeFile(join(home, 'script'), script.join('\n'));
  const server = await startEtcd({ binary: releaseOf(group).etcd });
  try {
    const env = {
      ...cleanEnvironment(),
      PATH: `${home}:${process.env['PATH']}`,
      OTHER: join(other, 'etcdctl'),
      ETCDCTL_ENDPOINTS: server.url,
    };
    await start(['./script'], { program: ['bash'], cwd: home, env }).ended;
  } finally {
    await server.stop();
  }
  const read = async (name: string): Promise<string> => comparable(await readFile(join(home, name), 'utf8'));
  return Promise.all(
    lines.map(async (_, i) => {
      const [stdout, stderr, code] = await Promise.all([read(`${i}.out`), read(`${i}.err`), read(`${i}.code`)]);
      return { stdout, stderr, code };
    }),
  );
}

/** Without ids, and without the log lines of Go's client. */
function comparable(text: string): string {
  return text
    .replace(/^\{"level":"warn".*\n/gm, '')
    .replace(/("(?:cluster_id|member_id|ID|id|lease|ClusterID|MemberID|Lease)" ?: ?)[1-9]\d{9,}/g, '$1N')
    .replace(/\b[\da-f]{12,16}\b/g, 'HEX');
}

describe.each(names)('bench ctl has the same output and exit code as etcdctl, in the test script "%s"', (name) => {
  it.each(groups[name].map((line, i) => ({ line, i })))('for the line $line', ({ i }) => {
    const { theirs, ours } = printed.get(name)!;
    expect(theirs[i]!.code).not.toBe('');
    expect(ours[i]).toEqual(theirs[i]);
  });
});
