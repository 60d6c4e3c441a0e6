/**
 * Tests how `bench check --upgrade-to` and `bench fix upgrade` judge given evidence. test/peers/cli/upgrade*.test.ts
 * use real clusters.
 */
import { describe, expect, it } from 'vitest';
import { unknownContent } from '../../src/bolt/snapshot.ts';
import type { Finding } from '../../src/checks/check.ts';
import type { UpgradeSubject } from '../../src/checks/upgrade/subject.ts';
import type { ClusterEvidence } from '../../src/collect/cluster-evidence.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import { settingsOf } from '../../src/collect/settings.ts';
import type { ReplayEvidence, StoredList, UpgradeEvidence } from '../../src/collect/upgrade-evidence.ts';
import { targetOf, wantedFor } from '../../src/collect/upgrade-route.ts';
import { upgradeProcedure } from '../../src/fix/upgrade.ts';
import { launchesOf } from '../config/launches.ts';
import { judgeUpgrade, judgeUpgradeOfFiles } from '../tools/judges.ts';
import { away, healthy, newStatus } from './cluster-cases.ts';
import { kubeadmPod } from './config-cases.ts';

const clean: ReplayEvidence = {
  ...{ snapshotAt: '2026-05-01T09:00:00.000Z', entries: 4_000 },
  ...{ v2Keys: 0, ownV2Requests: 0, v2Requests: {} },
};

/** One version for all, or one for each. */
function running(...versions: readonly string[]): ClusterEvidence {
  const members = healthy.members.map((each, i) => ({
    ...each,
    ...newStatus({ version: versions[i] ?? versions[0]! }),
  }));
  return { ...healthy, members };
}

function subjectOf(cluster: ClusterEvidence, to: string, change: Partial<UpgradeEvidence> = {}): UpgradeSubject {
  const { members } = cluster;
  const wanted = wantedFor(cluster, to);
  const upgrade = {
    to,
    stored: wanted.stored
      ? found(members.map(({ id }): StoredList => ({ from: { kind: 'directory', memberId: id }, members })))
      : null,
    replays: wanted.replays ? members.map(({ id }) => ({ memberId: id, replay: found(clean) })) : null,
    hasUsers: wanted.hasUsers ? found(false) : null,
  };
  return { cluster, upgrade: { ...upgrade, ...change }, configurations: [] };
}

function findingOf(subject: UpgradeSubject, id: string): Finding {
  return judgeUpgrade(subject).findings.find((each) => each.id === id)!;
}

const replays = (change: Partial<ReplayEvidence>): Partial<UpgradeEvidence> => ({
  replays: healthy.members.map(({ id }) => ({ memberId: id, replay: found({ ...clean, ...change }) })),
});

it.each([
  ['v3.6.14', '3.6.14'],
  ['3.7', '3.7'],
  ...['3.3', '3.8', '3', '3.6.', '3.6.1-rc.0', ''].map((text) => [text, null]),
])('parsing the target version %j of an upgrade gives %j (null means invalid)', (text, target) =>
  expect(targetOf(text!)).toBe(target),
);

it.each([
  ['3.4.23', '3.5', 'pass', 'upgraded to 3.5'],
  ['3.5.1', '3.5.33', 'pass', 'upgraded to 3.5.33'],
  ['3.5.33', '3.6', 'pass', 'upgraded to 3.6'],
  ['3.6.14 3.5.33 3.5.33', '3.6.14', 'pass', 'infra2 and infra3 run 3.5.33'],
  ['3.6.14', '3.6', 'pass', 'run 3.6.14 already'],
  ['3.5.26', '3.6', 'warn', 'recommends 3.5.32'],
  ['3.5.33', '3.6.2', 'warn', 'latest 3.6'],
  ['3.5.33 3.5.33 3.5.21', '3.6', 'fail', 'infra3 runs 3.5.21, but 3.6 requires 3.5.26'],
  ['3.6.4', '3.7', 'fail', 'to 3.6.11 or a later 3.6, then to 3.7'],
  ['3.3.27', '3.7', 'fail', 'to 3.4, then to 3.5.32 or a later 3.5, then to 3.6.11 or a later 3.6, then to 3.7'],
  ['3.6.14', '3.5', 'fail', 'is a downgrade'],
])('checking the upgrade of members at version %s to %s gives the status "%s"', (versions, to, status, says) => {
  const finding = findingOf(subjectOf(running(...versions.split(' ')), to), 'upgrade-route');
  expect(finding.status).toBe(status);
  expect(`${finding.evidence} ${finding.remedy}`).toContain(says);
});

