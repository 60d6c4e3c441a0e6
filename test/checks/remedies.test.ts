/** Tests which members may be replaced, and the commands that are printed for a replacement or a restore. */
import { describe, expect, it } from 'vitest';
import { guidedFix, guidedReplacement, mayReplace, withFix } from '../../src/checks/advice/fix-commands.ts';
import { printSteps } from '../../src/checks/repairs/print-steps.ts';
import { planReplacement } from '../../src/checks/repairs/replacement.ts';
import type { ClusterEvidence, MemberEvidence } from '../../src/collect/cluster-evidence.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import { judgeCluster } from '../tools/judges.ts';
import { clientCases } from './client-cases.ts';
import { clusterCases, healthy } from './cluster-cases.ts';
import { clusterOf, quorumCases } from './quorum-cases.ts';

const otherData: Partial<MemberEvidence> = { hash: found({ revision: 80_000, compactRevision: 79_000, hash: 0x123 }) };
const notCompared: Partial<MemberEvidence> = { hash: unseen('permission denied') };
const away: Partial<MemberEvidence> = { ...notCompared, status: unseen('connection refused'), later: null };
const hearing = healthy.members[0]!.metrics;

/** The healthy cluster with these changes of its members, in their order. Nobody says whom it hears. */
function cluster(...changes: readonly Partial<MemberEvidence>[]): ClusterEvidence {
  const members = healthy.members.map((member, i) => ({ ...member, metrics: unseen('off'), ...changes[i] }));
  return { ...healthy, members };
}

describe('mayReplace, which decides whether a member can safely be replaced,', () => {
  it.each([
    { when: 'its data differ from those of the others', changes: [{}, {}, otherData], may: true },
    { when: 'it is down', changes: [{}, {}, away], may: true },
    {
      when: 'it is unreachable, but another member is still connected to it',
      changes: [{ metrics: hearing }, {}, away],
      may: false,
    },
    { when: 'it agrees with the others', changes: [{}, {}, {}], may: false },
    { when: 'no two members are known to agree', changes: [otherData, notCompared, {}], may: false },
    { when: 'the hashes of the others could not be compared', changes: [notCompared, notCompared, away], may: false },
    { when: 'two of three members are down', changes: [{}, away, away], may: false },
    { when: 'it responds, but its data could not be read', changes: [{}, {}, notCompared], may: false },
  ])('returns $may for a member when $when', ({ changes, may }) => {
    const evidence = cluster(...changes);
    expect(mayReplace(evidence, evidence.members[2]!)).toBe(may);
  });
});

describe('the suggested bench fix command', () => {
  const command = [
    ...['npx', 'bench', 'check', '--json', '--endpoints=https://infra1:2379', '--hash'],
    ...['--prometheus', 'http://p:9090', '--cacert', 'my ca.crt', '--insecure-skip-tls-verify'],
  ];

  it('repeats the connection flags that the user typed, and no other flags', () => {
    expect(withFix(guidedFix({ ...healthy, command }, ['defrag'])).commands).toEqual([
      "# bench can guide you through these steps: bench fix defrag --endpoints=https://infra1:2379 --cacert 'my ca.crt' --insecure-skip-tls-verify",
    ]);
  });

  it.each([
    { when: 'offers to replace a voter that is down', changes: [{}, {}, away], names: true },
    {
      when: 'does not offer to replace a learner that is down',
      changes: [{}, {}, { ...away, isLearner: true }],
      names: false,
    },
    {
      when: 'does not offer to replace a member that is down if another member has different data',
      changes: [{}, otherData, away],
      names: false,
    },
    {
      when: 'does not offer to replace a member that is down if the others are not a quorum',
      changes: [{}, away, away],
      names: false,
    },
  ])('$when', ({ changes, names }) => {
    const evidence = cluster(...changes);
    const [line = ''] = withFix(guidedReplacement(evidence, evidence.members[2]!)).commands;
    expect(line.includes('bench fix replace infra3 --endpoints')).toBe(names);
  });
});

it('the suggested bench fix replace connects to the other members if the user checked only the faulty one', () => {
  const alone = ['bench', 'check', '--endpoints', 'infra3:2379'];
  const evidence = { ...cluster({}, {}, otherData), command: alone };
  const [line] = withFix(guidedReplacement(evidence, evidence.members[2]!)).commands;
  expect(line).toMatch(/: bench fix replace infra3 --endpoints https:\/\/infra1:2379,https:\/\/infra2:2379$/);
});

