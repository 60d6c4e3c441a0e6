/**
 * Runs the commands that `bench fix restore` prints, unchanged, on real clusters that have lost data. Afterwards the
 * cluster must have every key of the snapshot or of the surviving data directory.
 */
import { chownSync, cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { bench, start } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { settled } from '../../tools/cluster.ts';
import { etcd34, etcd35, etcd36, etcd37 } from '../../tools/releases.ts';
import { RestoreSteps } from '../../tools/restore-steps.ts';
import { restoring, saved, Site } from '../../tools/site.ts';

const root = '--user=root:secret';

async function withSite(site: Site, use: (site: Site) => Promise<void>): Promise<void> {
  try {
    await use(site);
  } finally {
    await site.close();
  }
}

const revisionOf = async (site: Site, user: string): Promise<number> =>
  Number(/"revision":(\d+)/.exec(await site.etcdctl(`get x --write-out=json ${user}`))![1]);

/** A watcher that resumes after the last write of the old cluster is told to list again. */
async function expectBumped(site: Site, user = ''): Promise<void> {
  expect(await revisionOf(site, user)).toBeGreaterThan(1e9);
  await expect(site.etcdctl(`get --rev=${saved.length + 3} x ${user}`)).rejects.toThrow('has been compacted');
}

describe.concurrent('the printed restore procedure', () => {
  it.each([
    { release: etcd34, ownWal: true },
    { release: etcd37, ownWal: true },
    { release: cases(etcd37, etcd36), ownWal: false },
  ])('restores all keys on etcd $release.version (separate WAL directory: $ownWal)', async ({ release, ownWal }) => {
    await withSite(await Site.start(release, 3, { ownWal }), async (site) => {
      const printed = await restoring(await site.save());
      const { dataDir } = site.first;
      const isRoot = process.getuid!() === 0;
      if (isRoot) chownSync(dataDir, 65534, 65534); // the user of etcd
      const before = statSync(dataDir).ino;
      await site.follow(printed);
      expect(await site.keys()).toEqual(saved);
      await expectBumped(site);
      expect(statSync(dataDir).ino).toBe(before); // it can be a mount point
      if (isRoot) expect(statSync(join(dataDir, 'member/snap/db')).uid).toBe(65534);

      // 3.4 leaves the old members in the database.
      await site.etcdctl('snapshot save again.db');
      const again = await restoring(join(site.folder, 'again.db'));
      expect(new RestoreSteps(again).members).toHaveLength(3);
    });
  });

  it('asks for the members that a 3.5.1 snapshot does not list, and also restores authentication', async () => {
    await withSite(await Site.start(etcd35), async (site) => {
      const { name, peerUrl, dataDir } = site.member('infra2');
      const [, id] = new RegExp(`^(\\w+), started, ${name},`, 'm').exec(await site.etcdctl('member list'))!;
      await site.patiently(`member remove ${id}`);
      await site.member(name).stop();
      await site.patiently(`member add ${name} --learner --peer-urls=${peerUrl}`);
      site.replace(await site.member(name).restart(['--initial-cluster-state=existing']));
      const [, added] = new RegExp(`^(\\w+), started, ${name},`, 'm').exec(await site.etcdctl('member list'))!;
      await site.patiently(`member promote ${added}`);
      const file = await site.save(root);
      const { stderr, code } = await bench('fix', 'restore', file);
      expect({ stderr, code }).toEqual({ stderr: expect.stringContaining(`NAME=${peerUrl}`) as string, code: 2 });
      const [, list] = / (--initial-cluster=\S+)$/m.exec(stderr)!;
      expect((await bench('fix', 'restore', file, list!)).stderr).toContain('[bad-initial-cluster]');
      rmSync(dataDir, { recursive: true }); // its disk is lost
      await site.follow(await restoring(file, list!.replace('NAME', name)));
      await expect(site.keys()).rejects.toThrow('user name is empty');
      expect(await site.keys(root)).toEqual(saved);
      await expectBumped(site, root);
    });
  });

  it.each(cases([etcd34], [etcd34, etcd37]))(
    'restores a single member of etcd $version whose WAL is corrupt',
    async (release) => {
      await withSite(await Site.start(release, 1), async (site) => {
        for (const key of saved) await site.etcdctl(`put ${key} x`);
        await setTimeout(1_000); // it writes its database ten times a second
        await site.first.kill();
        const log = join(site.first.dataDir, 'member/wal');
        const file = join(
          log,
          readdirSync(log).find((name) => name.endsWith('.wal'))!,
        );
        writeFileSync(file, readFileSync(file, 'latin1').replaceAll('saved-3', 'other-3'), 'latin1');
        const copy = `${site.first.dataDir}.copy`;
        cpSync(site.first.dataDir, copy, { recursive: true });
        await expect(site.restart()).rejects.toThrow(/crc mismatch|CRC/i);
        cpSync(copy, site.first.dataDir, { recursive: true }); // the tool for tests removes what does not start
        rmSync(copy, { recursive: true });
        const printed = await restoring(site.first.dataDir);
        expect(printed).toContain('lacks any writes that only the WAL');
        await site.follow(printed);
        expect(await site.keys()).toEqual(saved);
      });
    },
  );
});

it('the restore commands change nothing while etcd runs, or after their first step has failed', async () => {
  await withSite(await Site.start(etcd37, 1), async (site) => {
    const steps = new RestoreSteps(await restoring(await site.save()));
    const swap = `${steps.places.replace('DATA=', `DATA=${site.first.dataDir}`)}\n${steps.swap}`;
    await expect(site.shell(swap)).rejects.toThrow('DIR/member');
    await site.shell(steps.restoreOf('infra0'));
    await expect(site.shell(swap)).rejects.toMatchObject({
      stdout: expect.stringContaining('STOP: etcd is still running') as string,
    });
    expect(readdirSync(site.first.dataDir)).toEqual(['member']);
    expect(await site.keys()).toContain('later');
  });
});

it('bench fix restore does not pick a snapshot by a modification time that contradicts the revisions', async () => {
  const site = await Site.start(etcd37, 1);
  try {
    const older = await site.save();
    await site.etcdctl('snapshot save later.db');
    expect(await restoring(site.folder)).toContain('later.db is intact');
    await site.shell(`touch -d '1 minute' ${older}`);
    const { code, stderr } = await start(['fix', 'restore', site.folder]).ended;
    expect([code, stderr]).toEqual([2, expect.stringContaining('later.db has revision 8')]);
  } finally {
    await site.close();
  }
});

describe.concurrent('after a lost quorum', () => {
  it.each([
    ...cases([], [{ release: etcd34, ownWal: true, user: '' }]),
    { release: etcd35, ownWal: false, user: root },
    { release: etcd37, ownWal: true, user: '' },
  ])(
    'a lagging survivor on etcd $release.version is restored with a higher revision, and the others join it',
    async ({ release, ownWal, user }) => {
      // The database is written only when etcd stops in order, so after a kill the writes are in the WAL alone.
      const args = ['--backend-batch-interval=1h', '--bcrypt-cost=4'];
      await withSite(await Site.start(release, 3, { ownWal, args }), async (site) => {
        await site.save(user);
        const [survivor, second, third] = [...site.members];
        const before = await revisionOf(site, user);
        await survivor!.kill();
        const elsewhere = `etcdctl --endpoints=${second!.url} --command-timeout=20s ${user}`;
        await settled(
          () => site.shell(`${elsewhere} put missed x`).catch(String),
          (answer) => answer.startsWith('OK'),
        );
        await Promise.all([second!.kill(), third!.kill()]);

        const { dataDir, walDir } = survivor!;
        const restore = async (directory: string): Promise<string> =>
          (await start(['fix', 'restore', directory, '--yes'], { cwd: site.folder }).ended).stdout;
        const copy = join(site.folder, 'copy');
        cpSync(dataDir, copy, { recursive: true });
        if (walDir !== null) {
          expect(await restore(dataDir)).toMatch(/has no member\/wal/);
          cpSync(walDir, join(copy, 'member/wal'), { recursive: true });
        }
        const printed = await restore(copy);
        expect(printed).toMatch(/--force-new-cluster [^]* snapshot save [^]* --bump-revision[^]*Restart all clients/);
        await site.follow(printed);
        expect(await revisionOf(site, user)).toBeGreaterThan(before + 1);
        await expect(site.etcdctl(`get --rev=${before + 1} x ${user}`)).rejects.toThrow('has been compacted');
        if (user !== '') await site.etcdctl(`auth disable ${user}`);
        await site.rejoin(printed);
        expect(await site.keys(`--consistency=s`)).toEqual(['later', ...saved]);
      });
    },
  );

  it('the steps of bench check lead to a cluster without the lost voter and the learner', async () => {
    await withSite(await Site.start(etcd35), async (site) => {
      const [survivor, lost, learner] = [...site.members];
      const [, id] = new RegExp(`^(\\w+), started, ${learner!.name},`, 'm').exec(await site.etcdctl('member list'))!;
      await site.patiently(`member remove ${id}`);
      await learner!.stop();
      await site.patiently(`member add ${learner!.name} --learner --peer-urls=${learner!.peerUrl}`);
      site.replace(await learner!.restart(['--initial-cluster-state=existing']));
      await site.save();
      await lost!.kill();
      const commandsOf = async (): Promise<readonly string[]> => {
        const { findings } = JSON.parse(
          (await bench('check', '--json', '--endpoints', survivor!.url)).stdout,
        ) as CheckVerdict;
        return findings.find(({ id }) => id === 'quorum-margin')!.commands;
      };
      const commands = await settled(commandsOf, (lines) => lines.length > 0);
      const [, command] = /^# on infra0: (bench fix restore .*)$/m.exec(commands.join('\n'))!;
      await survivor!.stop(true);
      const printed = await site.shell(`${command!.replace('DATA-DIR', survivor!.dataDir)} --yes`);
      expect(await site.follow(printed)).toEqual(['infra0']);
      await site.rejoin(printed);
      expect(await site.keys()).toEqual(['later', ...saved]);
      expect((await site.etcdctl('member list')).match(/infra\d/g)!.sort()).toEqual(['infra0', 'infra1']);
    });
  });
});
