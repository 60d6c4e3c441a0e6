/** Runs the commands that `bench explain slow-disk` prints on members of real clusters. /dev/shm is the dedicated disk. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { bench } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { type Etcd, startEtcd, startEtcdCluster } from '../../tools/etcd.ts';
import { etcd34, etcd37 } from '../../tools/releases.ts';

let printed: readonly string[];
beforeAll(async () => {
  const { stdout } = await bench('explain', 'slow-disk');
  printed = stdout.split('\n').filter((line) => line.startsWith('     '));
});

/** Only the two paths differ from the printed text, as for a user. */
function paste(shell: string, dataDir: string, walDir: string, before = ''): { status: number | null; output: string } {
  const script = printed
    .map((line) => line.replace(/^( *DATA_DIR=).*/, `$1'${dataDir}'`).replace(/^( *WAL_DIR=).*/, `$1'${walDir}'`))
    .join('\n');
  expect(script).toContain(`DATA_DIR='${dataDir}'`);
  expect(script).toContain(`WAL_DIR='${walDir}'`);
  const { status, stdout, stderr } = spawnSync(shell, { input: `${before}\n${script}\n`, encoding: 'utf8' });
  return { status, output: stdout + stderr };
}

function newWalDir(): string {
  const path = `/dev/shm/qb wal ${randomUUID()}`;
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

async function call({ url }: Etcd, method: string, request: object): Promise<{ count?: string }> {
  const response = await fetch(`${url}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(request) });
  expect(response.status).toBe(200);
  return (await response.json()) as { count?: string };
}

async function putKeys(member: Etcd, from: number, to: number): Promise<void> {
  for (let i = from; i < to; i++) await call(member, 'put', { key: btoa(`key${i}`), value: btoa('value') });
}

async function countKeys(member: Etcd): Promise<number> {
  return Number((await call(member, 'range', { key: btoa('key'), range_end: btoa('kez'), count_only: true })).count);
}

/** Names, owners, modes and checksums. */
function listing(path: string): string {
  if (!existsSync(path)) return '';
  return execFileSync('find', [path, '-printf', '%p %u %m\n', '-type', 'f', '-exec', 'cksum', '{}', '+']).toString();
}

describe.each(cases([etcd37], [etcd34, etcd37]))('moving the WAL of etcd $version', ({ etcd: binary }) => {
  it('keeps the writes that only the WAL of a single member has', async () => {
    let member = await startEtcd({ binary, args: ['--backend-batch-interval=1h'] });
    onTestFinished(() => member.stop());
    await putKeys(member, 0, 50);
    await member.kill();
    const walDir = newWalDir();
    expect(paste('sh', member.dataDir, walDir)).toMatchObject({ status: 0 });
    expect(existsSync(join(member.dataDir, 'member/wal'))).toBe(false);
    member = await member.restart([`--wal-dir=${walDir}`]);
    expect(await countKeys(member)).toBe(50);
  });

  it('works one member at a time in a cluster, and keeps all keys', async () => {
    const members = await startEtcdCluster(3, { binary });
    const walDirs = members.map(newWalDir);
    onTestFinished(async () => void (await Promise.all(members.map((each) => each.stop()))));
    for (const [i, member] of members.entries()) {
      await putKeys(member, 10 * i, 10 * i + 10);
      await member.stop(true);
      expect(paste('bash', member.dataDir, walDirs[i]!)).toMatchObject({ status: 0 });
      members[i] = await member.restart([`--wal-dir=${walDirs[i]!}`]);
    }
    expect(await Promise.all(members.map(countKeys))).toEqual([30, 30, 30]);
  });

  it('moves nothing while etcd runs', async () => {
    const member = await startEtcd({ binary });
    onTestFinished(() => member.stop());
    const walDir = newWalDir();
    const { status, output } = paste('sh', member.dataDir, walDir);
    expect(status).toBe(1);
    expect(output).toContain('still running');
    expect([existsSync(walDir), existsSync(join(member.dataDir, 'member/wal'))]).toEqual([false, true]);
  });

  describe('a failing step changes nothing', () => {
    let member: Etcd;
    beforeAll(async () => {
      member = await startEtcd({ binary });
      await putKeys(member, 0, 10);
      await member.stop(true);
    });
    afterAll(() => member.stop());

    function occupy(directory: string): string {
      mkdirSync(directory);
      writeFileSync(join(directory, 'other.wal'), 'keep');
      onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
      return directory;
    }

    it.each<{ readonly when: string; readonly prepare: () => string; readonly error: RegExp; readonly fault?: string }>(
      [
        {
          when: 'the disk is not mounted',
          prepare: () => {
            const unmounted = mkdtempSync(join(tmpdir(), 'qb-wal-'));
            onTestFinished(() => rmSync(unmounted, { recursive: true }));
            return join(unmounted, 'etcd');
          },
          error: /is not a mountpoint/,
        },
        {
          when: 'the copied WAL differs',
          prepare: newWalDir,
          fault: 'cp() { command cp "$@" && truncate -s 100 "$WAL_DIR"/*.wal; }',
          error: /\.wal'? differ$/m,
        },
        { when: 'WAL_DIR exists', prepare: () => occupy(newWalDir()), error: /^mkdir: /m },
        {
          when: 'the original WAL cannot be renamed',
          prepare: () => {
            occupy(join(member.dataDir, 'member/wal.before-move'));
            return newWalDir();
          },
          error: /^mv: /m,
        },
      ],
    )('when $when', ({ prepare, error, fault }) => {
      const walDir = prepare();
      const before = [member.dataDir, walDir].map(listing);
      const { status, output } = paste('bash', member.dataDir, walDir, fault);
      expect(status).not.toBe(0);
      expect(output).toMatch(error);
      expect([member.dataDir, walDir].map(listing)).toEqual(before);
    });

    it('so the member starts with all its keys after these failures', async () => {
      member = await member.restart();
      expect(await countKeys(member)).toBe(10);
    });
  });
});

it('the moved WAL directory has the owner and mode of the original', async () => {
  const member = await startEtcd();
  onTestFinished(() => member.stop());
  await member.stop(true);
  const original = join(member.dataDir, 'member/wal');
  if (process.getuid!() === 0) chownSync(original, 4_321, 4_321);
  const { uid, gid, mode } = statSync(original);
  const walDir = newWalDir();
  expect(paste('sh', member.dataDir, walDir)).toMatchObject({ status: 0 });
  expect(statSync(walDir)).toMatchObject({ uid, gid, mode });
});