describe('the printed steps of a replacement', () => {
  const scraped = { metrics: found({ ...hearing.value!, peers: [] }) };

  it('ask the user to confirm that the member has no newer data if the metrics cannot show it', () => {
    const evidence = cluster({}, {}, away);
    expect(printSteps(evidence, planReplacement(evidence, [evidence.members[2]!])).join('\n')).toMatch(
      /without \/metrics.*\n.*Type no-newer-data.*\n.*member remove/,
    );
  });

  it('connect to the other members, and list every member in the initial cluster', () => {
    const evidence = cluster(scraped, {}, away);
    const env =
      'env ETCDCTL_ENDPOINTS=https://infra1:2379,https://infra2:2379 ETCDCTL_CACERT=ca.crt ETCDCTL_USER=root etcdctl';
    expect(printSteps(evidence, planReplacement(evidence, [evidence.members[2]!]))).toEqual([
      expect.stringMatching(/^# if a command times out/),
      `${env} member remove a3`,
      expect.stringMatching(
        /^# on infra3: after the member has been removed from the cluster, stop etcd and move away its data directory/,
      ),
      `${env} member add infra3 --learner --peer-urls=https://infra3:2380`,
      '# on infra3: start etcd with --initial-cluster-state=existing and ' +
        '--initial-cluster=infra1=https://infra1:2380,infra2=https://infra2:2380,infra3=https://infra3:2380',
      expect.stringMatching(/^# continue only when/),
      expect.stringMatching(
        /^env ETCDCTL_ENDPOINTS=https:..infra1:2379 .* member promote .* member list .*infra3:2380/,
      ),
    ]);
  });

  it("stay one line each, even if the member's name contains a newline", () => {
    const evidence = cluster(scraped, {}, { ...away, name: 'c\nreboot; $(reboot)' });
    const steps = printSteps(evidence, planReplacement(evidence, [evidence.members[2]!]));
    expect(steps[2]).toMatch(/^# on 'c\?reboot; \$\(reboot\)': after the member has been removed/);
    expect(steps[4]).not.toContain('\n');
  });
});

describe('the default peer URL (localhost) of a single member', () => {
  const alone = (lives: Parameters<typeof clusterOf>[0]): ClusterEvidence => {
    const { members, ...rest } = clusterOf(lives);
    return {
      ...rest,
      members: members.map((each, i) => (i === 0 ? { ...each, peerUrls: ['http://localhost:2380'] } : each)),
    };
  };
  const findingOf = (evidence: ClusterEvidence, name: string): { remedy: string | null; commands: readonly string[] } =>
    judgeCluster(evidence).findings.find(({ id }) => id === name)!;
  const shown =
    /^# on a: start etcd again with .*--listen-peer-urls\n.*member update a1 --peer-urls=http:\/\/10\.0\.0\.1:2380$/m;

  it('must be updated before a second member is added, and the remedy says so', () => {
    const { remedy, commands } = findingOf(alone({ a: 'up' }), 'quorum-margin');
    expect(remedy).toContain('peer URL');
    expect(commands.join('\n')).toMatch(shown);
    expect(findingOf(clusterOf({ a: 'up' }), 'quorum-margin').commands).toEqual([]);
  });

  it('is reported as the reason why a second member never started', () => {
    const evidence = alone({ a: 'up', b: 'unstarted' });
    const { remedy, commands } = findingOf(evidence, 'membership');
    expect(remedy).toMatch(/cannot join: the member list has http:\/\/localhost:2380 for a/);
    expect(commands).toEqual([]);
    expect(findingOf(evidence, 'quorum-margin').commands.join('\n')).toContain('bench fix restore DATA-DIR');
  });
});

describe('the recovery steps after a loss of quorum', () => {
  const commandsFor = (evidence: ClusterEvidence): readonly string[] =>
    judgeCluster(evidence).findings.find(({ id }) => id === 'quorum-margin')!.commands;

  it('stop all members, and compare their data directories', () => {
    const { evidence } = quorumCases.find(({ what }) => what.startsWith('three of five members are down'))!;
    const text = commandsFor(evidence).join('\n');
    expect(text).toMatch(
      /^# on a, b, c, d and e: stop etcd\n.*data directories of the other members.*\n.*\n# on a: bench fix restore DATA-DIR /m,
    );
    expect(text).not.toContain('--force-new-cluster');
  });

  it('warn against forcing a new cluster while the other members may be running behind a partition', () => {
    const [apart, down] = ['member a is alone on', 'only member a of three is running'].map(
      (name) => commandsFor(quorumCases.find(({ what }) => what.startsWith(name))!.evidence)[0],
    );
    expect(apart).toMatch(/^# never .* network partition/);
    expect(down).toMatch(/^# only if .* lost:$/);
  });

  it('leave a member that never started out of the restored cluster', () => {
    const restore = commandsFor(clusterOf({ a: 'up', b: 'unstarted' })).at(-1);
    expect(restore).toMatch(/bench fix restore SNAPSHOT --initial-cluster=a=http:\/\/10\.0\.0\.1:2380$/);
  });
});

it('replacing a member that is down is advised only if its data is lost', () => {
  const { findings } = judgeCluster(clusterOf({ a: 'up', b: 'up', c: 'down' }));
  expect(findings.find(({ id }) => id === 'members')!.commands[0]).toMatch(/^# only if .* lost:$/);
});

it.each([
  ['the applied index of a member is stalled far behind the others', 'member-behind'],
  ['linearizable reads hang at a follower', 'reads'],
  ['members disagree about who the leader is', 'leader'],
  ['member c refuses connections, and /metrics is disabled', 'members'],
])(
  'in the scenario "%s", whose cause is unknown, the remedy is to check the logs, not to restart or replace a member',
  (name, id) => {
    const { evidence } = [...clusterCases, ...quorumCases, ...clientCases].find(({ what }) => what === name)!;
    const { remedy, commands } = judgeCluster(evidence).findings.find((finding) => finding.id === id)!;
    expect(remedy).toContain('bench check --log');
    expect(remedy).not.toMatch(/restart|replace/i);
    expect(commands).toEqual([]);
  },
);

it('the remedy for rejected requests mentions the transaction limit only if transactions were rejected', () => {
  const remedyFor = (name: string): string | null =>
    judgeCluster(clientCases.find(({ what }) => what === name)!.evidence).findings.find(({ id }) => id === 'refusals')!
      .remedy;
  expect(remedyFor('many Puts are rejected with InvalidArgument, as for oversized values')).toMatch(
    /^(?!.*txn).*request is too large/,
  );
  expect(remedyFor('many transactions are rejected with InvalidArgument, as for too many operations')).toContain(
    'too many operations in txn request',
  );
});
