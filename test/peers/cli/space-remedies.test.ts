/**
 * Follows the advice of `bench check` and `bench fix` about space and alarms literally, on each etcd version where it
 * matters. The clusters run concurrently, and each goes through one problem after another.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { fileLines, flagWords, hourlyCompaction } from '../../../src/checks/setting-words.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { settled } from '../../tools/cluster.ts';
import { Patient, patientOf } from '../../tools/patient.ts';
import { etcd34, etcd35, etcd36, etcd37, type Release } from '../../tools/releases.ts';
import { ServerProcess } from '../../tools/server-process.ts';

const megabyte = 'x'.repeat(1_000_000);

/** Overwrites one key until the quota is full of its history. */
async function fillWithHistory(patient: Patient): Promise<void> {
  const refused = async (): Promise<void> => {
    for (let i = 0; i < 40; i++) await patient.put('overwritten', megabyte);
  };
  await expect(refused()).rejects.toThrow('database space exceeded');
}

async function compactAll(patient: Patient): Promise<void> {
  const header = await patient.etcdctl('infra0', 'get kept --write-out=json');
  const [, revision] = /"revision":(\d+)/.exec(header)!;
  await patient.etcdctl('infra0', `compact --physical ${revision}`);
}

/** Nothing is left of the trouble. The leader has changed more often than it should in an hour. */
async function expectRepaired(patient: Patient): Promise<void> {
  const left = async (): Promise<readonly string[]> => {
    return Object.keys((await patient.check()).troubles).filter((id) => id !== 'elections');
  };
  expect(await settled(left, (ids) => ids.length === 0)).toEqual([]);
  await patient.expectKeys();
}

/** Fills the quota with keys that are still there. In small steps, because etcd wastes a part of the file with large ones. */
async function fillWithKeys(patient: Patient): Promise<void> {
  const endpoints = [parseEndpoint(patient.member('infra0').url)];
  const client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 20_000 });
  const value = new Uint8Array(100_000).fill(120);
  const refused = async (): Promise<void> => {
    for (let i = 0; i < 300; i++) await client.unary(KV.Put, { key: utf8(`/heap/${i}`), value });
  };
  await expect(refused()).rejects.toThrow('database space exceeded');
  await client.close();
}

function wordsAfter(first: string, line: string): readonly string[] {
  return line.slice(line.lastIndexOf(first) + first.length).split(' ');
}

/** The member with the largest file: they differ a little. */
async function largestOf(patient: Patient): Promise<string> {
  const names = ['infra0', 'infra1', 'infra2'];
  const status = await patient.etcdctl(names.join(), 'endpoint status --write-out=json');
  const sizes = [...status.matchAll(/"dbSize":(\d+)/g)].map((match) => Number(match[1]));
  return names[sizes.indexOf(Math.max(...sizes))]!;
}

/** `bench` with these words, at one member. */
async function benchOn(patient: Patient, ...words: readonly string[]): Promise<string> {
  const { stdout, stderr } = await bench(...words, '--endpoints', patient.member('infra0').url);
  return stdout + stderr;
}

const quota = ['--quota-backend-bytes=16000000'];