it.each([
  { label: 'v2 requests that etcd itself wrote', from: '3.5.33', to: '3.6', has: { ownV2Requests: 3 }, status: 'pass' },
  { label: 'v2 requests that etcd itself wrote', from: '3.5.33', to: '3.7', has: { ownV2Requests: 3 }, status: 'pass' },
  { label: 'v2 requests that etcd itself wrote', from: '3.6.14', to: '3.7', has: { ownV2Requests: 3 }, status: 'fail' },
  { label: 'v2 SYNC requests', from: '3.5.33', to: '3.6', has: { v2Requests: { SYNC: 900 } }, status: 'fail' },
])(
  'the check of an upgrade from $from to $to gives $status if the Raft log has $label',
  ({ from, to, has, status }) => {
    expect(findingOf(subjectOf(running(from), to, replays(has)), 'replayed-log').status).toBe(status);
  },
);

it('on 3.4, the remedy for v2 requests in the Raft log is to reach 3.5 first, not to force a Raft snapshot', () => {
  const finding = findingOf(subjectOf(running('3.4.23'), '3.6', replays({ v2Requests: { QGET: 9 } })), 'replayed-log');
  expect(finding).toMatchObject({ commands: [], remedy: expect.stringContaining('all members run 3.5') as string });
});

it('the upgrade check names the members whose data it could not read', () => {
  const some = healthy.members.map(({ id }, i) => ({ memberId: id, replay: i === 0 ? found(clean) : unseen('far') }));
  const subject = subjectOf(running('3.5.33'), '3.6', { replays: some });
  const stored = found(subject.upgrade.stored!.value!.slice(0, 1));
  const { meaning, notes } = judgeUpgrade({ ...subject, upgrade: { ...subject.upgrade, stored } });
  expect(meaning).toContain('the checks that could run');
  expect(notes).toEqual(
    ['member list of', 'Raft snapshot of'].map(
      (words) => expect.stringContaining(`${words} infra2 and infra3`) as string,
    ),
  );
});

it.each([
  { label: 'after the members started', savedAt: '2026-05-01T11:00:00.000Z', status: 'fail' },
  { label: 'before the members started', savedAt: '2026-04-01T11:00:00.000Z', status: 'warn' },
])(
  'the upgrade check gives $status if a backup lists the voters as learners, and was saved $label',
  ({ savedAt, status }) => {
    const members = healthy.members.map((each) => ({ ...each, isLearner: true }));
    const stored = found([{ from: { kind: 'backup', file: 'etcd.db', savedAt }, members } as const]);
    expect(findingOf(subjectOf(running('3.5.33'), '3.6', { stored }), 'stored-members').status).toBe(status);
  },
);

describe.each<[string, (cluster: ClusterEvidence) => Partial<ClusterEvidence>]>([
  ['alarms', () => ({ alarms: found([{ memberId: 'a1', name: 'NOSPACE' }]) })],
  ['downgrade', () => ({ downgrade: found({ to: '3.5' }) })],
  [
    'members',
    ({ members }) => ({
      members: members.map((each, i) => {
        const peers = each.metrics.value!.peers.map((peer) =>
          peer.id === 'a3' ? { ...peer, connected: false, heard: false } : peer,
        );
        return { ...each, ...(i === 2 ? away : { metrics: found({ ...each.metrics.value!, peers }) }) };
      }),
    }),
  ],
])('a cluster that fails the "%s" check', (id, change) => {
  const subject = subjectOf({ ...running('3.6.14'), ...change(running('3.6.14')) }, '3.7');
  it('fails the upgrade check', () => expect(findingOf(subject, id).status).toBe('fail'));
  it('makes bench fix upgrade refuse to start', () =>
    expect(() => upgradeProcedure(subject)).toThrow('the upgrade cannot start'));
});

it.each([
  { what: "kubeadm's own flags", text: kubeadmPod, to: '3.7', status: 'pass', says: 'accepts every setting' },
  {
    what: 'a YAML key that the new version ignores',
    text: 'name: a\ndata-dir: /var/lib/etcd\nexperimental-compaction-batch-limit: 50\n',
    to: '3.7',
    status: 'warn',
    says: 'ignored by 3.7: use --compaction-batch-limit',
  },
  {
    what: 'a value that the new version rejects',
    text: 'ETCD_V2_DEPRECATION=not-yet\n',
    to: '3.6',
    status: 'fail',
    says: 'prevents 3.6 from starting',
  },
])('checking a configuration with $what before an upgrade to $to gives $status', async ({ text, to, status, says }) => {
  const configurations = (await launchesOf('etcd.conf', text, {})).map(settingsOf);
  const finding = findingOf({ ...subjectOf(running('3.5.33'), to), configurations }, 'upgrade-settings');
  expect(finding).toMatchObject({ status, evidence: expect.stringContaining(says) as string });
});

it('a removed flag passes if kubeadm sets it, because kubeadm replaces it during the upgrade', async () => {
  const launches = await launchesOf('etcd.sh', 'etcd --experimental-initial-corrupt-check=true\n', {});
  const statusWith = (cluster: ClusterEvidence): string =>
    findingOf({ ...subjectOf(cluster, '3.7'), configurations: launches.map(settingsOf) }, 'upgrade-settings').status;
  expect(statusWith(running('3.6.14'))).toBe('fail');
  expect(statusWith({ ...running('3.6.14'), keyMarks: found(['kubernetes', 'kubeadm']) })).toBe('pass');
});

