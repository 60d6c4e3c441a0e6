/**
 * Tests an exceeded quota in the three states in which a defragmentation is useless or harmful. The printed advice is
 * pasted unchanged, and `bench fix space --yes` is run. No member may stop as a result.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { KV, Maintenance } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { benchFunction } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { etcd34, etcd35, etcd35Late, etcd36, etcd37, type Release } from '../../tools/releases.ts';
import { Site } from '../../tools/site.ts';

const mib = 1024 * 1024;
const value = new Uint8Array(10_000);
const refusal = spawnSync('unshare', ['-pf', '--mount-proc', 'true']).status === 0 ? '' : 'unshare is refused here';

async function withCluster(
  release: Release,
  size: number,
  use: (site: Site, client: Client) => Promise<void>,
): Promise<void> {
  const site = await Site.start(release, size, {
    args: [`--quota-backend-bytes=${32 * mib}`, '--election-timeout=3000'],
  });
  const endpoints = [parseEndpoint(site.first.url)];
  const client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 20_000 });
  try {
    await use(site, client);
  } finally {
    await client.close();
    await Promise.all(site.members.map((member) => member.kill()));
    for (const { name } of site.members) spawnSync('umount', [join(site.folder, name)]);
    await site.close();
  }
}

/** Writes `keys` keys over and over until the quota is full, and compacts all history. */
async function fill(client: Client, keys: number): Promise<void> {
  const put = (i: number): Promise<unknown> => client.unary(KV.Put, { key: utf8(`/reports/${i % keys}`), value });
  const refused = async (): Promise<void> => {
    for (let i = 0; i < 10_000; i += 20) await Promise.all(Array.from({ length: 20 }, (_, k) => put(i + k)));
  };
  await expect(refused()).rejects.toThrow('database space exceeded');
  const { header } = await client.unary(KV.Range, { key: utf8('x') });
  await client.unary(KV.Compact, { revision: header!.revision, physical: true });
}

