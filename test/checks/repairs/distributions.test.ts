/**
 * Tests how the distribution that manages etcd is detected, and which repair steps are printed for it. The golden files
 * have the text for each repair and distribution; test/kubernetes runs the steps for kubeadm.
 */
import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { ClusterEvidence, MemberEvidence } from '../../../src/collect/cluster-evidence.ts';
import type { KeyMark } from '../../../src/collect/distribution-marks.ts';
import { found, unseen } from '../../../src/collect/seen.ts';
import { planForcedStart } from '../../../src/checks/rules/quorum/disaster-remedies.ts';
import { about } from '../../../src/checks/repairs/about.ts';
import { planDefragmentation } from '../../../src/checks/repairs/defragmentation.ts';
import { printSteps } from '../../../src/checks/repairs/print-steps.ts';
import { planReplacement } from '../../../src/checks/repairs/replacement.ts';
import { planUpgrade, wayOf } from '../../../src/checks/repairs/upgrade.ts';
import { whoRuns } from '../../../src/checks/repairs/who-runs-it.ts';
import { stepsByDistribution } from '../../../src/fix/restore-steps.ts';
import { away, healthy, newStatus } from '../cluster-cases.ts';

interface Look {
  readonly id: string;
  readonly keys?: readonly KeyMark[];
  readonly names?: readonly string[];
  readonly hostOf?: (name: string) => string;
  readonly clientPort?: number;
  readonly subject?: string;
  readonly issuer?: string;
}

const nodes = ['node1', 'node2', 'node3'];
/** As the members of each distribution look, with keys and without. */
const looks: readonly Look[] = [
  { id: 'k3s', keys: ['kubernetes', 'k3s'], names: nodes.map((name, i) => `${name}-1a2b3c4${i}`) },
  { id: 'rke2', keys: ['kubernetes', 'rke2'], names: nodes.map((name, i) => `${name}-1a2b3c4${i}`) },
  { id: 'kubeadm', keys: ['kubernetes', 'kubeadm'], issuer: 'CN=etcd-ca' },
  { id: 'kubespray', keys: ['kubernetes', 'kubeadm', 'external'], names: ['etcd1', 'etcd2', 'etcd3'] },
  { id: 'kubespray', subject: 'CN=etcd-member-node1', issuer: 'CN=etcd-ca' },
  { id: 'talos', keys: ['kubernetes', 'talos'] },
  { id: 'talos', keys: ['kubernetes'], issuer: 'O=etcd' },
  { id: 'openshift', keys: ['openshift'] },
  { id: 'openshift', issuer: 'CN=openshift-etcd_etcd-signer@1720003641' },
  { id: 'k0s', keys: ['kubernetes', 'k0s'] },
  { id: 'k0s', subject: 'O=etcd-server, CN=etcd-server', issuer: 'CN=etcd-ca' },
  {
    ...{ id: 'kops', keys: ['kubernetes'], names: ['etcd-a', 'etcd-b', 'etcd-c'], clientPort: 4001 },
    hostOf: (name) => `${name}.internal.k8s.example.com`,
  },
  {
    ...{ id: 'bitnami', keys: [], names: ['my-etcd-0', 'my-etcd-1', 'my-etcd-2'] },
    hostOf: (name) => `${name}.my-etcd-headless.data.svc.cluster.local`,
  },
  { id: 'k3s or rke2', issuer: 'CN=etcd-server-ca@1751528860' },
  { id: 'talos or plain', keys: ['kubernetes'] },
  { id: 'k3s or rke2 or kubeadm or talos or k0s or plain', keys: ['registry'] },
  { id: 'plain', keys: ['kubernetes', 'kubeadm', 'external'] },
  { id: 'plain', keys: ['kubernetes'], subject: 'CN=kubernetes', issuer: 'CN=Kubernetes, O=Kubernetes' },
  { id: 'plain', keys: [] },
  { id: 'plain' },
];

