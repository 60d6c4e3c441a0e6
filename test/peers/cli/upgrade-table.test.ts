/**
 * Tests the table in docs/reference/upgrades.md with real etcd versions. Each fault must be found by `bench check
 * --upgrade-to` and by the rehearsal, and must be gone after the workaround that the check prints. The upgrade must
 * then work. A full run has all rows, and rehearses once more after the workaround.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, type ExpectStatic, it } from 'vitest';
import type { Finding } from '../../../src/checks/check.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { bench } from '../../tools/bench.ts';
import { isFullRun } from '../../tools/cases.ts';
import { eventually, settled } from '../../tools/cluster.ts';
import { rehearse, type Rehearsed } from '../../tools/rehearsal.ts';
import { etcd35Late, etcd36Late, etcd37, type Release } from '../../tools/releases.ts';
import type { RollingCluster } from '../../tools/rolling-cluster.ts';
import {
  addUserMidway,
  formerMembers,
  healthOf34,
  keysOfV2,
  lateUser,
  movedPeers,
  promotedLearners,
  startOf35,
  usersOf34,
} from '../../tools/upgrade-faults.ts';

const timeout = 900_000;

const rows = [
  {
    ...promotedLearners,
    id: 'stored-members',
    cause: 'reverted-learners',
    says: /infra2 and infra3 are stored as learners/,
  },
  {
    ...formerMembers,
    id: 'stored-members',
    cause: 'former-members',
    says: /3 stored members are not in the live list/,
  },
  {
    ...movedPeers,
    id: 'stored-members',
    cause: 'old-peer-urls',
    says: /infra1 is stored with http\S+ but listed with http/,
  },
  {
    ...healthOf34,
    id: 'replayed-log',
    cause: 'old-api-entry',
    says: /the WAL has \d+ v2 API reads? \(in 3\.4, or with --enable-v2, every GET \/health/,
  },
  {
    ...startOf35,
    id: 'replayed-log',
    cause: 'old-entry',
    says: /the WAL has \d+ internal v2 API requests \(3\.5/,
  },
  { ...keysOfV2, id: 'v2-keys', cause: 'old-api', says: /1 top-level v2 key/ },
].filter(({ row }) => isFullRun || row === 1 || row === 4);

async function look({ members: [first], user }: RollingCluster, to: string): Promise<CheckVerdict> {
  const login = user === null ? [] : ['--user', user];
  const { stdout, stderr } = await bench('check', '--json', '--endpoints', first!.url, '--upgrade-to', to, ...login);
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout) as CheckVerdict;
}

function findingIn({ findings }: CheckVerdict, id: string): Finding {
  return findings.find((each) => each.id === id)!;
}

function troublesIn({ findings }: CheckVerdict): readonly string[] {
  return findings.flatMap(({ id, status, evidence }) =>
    ['pass', 'skip'].includes(status) ? [] : `${id}: ${evidence}`,
  );
}

/** On copies of its members, which run again afterwards. */
async function rehearseOn(cluster: RollingCluster, to: Release): Promise<Rehearsed> {
  const data = await cluster.stopAll();
  const rehearsed = await rehearse({
    from: cluster.members[0]!.release,
    to,
    data,
    out: join(cluster.folder, 'results'),
  });
  await cluster.startAll();
  return rehearsed;
}

/** Does what the finding says, and nothing else. */
async function follow({ id, remedy, commands }: Finding, cluster: RollingCluster, input = ''): Promise<void> {
  if (remedy!.startsWith('Upgrade all members to 3.5.32 or a later 3.5.')) await cluster.roll(etcd35Late);
  if (id === 'v2-keys') {
    await cluster.restart(cluster.members[0]!, undefined, ['--enable-v2']);
    await fetch(`${cluster.members[0]!.url}/v2/keys/flannel`, { method: 'DELETE' });
  }
  for (const command of commands) {
    const [, name, flag] = /^# on (\w+): restart etcd(?: with (--[\w=-]+))?/.exec(command) ?? [];
    if (name !== undefined) await cluster.restart(cluster.member(name), undefined, flag === undefined ? [] : [flag]);
    if (command.startsWith('#')) continue;
    await eventually(() => {
      const running = promisify(execFile)('sh', ['-c', command], { env: { ...process.env, ETCDCTL_API: '3' } });
      running.child.stdin!.on('error', () => undefined).end(input);
      return running;
    });
  }
}

async function expectPass(cluster: RollingCluster, to: string, id: string, expect: ExpectStatic): Promise<void> {
  await eventually(async () => {
    const after = await look(cluster, to);
    expect(troublesIn(after)).toEqual([]);
    expect(findingIn(after, id).status).toBe('pass');
  });
}

