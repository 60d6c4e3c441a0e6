/**
 * Tests the findings about a member whose flags differ from those of its peers, and about changes to the environment of
 * a running member.
 */
import { describe, expect, it } from 'vitest';
import { blockOf } from '../../src/checks/answer.ts';
import { type MemberFlags, tuningFlags } from '../../src/collect/member-flags.ts';
import { proxyFor } from '../../src/collect/process-drift.ts';
import { judgeCluster } from '../tools/judges.ts';
import { healthy, newMetrics, withAll } from './cluster-cases.ts';

const listen = '--listen-peer-urls=https://10.0.0.1:2380';

describe("the tuning flags on a member's command line", () => {
  it('are kept in the evidence only if they tune etcd, so that no secret is kept', () => {
    const secrets = ['--discovery-password=hunter2', '--initial-cluster-token', 'hunter2', '--key-file=/hunter2'];
    const tuning = ['--heartbeat-interval', '250', '-pre-vote', '--auth-token=jwt,priv-key=/hunter2'];
    expect(tuningFlags(['etcd', listen, ...secrets, ...tuning])).toEqual({
      'heartbeat-interval': '250',
      'pre-vote': 'true',
      'auth-token': 'jwt',
    });
  });

  it.each([[['etcd']], [['etcd', listen, '--config-file=/etc/etcd.yml']], [['k3s', 'server', '--debug']]])(
    'count as unknown for %j, because etcd may get its settings from elsewhere',
    (words) => expect(tuningFlags(words)).toBeNull(),
  );
});

const withFlags = (third?: MemberFlags) =>
  withAll(({ id }) => (id === 'a3' ? third && { flags: third } : { flags: {} }) ?? {});

describe('flags that differ between members', () => {
  it.each([
    { third: { 'max-request-bytes': '10485760' }, says: '10485760 on infra3 and 1572864 on infra1 and infra2' },
    { third: { 'auto-compaction-retention': '1h' }, says: 'which member is the leader' },
    { third: { 'heartbeat-interval': '2000', 'election-timeout': '10000' }, says: 'whenever infra3 is the leader' },
  ])('are a warning that names the differing member if that member has $third', ({ third, says }) => {
    const [cause] = judgeCluster(withFlags(third)).causes;
    expect(cause).toMatchObject({
      id: 'unequal-flags',
      members: ['infra3'],
      words: expect.stringContaining(says) as string,
    });
  });

  it.each<[string, MemberFlags | undefined]>([
    ['one member sets --max-txn-ops to its default', { 'max-txn-ops': '128' }],
    ['one member has an election timeout of 2 s', { 'election-timeout': '2000' }],
    ['one member has another log level', { 'log-level': 'debug' }],
    ['the flags of one member are unknown', undefined],
  ])('are not a finding if %s', (_, third) => expect(judgeCluster(withFlags(third)).verdict).toBe('PASS'));

  it.each([
    ['periodic', ['1', '1h', '60m'], 'PASS'],
    ['periodic', ['0', '0s', ''], 'PASS'],
    ['periodic', ['1', '1h', '1m'], 'WARN'],
    ['revision', ['1', '1', '1h'], 'WARN'],
  ])('are compared by meaning: in %s mode, the compaction retentions %j give %s', (mode, retentions, verdict) => {
    const members = healthy.members.map((member, i) => ({
      ...member,
      flags: { 'auto-compaction-mode': mode, 'auto-compaction-retention': retentions[i]! },
    }));
    const { findings } = judgeCluster({ ...healthy, members });
    expect(findings.find(({ id }) => id === 'unequal-flags')!.status).toBe(verdict.toLowerCase());
  });
});

it('a symptom without a known cause is reported together with the flags that differ between members', () => {
  const evidence = withAll((member) => ({
    ...newMetrics({ leaderChanges: 900 })(member),
    flags: member.id === 'a3' ? { 'log-level': 'debug' } : {},
  }));
  expect(blockOf(judgeCluster(evidence), 'remarks')?.lines).toEqual([
    'infra3: --log-level is debug (other members: info)',
  ]);
});

it('an HTTP proxy that causes no problem is not a finding', () => {
  const drift = { changed: [], detached: null, proxy: { variable: 'HTTPS_PROXY', hosts: ['infra2'] } };
  const members = [{ id: 'a1', name: 'infra1', startedAt: null, log: null, certificates: [], drift }];
  expect(judgeCluster(healthy, undefined, null, { local: { members, others: [] } }).causes).toEqual([]);
});

it.each([
  ['at an https URL uses HTTPS_PROXY', 'https://10.0.0.2:2380', 'HTTPS_PROXY=http://p', true],
  ['at an https URL ignores HTTP_PROXY', 'https://10.0.0.2:2380', 'HTTP_PROXY=http://p', false],
  [
    'uses http_proxy if HTTP_PROXY is empty',
    'http://10.0.0.2:2380',
    'HTTP_PROXY= http_proxy=http://p no_proxy=localhost',
    true,
  ],
  ['at a loopback address bypasses HTTP_PROXY', 'http://127.0.0.2:2380', 'HTTP_PROXY=http://p', false],
  [
    'bypasses HTTP_PROXY if a CIDR range in NO_PROXY matches',
    'http://10.0.0.2:2380',
    'HTTP_PROXY=http://p NO_PROXY=10.0.0.0/8',
    false,
  ],
  [
    'uses HTTP_PROXY if NO_PROXY has only an IP wildcard and an invalid CIDR range',
    'http://10.0.0.2:2380',
    'HTTP_PROXY=http://p NO_PROXY=10.0.0.*,10.0.0.0/99',
    true,
  ],
  [
    'uses HTTP_PROXY if NO_PROXY has the same address with another port',
    'http://10.0.0.2:2380',
    'HTTP_PROXY=http://p NO_PROXY=10.0.0.2:2379',
    true,
  ],
  [
    'bypasses HTTP_PROXY if an IPv6 range in NO_PROXY matches',
    'http://[fd00::2]:2380',
    'HTTP_PROXY=http://p NO_PROXY=fd00::/8',
    false,
  ],
  [
    'bypasses HTTP_PROXY if a domain wildcard in NO_PROXY matches',
    'http://b.example.com:2380',
    'HTTP_PROXY=http://p NO_PROXY=a,*.example.com',
    false,
  ],
  [
    'at b.example.com uses HTTP_PROXY despite NO_PROXY=ample.com',
    'http://b.example.com:2380',
    'HTTP_PROXY=http://p NO_PROXY=ample.com',
    true,
  ],
  ['bypasses HTTP_PROXY if NO_PROXY is *', 'http://b:2380', 'HTTP_PROXY=http://p NO_PROXY=*', false],
])('a connection from etcd to a peer %s', (_, url, variables, isProxied) => {
  expect(proxyFor([url], variables.replaceAll(' ', '\0')) !== null).toBe(isProxied);
});