function clusterLike({
  keys,
  names = nodes,
  hostOf = (name) => name,
  clientPort = 2379,
  ...of
}: Look): ClusterEvidence {
  const members = healthy.members.map((member, i): MemberEvidence => {
    const host = hostOf(names[i]!);
    const urls = { clientUrls: [`https://${host}:${clientPort}`], peerUrls: [`https://${host}:2380`] };
    const [{ subject, ...certificate }] = member.certificates as [MemberEvidence['certificates'][0]];
    const shown = { ...certificate, subject: of.subject ?? subject, ...(of.issuer && { issuer: of.issuer }) };
    const hasTls = of.issuer !== undefined || of.subject !== undefined;
    return { ...member, ...urls, name: names[i]!, endpoint: urls.clientUrls[0]!, certificates: hasTls ? [shown] : [] };
  });
  return { ...healthy, members, keyMarks: keys === undefined ? unseen('permission denied') : found(keys) };
}

function describeClues({ keys, names, subject, issuer }: Look): string {
  const clues = [
    keys === undefined ? 'unreadable keys' : `key markers [${keys.join(', ')}]`,
    names && `a member named ${names[0]}`,
    subject && `the certificate subject "${subject}"`,
    issuer && `the certificate issuer "${issuer}"`,
  ];
  return clues.filter(Boolean).join(' and ');
}

it.each(looks.map((look) => [describeClues(look), look.id, look] as const))(
  'a cluster with %s is detected as the distribution "%s"',
  (_clues, _id, look) => {
    expect(whoRuns(clusterLike(look)).map(({ id }) => id)).toEqual(look.id.split(' or '));
  },
);

/** One of each. */
const known = looks.filter(({ id }, i) => looks.findIndex((other) => other.id === id) === i);

const withAway = ({ members, ...rest }: ClusterEvidence, ...places: readonly number[]): ClusterEvidence => ({
  ...rest,
  members: members.map((member, i) => (places.includes(i) ? { ...member, ...away } : member)),
});

function printed(look: Look): Readonly<Record<string, readonly string[]>> {
  const whole = clusterLike(look);
  const [dead, alone] = [withAway(whole, 2), withAway(whole, 1, 2)];
  const wasteful = {
    ...whole,
    members: whole.members.map((each) => ({ ...each, ...newStatus({ dbSizeBytes: 1e9 }) })),
  };
  const saved = {
    ...{ release: '3.6', voters: whole.members, learners: [], keyMarks: look.keys ?? [] },
    ...{ missing: 0, isVoteKnown: true, isIncompleteSalvage: false, hasUsers: false },
  };
  const restore = (folder: string | null, members: readonly MemberEvidence[]): readonly string[] =>
    stepsByDistribution(
      whoRuns(whole),
      () => ({
        cluster: { snapshot: 'etcd.db', members, hasHash: true, revisionsBehind: 0 },
        saved,
        folder,
        time: 'TIME',
        compared: [],
      }),
      () => ({
        task: folder === null ? 'restore' : 'lostQuorum',
        affected: whole.members,
        member: members[0]!,
        file: '/backup/etcd.db',
      }),
    );
  const removed = { ...whole, members: whole.members.slice(0, 1) };
  return {
    'a dead member': printSteps(dead, planReplacement(dead, [dead.members[2]!])),
    'a member that a restore has left out': printSteps(
      removed,
      planReplacement(removed, [{ ...dead.members[2]!, id: '' }]),
    ),
    'one good member left': printSteps(alone, planForcedStart(alone)),
    'unused space': printSteps(wasteful, planDefragmentation(wasteful)),
    // Where several distributions are possible, these only repeat the steps of each.
    ...(!look.id.includes(' or ') && {
      'a restore': restore(null, whole.members),
      'a restore from a data directory': restore('etcd-copy', whole.members.slice(0, 1)),
    }),
  };
}