/** Each has the key, and lists three voters at their peer URLs. */
async function expectWhole(cluster: RollingCluster, expect: ExpectStatic): Promise<void> {
  for (const { url } of cluster.members) {
    expect(await eventually(() => cluster.etcdctl(['get', 'before'], url))).toContain('the upgrade');
    const listed = (await eventually(() => cluster.etcdctl(['member', 'list'], url))).trim().split('\n');
    expect(listed.map((line) => line.split(', ').slice(3).join()).sort()).toEqual(
      cluster.members.map((member) => `${member.peerUrl},${member.url},false`).sort(),
    );
  }
}

describe(
  'each documented upgrade fault is detected, and its printed workaround fixes it',
  { concurrent: !isFullRun },
  () => {
    it.for(rows)('for the fault caused by $name', { timeout }, async (fault, { expect, onTestFinished }) => {
      const cluster = await fault.make();
      onTestFinished(() => cluster.close());
      const to = fault.to.version;

      // On a busy machine a member may answer too late for one look.
      const finding = await eventually(async () => {
        const before = await look(cluster, to);
        const seen = findingIn(before, fault.id);
        expect([before.exitCode, seen.status, findingIn(before, 'members').status]).toEqual([1, 'fail', 'pass']);
        expect(seen.evidence).toMatch(fault.says);
        return seen;
      });
      expect(await rehearseOn(cluster, fault.to)).toMatchObject({ verdict: 'FAIL', causes: [{ id: fault.cause }] });

      await follow(finding, cluster);
      await expectPass(cluster, to, fault.id, expect);
      if (isFullRun) {
        const { answers, cause } = await rehearseOn(cluster, fault.to);
        expect(answers, cause).toMatchObject({ 'new-release': 'pass', 'way-back': 'pass', 'lost-writes': 'pass' });
      }

      // With a raft snapshot and another start, after which nothing in the log hides the stored list any more.
      await cluster.roll(fault.to, ['--snapshot-count=1']);
      if (fault.id === 'stored-members') await cluster.roll(fault.to);
      await expectWhole(cluster, expect);
    });

    if (isFullRun)
      it(
        'for the fault caused by peer URLs that 3.5.1 has changed, when the cluster already runs 3.6',
        { timeout },
        async ({ expect, onTestFinished }) => {
          const cluster = await movedPeers.make();
          onTestFinished(() => cluster.close());
          await cluster.roll(etcd36Late);

          const before = await look(cluster, '3.7');
          expect(before.causes.map(({ id }) => id).slice(0, 2)).toEqual(['stored-members', 'replayed-log']);
          await follow(findingIn(before, 'stored-members'), cluster);
          await follow(findingIn(before, 'replayed-log'), cluster);
          await expectPass(cluster, '3.7', 'stored-members', expect);
          await cluster.roll(etcd37);
          await expectWhole(cluster, expect);
        },
      );

    if (isFullRun)
      it(`for the fault caused by ${usersOf34.name}`, { timeout }, async ({ expect, onTestFinished }) => {
        const cluster = await usersOf34.make();
        onTestFinished(() => cluster.close());
        const finding = findingIn(await look(cluster, '3.5'), 'upgrade-users');
        expect(finding).toMatchObject({ status: 'warn', trouble: 'lost-passwords' });
        expect(await rehearseOn(cluster, etcd35Late)).toMatchObject({
          verdict: 'FAIL',
          causes: [{ id: 'lost-passwords' }],
        });
        const logins = (): Promise<readonly boolean[]> =>
          Promise.all(
            cluster.members.map(({ url }) =>
              cluster.etcdctl([`--user=${lateUser}`, 'user', 'get', 'late'], url).then(
                () => true,
                () => false,
              ),
            ),
          );

        await addUserMidway(cluster);
        expect(await settled(logins, ([first]) => first!)).toEqual([true, false, false]);

        // It asks for both passwords on a terminal, which this test has not.
        const typed = (command: string): string =>
          command
            .replace(/ETCDCTL_USER=\S+/, `ETCDCTL_USER=${cluster.user}`)
            .replace(/NAME$/, 'late --interactive=false');
        await follow({ ...finding, commands: finding.commands.map(typed) }, cluster, `${lateUser.split(':')[1]}\n`);
        expect(await settled(logins, (all) => !all.includes(false))).toEqual([true, true, true]);
        await expectPass(cluster, '3.5', 'upgrade-route', expect);
      });
  },
);
