/** A report over ssh names the host of every finding, path and command. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { withHostNames } from '../../src/checks/advice/over-ssh.ts';
import { type Answer, blockOf } from '../../src/checks/answer.ts';
import { conclude } from '../../src/checks/assess/verdict.ts';
import type { Finding } from '../../src/checks/check.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { vantageOf, withVantages } from '../../src/checks/view/vantage.ts';
import { noOtherFiles } from '../../src/collect/config-files.ts';
import type { HostGap, MemberArtifacts } from '../../src/collect/member-artifacts.ts';
import { settingsOf } from '../../src/collect/settings.ts';
import { hostNamesIn } from '../../src/collect/sources/ssh.ts';
import { joinHostArtifacts } from '../../src/collect/ssh/join-hosts.ts';
import { launchesIn } from '../../src/config/formats/index.ts';
import { readBundle } from '../../src/library/read-bundle.ts';

const evidence = readBundle(readFileSync('test/golden/bundles-5/cluster.tgz'), 'cluster.tgz');
const recorded = judgeEvidence(evidence);
const peers = 'a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380';

async function besideOf(name: string): Promise<MemberArtifacts> {
  const file = `ETCD_NAME=${name}\nETCD_DATA_DIR=/var/lib/etcd\nETCD_INITIAL_CLUSTER=${peers}\n`;
  const configurations = (await launchesIn(file, '/etc/default/etcd', noOtherFiles)).map((each) => settingsOf(each));
  return {
    local: { members: [{ id: null, name, startedAt: null, log: null, certificates: [] }], others: [] },
    config: { checkedAt: recorded.checkedAt!, name: 'this host', configurations, leftOut: null },
  };
}

/** The members a and b, on the hosts ops@one and ops@two. */
const joined = joinHostArtifacts(
  new Map([
    ['ops@one', await besideOf('a')],
    ['ops@two', await besideOf('b')],
  ]),
);

function report(changes: Partial<Answer>, gaps: readonly HostGap[] = []): Answer {
  const ssh = { hosts: ['ops@one', 'ops@two'], gaps, command: ['bench', 'check', '--ssh', 'ops@one,ops@two'] };
  return conclude(
    withHostNames({ ...recorded, blocks: [], causes: [], ...changes }, { ...joined, ssh, cluster: null }),
  );
}

function finding(changes: Partial<Finding>): Finding {
  return { ...recorded.findings[0]!, status: 'fail', ...changes };
}

it('the same file on two hosts is distinguished by a host prefix, and setting values are unchanged', () => {
  const dataDirectories = joined.config!.configurations.map(({ settings }) =>
    settings.find(({ name }) => name === 'data-dir'),
  );
  expect(dataDirectories).toMatchObject([
    { file: 'ops@one:/etc/default/etcd', text: '/var/lib/etcd' },
    { file: 'ops@two:/etc/default/etcd', text: '/var/lib/etcd' },
  ]);
});

it.for([
  ['a member on the second host was checked from that host', ['b'], 'ops@two'],
  ['a member on neither host was checked from the first host', ['c'], 'ops@one'],
  ['members on both hosts were checked from both', ['a', 'b'], 'ops@one and ops@two'],
] as const)('with --ssh to two hosts, the report says that %s', ([, names, hosts]) => {
  const cluster = { ...evidence.cluster!, members: names.map((name) => ({ ...evidence.cluster!.members[0]!, name })) };
  const ssh = { hosts: ['ops@one', 'ops@two'], gaps: [], command: [] };
  expect(vantageOf(withVantages(cluster, { ...joined, ssh }).members)).toBe(hosts);
  expect(vantageOf(cluster.members)).toBe('this host');
});

it("a member's repair commands are listed under its host, and cluster commands under the first host", () => {
  const reason = { member: 'b', from: 'host', id: 'stopped', words: '', proof: null, remedy: null } as const;
  const cause = {
    id: 'member-down',
    members: ['b'],
    words: '',
    remedy: null,
    explains: [],
    confidence: 'confirmed',
  } as const;
  const { findings } = report({
    causes: [{ ...cause, reasons: [{ ...reason, commands: ['kill -CONT 7'] }] }],
    findings: [finding({ members: ['b'], commands: ['kill -CONT 7', 'etcdctl defrag', 'etcdctl alarm disarm'] })],
  });
  expect(findings[0]!.commands).toEqual([
    ...['# Run as root on ops@two:', 'kill -CONT 7'],
    ...['# Run as root on ops@one:', 'etcdctl defrag', 'etcdctl alarm disarm'],
  ]);
});

it('the words "this host" are not replaced inside a command', () => {
  const command = "echo 'STOP: this host is not a control plane node'";
  expect(report({ findings: [finding({ commands: [command] })] }).findings[0]!.commands.at(-1)).toBe(command);
});

describe('a member whose host supplied no evidence', () => {
  it('is reported with a bench check --ssh command that includes its host', () => {
    expect(blockOf(report({}), 'remarks')?.commands).toEqual(['bench check --ssh ops@one,ops@two,ops@10.0.0.3']);
  });

  it('is reported with the reason instead, if the user already named its host', () => {
    const remarks = blockOf(report({}, [{ host: '10.0.0.3', kind: 'no-sudo' }]), 'remarks');
    expect(remarks).toMatchObject({ lines: [expect.stringContaining('10.0.0.3') as string], commands: [] });
  });
});

it('--ssh parses comma-separated hosts, removes duplicates, and rejects an empty list', () => {
  expect(hostNamesIn(['cp1, cp2,', 'cp1'])).toEqual(['cp1', 'cp2']);
  expect(() => hostNamesIn([','])).toThrow('--ssh needs');
});