/** Moves each member to a tmpfs that has `freeBytes` left. Returns a function that changes that. */
async function confine(site: Site, freeBytes: number): Promise<(freeBytes: number) => void> {
  const members = [...site.members];
  await Promise.all(members.map((member) => member.stop(true)));
  const moved = members.map(async (member) => {
    const mount = join(site.folder, member.name);
    mkdirSync(mount);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=512m,mode=700', 'tmpfs', mount]);
    cpSync(member.dataDir, mount, { recursive: true });
    site.replace(await member.restart([`--data-dir=${mount}`]));
  });
  await Promise.all(moved);
  const leave = (bytes: number): void => {
    for (const { name } of members) {
      const { blocks, bfree, bsize } = statfsSync(join(site.folder, name));
      execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + bytes}`, join(site.folder, name)]);
    }
  };
  leave(freeBytes);
  return leave;
}

/** `remote` hides the members' processes, and with them their disks. */
async function bench(site: Site, words: string, remote = false): Promise<{ text: string; code: number }> {
  const line = `${benchFunction}; bench ${words} --endpoints ${site.first.url} 2>&1; echo $?`;
  const output = await site.shell(remote ? `unshare -pf --mount-proc sh <<'END'\n${line}\nEND` : line);
  const [, text, code] = /^([^]*)\n(\d+)\n$/.exec(output)!;
  return { text: text!, code: Number(code) };
}

const oneLine = (text: string): string => text.replace(/\s+/g, ' ');

/** Pastes all commands of a report into a shell. */
function paste(site: Site, report: string): Promise<string> {
  const commands = report.split('\n').filter((line) => /^ {8}\S/.test(line));
  return site.shell(`{\n:\n${commands.join('\n')}\n} 2>&1 </dev/null || true`);
}

let deletions = 0;

/** Deletes a key first, which NOSPACE allows: a member whose defragmentation has failed crashes only when it next touches a key. */
async function respondingMembers(site: Site): Promise<number> {
  await site.etcdctl(`del /reports/${deletions++ % 100}`);
  await sleep(1_000);
  const reads = site.members.map(({ url }) =>
    site.shell(`etcdctl --endpoints=${url} --command-timeout=5s get --consistency=s x`),
  );
  return (await Promise.allSettled(reads)).filter(({ status }) => status === 'fulfilled').length;
}

describe.concurrent.each(cases([etcd37], [etcd35, etcd37]))(
  'a database that has exceeded its quota on etcd $version',
  (release) => {
    it('is not defragmented if live keys fill it', () =>
      withCluster(release, 3, async (site, client) => {
        await fill(client, 10_000);
        const { text } = await bench(site, 'check --all');
        expect(oneLine(text)).toMatch(/live keys fill the database: \/reports\/ .* larger --quota-backend-bytes/);
        expect(text).not.toMatch(/etcdctl .*(defrag|disarm)/);
        await paste(site, text);
        const fix = await bench(site, 'fix space --yes');
        expect(fix).toEqual({ code: 1, text: expect.stringMatching(/^bench: live data fills/) as string });

        await site.etcdctl('del --prefix /reports/1');
        const again = await bench(site, 'fix space --yes');
        expect(again, again.text).toMatchObject({ code: 0 });
        await site.etcdctl('put a b');
      }));

    it('is not defragmented while a snapshot is being streamed', () =>
      withCluster(release, 3, async (site, client) => {
        await fill(client, 100);
        // A reader that is stopped in the middle of the transfer. The FIFO is where etcdctl writes its partial file.
        const backup = await site.shell(
          `mkfifo backup.db.part; timeout 100 sleep 100 <>backup.db.part >/dev/null 2>&1 & echo $!
         timeout 100 etcdctl --endpoints=${site.first.url} snapshot save backup.db >/dev/null 2>&1 & echo $!; sleep 1`,
        );
        try {
          const { text } = await bench(site, 'check --all');
          expect(oneLine(text)).toMatch(/snapshot \(backup\) is being streamed from infra0.* cancel it/);
          expect(text).not.toMatch(/etcdctl .*defrag/);
          await paste(site, text);
          const fix = await bench(site, 'fix space --yes');
          expect(fix).toEqual({ code: 2, text: expect.stringMatching(/^bench: a snapshot/) as string });
          expect(await respondingMembers(site)).toBe(3);
        } finally {
          await site.shell(`kill ${backup.replaceAll('\n', ' ')}`);
        }
        await paste(site, (await bench(site, 'check --all')).text);
        await site.etcdctl('put a b');
      }));

    it.skipIf(refusal !== '')(`is not defragmented on a disk that has no space for the copy ${refusal}`, () =>
      withCluster(release, 3, async (site, client) => {
        await fill(client, 1_200);
        const leave = await confine(site, 4 * mib);
        const { text } = await bench(site, 'check --all');
        expect(oneLine(text)).toMatch(/the disk of infra0 has [\d.]+ MiB free.* Enlarge the volume/);
        expect(text).not.toMatch(/etcdctl .*defrag/);
        await paste(site, text);
        const fix = await bench(site, 'fix space --yes');
        expect(fix).toEqual({ code: 2, text: expect.stringMatching(/^bench: the disk of/) as string });
        expect(await respondingMembers(site)).toBe(3);

        leave(100 * mib);
        const again = await bench(site, 'fix space --yes');
        expect(again, again.text).toMatchObject({ code: 0 });
      }),
    );
  },
);

describe
  .skipIf(refusal !== '')
  .concurrent(`a defragmentation on a full disk whose free space bench cannot measure ${refusal}`, () => {
    it.each(['bench fix', 'the pasted commands'])(
      'crashes at most one follower of 3.5.1 with %s, and never breaks the quorum',
      (how) =>
        withCluster(etcd35, 3, async (site, client) => {
          await fill(client, 1_200);
          await confine(site, 4 * mib);
          const repair = async (): Promise<string> => {
            const { text } = await bench(site, how === 'bench fix' ? 'fix space --yes' : 'check --all', true);
            return how === 'bench fix' ? text : text + (await paste(site, text));
          };
          // The test reaches the cluster at this member, and the leader is defragmented last.
          const { header } = await client.unary(Maintenance.Status, {});
          for (const { url } of site.members)
            await site.shell(`etcdctl --endpoints=${url} move-leader ${header!.member_id.toString(16)} || true`);
          expect(oneLine(await repair())).toMatch(/df -h DATA-DIR .* restart that member/);
          expect(await respondingMembers(site)).toBe(2);
          expect(oneLine(await repair())).toMatch(/disk-space if the disk has enough free space/);
          expect(await respondingMembers(site)).toBe(2);
        }),
    );

    it.each(cases([etcd37], [etcd35Late, etcd36, etcd37]))(
      'does not crash a single member of etcd $version, and so needs no confirmation',
      (release) =>
        withCluster(release, 1, async (site, client) => {
          await fill(client, 1_200);
          await confine(site, 4 * mib);
          const { text, code } = await bench(site, 'fix space --yes', true);
          expect(code, text).toBe(1);
          expect(oneLine(text)).toMatch(/defragmenting infra0 failed: .*no space left/);
          expect(await respondingMembers(site)).toBe(1);
        }),
    );

    it('needs a confirmation for a single member of 3.4.23', () =>
      withCluster(etcd34, 1, async (site, client) => {
        await fill(client, 100);
        expect(await bench(site, 'fix space --yes', true)).toMatchObject({ code: 2 });
        expect(await bench(site, 'fix space --yes --confirm disk-space', true)).toMatchObject({ code: 0 });
        await site.etcdctl('put a b');
      }));
  });