describe.concurrent.each(cases([etcd37], [etcd34, etcd35, etcd37]))(
  'with three members of etcd $version',
  (release: Release) => {
    const admitted = patientOf(async () => {
      const patient = await Patient.start(release, quota);
      await patient.put('kept', 'yes');
      return patient;
    });

    it.sequential('the advised repair frees the quota, even while no metric shows unused space yet', async () => {
      const patient = admitted();
      await fillWithHistory(patient);
      await compactAll(patient);
      const defrag = await benchOn(patient, 'fix', 'defrag');
      // 3.6 and later count at once what a compaction has freed.
      expect(defrag).toMatch(release === etcd37 ? /^Unused space in/ : /^No member reports .* "bench fix space"/);
      const { troubles } = await patient.check();
      expect(troubles['alarms']!.commands.join('\n')).not.toContain('compact'); // etcd would answer with an error

      // All but one are defragmented.
      const forgotten = await largestOf(patient);
      const [leader] = await patient.roles();
      // It leads, and so it has to hand over.
      if (leader !== forgotten) await patient.etcdctl(leader, `move-leader ${await patient.idOf(forgotten)}`);
      const others = ['infra0', 'infra1', 'infra2'].filter((name) => name !== forgotten);
      await patient.etcdctl(others.join(), 'defrag');
      await patient.etcdctl('infra0', 'alarm disarm');
      // The member that is asked answers by its own quota, so another one would take it.
      const refused = patient.put('overwritten', 'x'.repeat(1_400_000), forgotten);
      await expect(refused).rejects.toThrow('database space exceeded');
      const { first, troubles: left } = await patient.check();
      expect(first).toMatch(new RegExp(`${forgotten} is full: \\d+ % of its database file`));
      const { commands } = left['alarms']!;
      expect(commands.map((command) => / (move-leader|defrag|alarm disarm)/.exec(command)?.[1])).toEqual([
        'move-leader',
        'defrag',
        'alarm disarm',
      ]);
      await patient.run(commands);
      await expectRepaired(patient);
    });

    if (release === etcd37) return; // the rest is the same in all releases
    it.sequential('the advice is to change nothing while quorum is lost', async () => {
      const patient = admitted();
      await fillWithHistory(patient);
      await Promise.all(['infra1', 'infra2'].map((name) => patient.member(name).kill()));
      const alone = await settled(
        () => patient.check(),
        ({ troubles }) => troubles['leader'] !== undefined,
      );
      expect(alone.troubles['quota-used']!.remedy).toMatch(/^Restore quorum first/);
      const commands = Object.values(alone.troubles).flatMap((finding) => finding.commands);
      expect(commands.filter((command) => / (compact|defrag|disarm)/.test(command))).toEqual([]);
      await Promise.all(['infra1', 'infra2'].map((name) => patient.restart(name)));
      const returned = await settled(
        () => patient.check(),
        ({ troubles }) => troubles['leader'] === undefined,
      );
      await patient.follow(returned.troubles['alarms']);
      await expectRepaired(patient);
    });

    it.sequential('the advice names the keys that fill the quota before anything is changed', async () => {
      const patient = admitted();
      await compactAll(patient); // the last repair has left an hour of history
      await patient.etcdctl('infra0,infra1,infra2', 'defrag');
      await fillWithKeys(patient);
      const alarmsIn = (json: string) => (JSON.parse(json) as CheckVerdict).findings.find(({ id }) => id === 'alarms')!;
      const { commands } = alarmsIn(await benchOn(patient, 'check', '--json', '--no-follow-up'));
      const hint = commands.find((command) => command.endsWith(' --contents'))!;
      const finding = alarmsIn((await bench(...wordsAfter('bench ', hint))).stdout);
      expect(finding.remedy).toMatch(/^Live data uses .* of the quota, so delete some keys first/);
      await patient.etcdctl('infra0', 'del --prefix /heap/');
      const [guided] = finding.commands; // a comment, with the command after its colon
      const { code, stdout } = await bench(...wordsAfter('bench ', guided!), '--yes');
      expect(code, stdout).toBe(0);
      await expectRepaired(patient);
    });
  },
);

describe.concurrent.each(cases([etcd37], [etcd34, etcd35, etcd36, etcd37]))(
  'a single member of etcd $version',
  (release: Release) => {
    const admitted = patientOf(() => Patient.start(release, [], 1));
    let folder = '';
    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'qb-settings-'));
    });
    afterAll(() => rm(folder, { recursive: true }));

    it.sequential(
      'serves reads during a CORRUPT alarm, and the advice is to save a snapshot and disarm the alarm',
      async () => {
        const patient = admitted();
        await patient.put('a', 'value-of-a');
        await patient.accuse('0');
        for (const consistency of ['l', 's']) {
          expect(await patient.etcdctl('infra0', `get a --consistency=${consistency}`)).toContain('value-of-a');
        }
        for (const refused of ['del a', 'compact 2', 'lease grant 60']) {
          await expect(patient.etcdctl('infra0', refused)).rejects.toThrow('corrupt cluster');
        }
        const { troubles } = await patient.check();
        expect(troubles['alarms']!.evidence).toBe(
          'the CORRUPT alarm names no member, and there is nothing to compare: infra0 is the only member',
        );
        expect(await benchOn(patient, 'fix', 'space')).toContain('[corrupt-alarm]');
        const [save, , disarm] = troubles['alarms']!.commands;
        await patient.run([save!.replace('infra0.db', join(folder, 'infra0.db')), disarm!]);
        await patient.put('b', 'x');
      },
    );

    /** What remedies name, beside what somebody has set already. */
    const settings = {
      ...hourlyCompaction,
      ...{ 'quota-backend-bytes': 8_589_934_592, 'snapshot-count': 10_000, 'max-request-bytes': 3_000_000 },
      ...{ 'heartbeat-interval': 300, 'election-timeout': 3_000 },
    };

    it.sequential(
      'starts with the settings that bench advises, both as flags and in a configuration file',
      async () => {
        const file = join(folder, 'etcd.yaml');
        const lines = fileLines(settings).split(/, | and /);
        await writeFile(
          file,
          [`data-dir: ${folder}/file`, ...lines, ...ownPorts.map((line) => line.join(': '))].join('\n'),
        );
        const set = ['--auto-compaction-mode=revision', '--auto-compaction-retention=1000'];
        const flags = [`--data-dir=${folder}/flags`, ...set, ...ownPorts.map(([name, url]) => `--${name}=${url}`)];
        for (const args of [[...flags, ...flagWords(settings).split(' ')], [`--config-file=${file}`]]) {
          const server = new ServerProcess([release.etcd, ...args]);
          const outcome = await server.waitForLog(/ready to serve client requests/);
          await server.stop('SIGKILL');
          expect(outcome, server.log.slice(-3_000)).toBe('matched');
        }
      },
    );
  },
);

/** Port 0 is any that is free. */
const ownPorts = [
  ['listen-client-urls', 'http://127.0.0.1:0'],
  ['advertise-client-urls', 'http://127.0.0.1:0'],
  ['listen-peer-urls', 'http://127.0.0.1:0'],
] as const;