it('the printed steps for each repair and distribution match the golden file', async () => {
  const text = known.flatMap((look) => [
    `==== ${look.id}`,
    ...Object.entries(printed(look)).flatMap(([repair, lines]) => ['', `-- ${repair}`, ...lines]),
    '',
  ]);
  await expect(text.join('\n')).toMatchFileSnapshot('../../golden/distributions.txt');
});

it('the printed upgrade and rollback steps for each distribution match the golden file', async () => {
  const text = known.flatMap((look) => {
    const cluster = clusterLike(look);
    const steps = planUpgrade(cluster, '3.6').flatMap((step) => (step.do === 'by-hand' ? [step] : []));
    return [
      `==== ${look.id}`,
      ...whoRuns(cluster).map((runner) => wayOf(runner).source),
      ...steps.slice(0, 2).flatMap(({ where, lines }) => ['', `-- ${where}`, ...lines]),
      ...['', '-- the way back', ...steps[0]!.upgrades!.back, ''],
    ];
  });
  await expect(text.join('\n')).toMatchFileSnapshot('../../golden/upgrades.txt');
});

describe.each(known)('the repair steps that are printed for the distribution $id', (look) => {
  const repairs = Object.entries(printed(look));
  const ofCheck = repairs.flatMap(([repair, lines]) => (repair.startsWith('a restore') ? [] : lines));
  const isVendor = !/plain|kubeadm/.test(look.id);

  if (isVendor)
    it('link to its documentation and preserve the data, but have no destructive command written by bench', () => {
      for (const [repair, lines] of repairs.filter(([repair]) => repair !== 'unused space')) {
        expect(lines.join('\n'), repair).toMatch(/follow .*: https:\/\//);
        expect(lines.join('\n'), repair).toMatch(/Copy verified|talosctl .* cp |Retain|snapshot of the etcd volume/);
        const commands = lines.filter((line) => !/caution: |its main command/.test(line));
        const destructive = /\b(mv|rm) |delete (node|pvc|pod|secret)|-delete|reset -|member (remove|add)|--force-new/;
        expect(
          commands.filter((line) => destructive.test(line)),
          repair,
        ).toEqual([]);
      }
    });

  if (look.id.includes(' or '))
    it('have no pasteable command that would be wrong for one of the possible distributions', () => {
      // Talos is defragmented like any etcd.
      const isCommon = (line: string): boolean =>
        look.id === 'talos or plain' && / (defrag|move-leader \w+)$/.test(line);
      expect(ofCheck.filter((line) => !line.startsWith('#') && !isCommon(line))).toEqual([]);
    });

  it('have only comment lines that are harmless in a shell that executes them, as interactive zsh does', () => {
    // There `#` is a command that fails, which skips the rest of an && chain, but not its own redirections and substitutions.
    const firsts = ofCheck.filter((line) => line.startsWith('#')).map((line) => line.split(' && ')[0]!);
    expect(firsts.filter((line) => /[<>`]|\$\(/.test(line))).toEqual([]);
  });

  it('have only && chains that a POSIX shell can parse', () => {
    for (const line of ofCheck.filter((each) => each.includes(' && ')))
      execFileSync('sh', ['-nc', line.replace(/^# [^:]*: /, '')]);
  });
});

it.each(['a dead member', 'a member that a restore has left out'])(
  'the kubeadm steps copy the data of %s before they reset the node',
  (repair) => {
    const text = printed(known.find(({ id }) => id === 'kubeadm')!)[repair]!.join('\n');
    expect(text).toMatch(/cp -aL .* && diff -r .*\n[^]*diff -r .* && kubeadm reset/);
  },
);

it('the kubeadm steps warn about edited flags before stopping the member, and list them after the join', () => {
  const text = printed(known.find(({ id }) => id === 'kubeadm')!)['a dead member']!.join('\n');
  expect(text).toMatch(/etcd\.local\.extraArgs[^]*cp -aL[^]*kubeadm join command[^]*awk .*stopped\/etcd\.yaml/);
});

it('each distribution has a documentation URL', () => {
  expect(Object.values(about).filter(({ source }) => !source.startsWith('https://'))).toEqual([]);
});