it('the upgrade plan skips upgraded members, and moves leadership to an upgraded one', () => {
  const { steps } = upgradeProcedure(subjectOf(running('3.5.33', '3.5.33', '3.6.14'), '3.6'));
  const words = steps.map((step) =>
    step.do === 'by-hand' ? step.where : step.do === 'move-leader' ? `to ${step.to.name}` : step.do,
  );
  expect(words).toEqual(['save', 'on infra2', 'to infra3', 'on infra1']);
});

describe('the upgrade check of files, without a live cluster', () => {
  const { checkedAt } = healthy;
  const statusesOf = ({ findings }: { readonly findings: readonly Finding[] }): Record<string, string> =>
    Object.fromEntries(findings.map(({ id, status }) => [id, status]));
  const nothing = { stored: null, replays: null, hasUsers: null };

  it.each([
    { text: 'etcd --name a', to: '3.6', verdict: 'PASS', route: 'skip', settings: 'pass' },
    { text: 'etcd --name a --enable-v2', to: '3.6', verdict: 'FAIL', route: 'skip', settings: 'fail' },
    {
      text: 'docker run bitnami/etcd:3.5.21 etcd --name a',
      to: '3.6',
      verdict: 'FAIL',
      route: 'fail',
      settings: 'pass',
    },
    {
      text: 'docker run bitnami/etcd:3.5.33 etcd --name a',
      to: '3.6',
      verdict: 'PASS',
      route: 'pass',
      settings: 'pass',
    },
    { text: 'docker run bitnami/etcd:3.5 etcd --name a', to: '3.6', verdict: 'PASS', route: 'skip', settings: 'pass' },
  ])(
    'gives $verdict for an upgrade to $to of a member started with $text',
    async ({ text, to, verdict, route, settings }) => {
      const configurations = (await launchesOf('etcd.sh', `${text}\n`, {})).map(settingsOf);
      const config = { checkedAt, name: 'etcd.sh', configurations, leftOut: null };
      const answer = judgeUpgradeOfFiles({ checkedAt, config, upgrade: { ...nothing, to } });
      expect(answer.verdict).toBe(verdict);
      expect(statusesOf(answer)).toMatchObject({
        'upgrade-route': route,
        'upgrade-settings': settings,
        'replayed-log': 'skip',
      });
      expect(answer.meaning).toMatch(/not checked: cluster health.*--endpoints/);
    },
  );

  it('is inconclusive if no file could be judged', () => {
    const backup = { checkedAt, backup: unseen('no snapshot'), contents: null };
    expect(judgeUpgradeOfFiles({ checkedAt, backup, upgrade: { ...nothing, to: '3.6' } }).exitCode).toBe(4);
  });

  it.each([
    { label: 'three voters', clusterVersion: '3.5', learners: 0, ports: [1, 2, 3], status: 'skip', trouble: undefined },
    {
      label: 'one learner',
      clusterVersion: '3.5',
      learners: 1,
      ports: [1, 2, 3],
      status: 'warn',
      trouble: 'reverted-learners',
    },
    {
      label: 'two learners',
      clusterVersion: '3.5',
      learners: 2,
      ports: [1, 2, 3],
      status: 'fail',
      trouble: 'reverted-learners',
    },
    { label: 'two learners', clusterVersion: '3.6', learners: 2, ports: [1, 2, 3], status: 'skip', trouble: undefined },
    {
      label: 'two members on the same peer URL',
      clusterVersion: '3.5',
      learners: 0,
      ports: [1, 2, 1],
      status: 'fail',
      trouble: 'former-members',
    },
  ])(
    'gives the member list the status $status for an upgrade to 3.6 from a $clusterVersion backup with $label',
    (each) => {
      const { clusterVersion, learners, ports, status, trouble } = each;
      const members = ports.map((port, i) => ({
        id: `a${i}`,
        peerUrls: [`http://a:${port}`],
        isLearner: i < learners,
      }));
      const saved = { file: 'etcd.db', savedAt: checkedAt };
      const file = found({ ...unknownContent, ...saved, hasHash: true, bytes: 4096, packing: null, unread: null });
      const stored = found([{ from: { kind: 'backup', ...saved }, members } as const]);
      const upgrade = { ...nothing, to: '3.6', stored, clusterVersion };
      const { findings } = judgeUpgradeOfFiles({
        checkedAt,
        backup: { checkedAt, backup: file, contents: null },
        upgrade,
      });
      const finding = findings.find(({ id }) => id === 'stored-members')!;
      expect([finding.status, finding.trouble]).toEqual([status, trouble]);
    },
  );
});
