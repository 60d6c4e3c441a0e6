/**
 * Logs, configuration and certificate files may explain a finding, or produce one, only if they belong to the affected
 * member and to the time of the problem.
 */
import { describe, expect, it } from 'vitest';
import { blockOf } from '../../src/checks/answer.ts';
import { listenerCheck } from '../../src/checks/config/listener-checks.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { forOthers } from '../../src/checks/evidence/redaction.ts';
import { clientAccess } from '../../src/checks/rules/network/listener-checks.ts';
import type { ClusterEvidence } from '../../src/collect/cluster-evidence.ts';
import type { Evidence } from '../../src/collect/evidence.ts';
import type { MemberArtifacts, SilenceEvidence } from '../../src/collect/member-artifacts.ts';
import { ownersIn } from '../../src/collect/member-log.ts';
import { found, unseen } from '../../src/collect/seen.ts';
import { type ConfigEvidence, settingsOf } from '../../src/collect/settings.ts';
import { emptyLaunch } from '../../src/config/start/launches.ts';
import { type LogStory, LogStoryReader } from '../../src/logs/story.ts';
import { troubles } from '../../src/troubles/table.gen.ts';
import { judgeLogs } from '../tools/judges.ts';
import { away, healthy, newMetrics, newStatus, withAll, withDown, withMember } from './cluster-cases.ts';

const checkedMs = Date.parse(healthy.checkedAt);
const [minute, hour] = [60_000, 3_600_000];

type Line = readonly [agoMs: number, level: string, msg: string, fields?: object];

function logOf(...lines: readonly Line[]): LogStory {
  const reader = new LogStoryReader();
  const take = reader.file('saved', checkedMs);
  for (const [agoMs, level, msg, fields] of lines)
    take(JSON.stringify({ level, ts: new Date(checkedMs - agoMs), caller: 'etcdmain/etcd.go:1', msg, ...fields }));
  return reader.story;
}

const start = (agoMs: number, name: string, id: string | null): Line[] => [
  [agoMs + 20, 'info', 'starting an etcd server', { 'etcd-version': '3.5.30', name }],
  ...(id === null ? [] : [[agoMs + 10, 'info', 'added member', { 'local-member-id': id }] as const]),
];
const endsWith = (error: string, agoMs: number, name = 'infra3', id: string | null = 'a3'): Line[] => [
  ...start(agoMs, name, id),
  [agoMs, 'fatal', 'discovery failed', { error }],
];
const portTaken = 'listen tcp 10.0.0.7:2380: bind: address already in use';
const damaged = 'walpb: crc mismatch';

/** These do not answer, and nobody hears them. */
function without(...ids: readonly string[]): ClusterEvidence {
  return withAll((each) => {
    if (ids.includes(each.id)) return away;
    const peers = each.metrics.value!.peers.map((peer) =>
      ids.includes(peer.id) ? { ...peer, connected: false, heard: false } : peer,
    );
    return newMetrics({ peers })(each);
  });
}

function configOf(name: string, ...more: readonly string[]): ConfigEvidence {
  const urls = [`--advertise-client-urls=https://${name}:2379`, `--initial-advertise-peer-urls=https://${name}:2380`];
  const args = [`--name=${name}`, ...urls, ...more].map((text) => ({ text, file: 'etcd.service', line: 3 }));
  const settings = settingsOf({ ...emptyLaunch, format: 'a systemd unit', file: 'etcd.service', args });
  return { checkedAt: healthy.checkedAt, name: 'etcd.service', configurations: [settings], leftOut: null };
}

const cluster = (evidence: ClusterEvidence, beside: MemberArtifacts): Evidence => ({
  cluster: evidence,
  host: null,
  ...beside,
});
const reasonsIn = (of: Evidence): readonly string[] =>
  judgeEvidence(of).causes.flatMap(({ reasons = [] }) => reasons.map(({ member, id }) => `${member} ${id}`));

const here = (startedAt: string | null): Pick<MemberArtifacts, 'local'> => ({
  local: {
    members: [{ id: 'a3', name: 'infra3', startedAt, log: found('/var/log/etcd.log'), certificates: [] }],
    others: [],
  },
});
const shortTimeout = '--election-timeout=300';

describe('when the member infra3 is down', () => {
  const down = without('a3');
  const taken = ['infra3 port-taken'];

  it.each<{ what: string; beside: MemberArtifacts; reasons: readonly string[] }>([
    { what: 'its own log', beside: { story: logOf(...endsWith(portTaken, hour)) }, reasons: taken },
    {
      what: 'its log without an id',
      beside: { story: logOf(...endsWith(portTaken, hour, 'infra3', null)) },
      reasons: taken,
    },
    {
      what: 'the log of a member with the same name in another cluster',
      beside: { story: logOf(...endsWith(portTaken, hour, 'infra3', 'b7')) },
      reasons: [],
    },
    {
      what: 'an old fatal error of infra2',
      beside: { story: logOf(...endsWith(portTaken, hour, 'infra2', 'a2')) },
      reasons: [],
    },
    { what: 'a week-old copy of its log', beside: { story: logOf(...endsWith(portTaken, 170 * hour)) }, reasons: [] },
    {
      what: 'a week-old log that is read on its own host',
      beside: { story: logOf(...endsWith(portTaken, 170 * hour)), ...here(null) },
      reasons: taken,
    },
    {
      what: 'a log that ends before its process began',
      beside: { story: logOf(...endsWith(portTaken, hour)), ...here(new Date(checkedMs - minute).toISOString()) },
      reasons: [],
    },
    {
      what: 'a fatal error after which it served again',
      beside: {
        story: logOf(...endsWith(portTaken, 2 * hour), ...start(hour, 'infra3', 'a3'), [
          hour,
          'info',
          'ready to serve client requests',
        ]),
      },
      reasons: [],
    },
    {
      what: 'two different fatal errors in a row',
      beside: { story: logOf(...endsWith(damaged, 2 * hour), ...endsWith(portTaken, hour)) },
      reasons: taken,
    },
    {
      what: 'its configuration',
      beside: { config: configOf('infra3', shortTimeout) },
      reasons: ['infra3 election-ratio'],
    },
    { what: 'the configuration of infra2', beside: { config: configOf('infra2', shortTimeout) }, reasons: [] },
  ])(
    'and bench check also reads $what, the reasons that it reports for the outage are $reasons',
    ({ beside, reasons }) => {
      expect(reasonsIn(cluster(down, beside))).toEqual(reasons);
      const { exitCode, causes } = judgeEvidence(cluster(down, beside));
      expect([exitCode, causes[0]]).toMatchObject([1, { id: 'members', members: ['infra3'], confidence: 'confirmed' }]);
    },
  );

  it('replacing it is advised only if its data is corrupt', () => {
    const commands = (error: string): string =>
      judgeEvidence(cluster(down, { story: logOf(...endsWith(error, hour)) }))
        .findings.find(({ id }) => id === 'members')!
        .commands.join();
    expect(commands(damaged)).toContain('member remove');
    expect(commands(portTaken)).toBe('');
  });
});

it("without quorum, a member's log does not change the remedies for the cluster", () => {
  const remedies = (beside: MemberArtifacts) =>
    judgeEvidence(cluster(without('a2', 'a3'), beside)).findings.map(({ remedy }) => remedy);
  const beside = { story: logOf(...endsWith(damaged, hour)) };
  expect(reasonsIn(cluster(without('a2', 'a3'), beside))).toEqual(['infra3 damaged-log']);
  expect(remedies(beside)).toEqual(remedies({}));
});

describe('quorum decides whether a repair, a replacement or a restore is advised', () => {
  const restore = /fix restore|(?<!not )restore (a|the|your)\b/;
  const exitWith = (error: string): LogStory => logOf(...endsWith(error, hour));
  const adviceFor = (evidence: ClusterEvidence, story: LogStory): string =>
    judgeEvidence(cluster(evidence, { story }))
      .findings.flatMap(({ remedy, commands }) => [remedy, ...commands])
      .join('\n');
  const fatalErrors = Object.values(troubles)
    .filter(({ remedy, effect }) => effect === 'wrong-data' || /restore|replace/i.test(remedy))
    .flatMap(({ log }) => log?.['last-words'] ?? []);
  const ioError = 'write /var/lib/etcd/member/snap/db: input/output error';
  const advising = (advice: RegExp, evidence: ClusterEvidence): readonly string[] =>
    [...fatalErrors, ioError].filter((error) => advice.test(adviceFor(evidence, exitWith(error))));

  it('a restore is never advised for a fatal error while the other members have quorum', () => {
    expect(advising(restore, without('a3'))).toEqual([]);
  });

  it('a replacement is never advised for a fatal error without quorum', () => {
    expect(advising(/fix replace/, without('a2', 'a3'))).toEqual([]);
  });

  it('a member that has lost its Raft log is not mistaken for a single-member cluster', () => {
    const story = logOf(
      [hour, 'info', '8211f1d0f64f3269 switched to configuration voters=(9372538179322589801)'],
      [hour, 'panic', 'tocommit(1044) is out of range [lastIndex(1)]. Was the raft log corrupted, truncated, or lost?'],
    );
    expect(judgeLogs(story).causes[0]!.remedy).toContain('fix replace');
  });

  it('repairing a failed volume is advised before replacing the member', () => {
    expect(adviceFor(without('a3'), exitWith(ioError))).toMatch(/reattach.*fix replace/);
    expect(adviceFor(without('a2', 'a3'), exitWith(ioError))).toMatch(/reattach/);
    expect(judgeLogs(exitWith(ioError)).causes[0]!.remedy).toMatch(
      /Repair or reattach.*remains unusable.*quorum.*fix replace/,
    );
  });
});

describe('logs and configuration checked together with a healthy cluster', () => {
  const idsOf = (beside: MemberArtifacts, evidence = healthy) => {
    const { exitCode, causes } = judgeEvidence(cluster(evidence, beside));
    return [exitCode, ...causes.map(({ id }) => id)];
  };
  /** One line every 5 s, the last one `agoMs` before the check. */
  const repeated = (agoMs: number, count: number, msg: string, fields: object): LogStory =>
    logOf(
      ...start(hour, 'infra3', 'a3'),
      [hour, 'info', 'ready to serve client requests'],
      ...Array.from({ length: count }, (_, i): Line => [agoMs + (count - 1 - i) * 5_000, 'warn', msg, fields]),
    );
  const probeOf = (peer: string) => ({ 'remote-peer-id': peer, error: 'dial tcp 10.0.0.5:2380: connection refused' });
  const rejected = (agoMs: number, count: number): LogStory =>
    repeated(agoMs, count, 'rejected connection on client endpoint', {
      'remote-addr': '10.0.0.9:4711',
      error: 'tls: failed to verify certificate: x509: certificate has expired or is not yet valid',
    });

  it('an old failure in the log is only a remark', () => {
    const answer = judgeEvidence(cluster(healthy, { story: logOf(...endsWith(portTaken, hour)) }));
    expect(answer).toMatchObject({ verdict: 'PASS', exitCode: 0, causes: [] });
    expect(answer.findings).toEqual(judgeEvidence(cluster(healthy, {})).findings);
    expect(blockOf(answer, 'remarks')!.lines).toEqual([expect.stringContaining('address already in use')]);
  });

  it.each([
    {
      what: 'fail if the log shows that client certificates are being rejected now',
      story: rejected(2_000, 10),
      ids: [1, 'log-certificate-time'],
    },
    {
      what: 'pass if the log shows only a few rejected connections, as a probe would cause',
      story: rejected(2_000, 3),
      ids: [0],
    },
    {
      what: 'pass if an unhealthy peer, which the log names only by its id, responds again',
      story: repeated(2_000, 10, 'prober detected unhealthy status', probeOf('a1')),
      ids: [0],
    },
    {
      what: 'pass if the unhealthy peer in the log is no longer a member',
      story: repeated(2_000, 10, 'prober detected unhealthy status', probeOf('b7')),
      ids: [0],
    },
    {
      what: 'pass if the rejected connections in the log stopped 30 minutes ago',
      story: rejected(30 * minute, 10),
      ids: [0],
    },
    {
      what: 'pass if the log repeats an unrecognized message',
      story: repeated(2_000, 10, 'the flux capacitor is out of tune', {}),
      ids: [0],
    },
    {
      what: 'pass if the log shows an exceeded quota, but the alarm list is empty',
      story: repeated(2_000, 10, 'message exceeded backend quota; raising alarm', {}),
      ids: [0],
    },
  ])('$what', ({ story, ids }) => expect(idsOf({ story })).toEqual(ids));

  it('timeouts in the log count only if the member has not restarted since', () => {
    const serving = (agoMs: number): Line[] => [
      ...start(agoMs, 'infra3', 'a3'),
      [agoMs, 'info', 'ready to serve client requests'],
    ];
    const timeouts = Array.from({ length: 12 }, (_, i): Line => [
      20_000 - i * 1_000,
      'warn',
      'got unexpected response error (etcdserver: request timed out)',
    ]);
    const restart: Line[] = [[6_000, 'info', 'received signal; shutting down'], ...serving(4_000)];
    expect(idsOf({ story: logOf(...serving(hour), ...timeouts) })).toEqual([0, 'log-timed-out-requests']);
    expect(idsOf({ story: logOf(...serving(hour), ...timeouts, ...restart) })).toEqual([0]);
    const slowStart = [...start(30_000, 'infra3', 'a3'), ...timeouts, restart.at(-1)!];
    expect(idsOf({ story: logOf(...serving(hour), ...slowStart) })).toEqual([0]);
  });

  it('a quota error in the log is not reported as a second cause in addition to the NOSPACE alarm', () => {
    const story = repeated(2_000, 10, 'message exceeded backend quota; raising alarm', {});
    const full = { ...healthy, alarms: found([{ memberId: 'a3', name: 'NOSPACE' }]) };
    expect(idsOf({ story }, full)).toEqual(idsOf({}, full));
  });

  it('a member that is down is reported once, even if a log also shows it as unreachable', () => {
    const story = repeated(2_000, 10, 'prober detected unhealthy status', probeOf('a1'));
    expect(judgeLogs(story).causes).toMatchObject([{ trouble: 'peer-down' }]);
    expect(idsOf({ story }, without('a2'))).toEqual(idsOf({}, without('a2')));
    const ofDown = repeated(2_000, 10, 'prober detected unhealthy status', probeOf('a2'));
    expect(idsOf({ story: ofDown }, without('a2'))).toEqual([1, 'members']);
  });

  it('a bad configuration is only a warning, even if etcd would not start with it', () => {
    const answer = judgeEvidence(cluster(healthy, { config: configOf('infra3', shortTimeout) }));
    expect(answer).toMatchObject({ verdict: 'WARNING', exitCode: 0 });
    expect(answer.causes.map(({ id }) => id)).toContain('settings-election-ratio');
  });

  it('an expired client certificate of the API server fails the check', () => {
    const path = '/etc/kubernetes/pki/apiserver-etcd-client.crt';
    const file = { path, of: 'kube-apiserver', isAuthority: false, isForeign: false };
    const withFile = (validTo: string): MemberArtifacts => ({
      local: { members: [{ ...here(null).local!.members[0]!, certificates: [{ ...file, validTo }] }], others: [] },
    });
    expect(idsOf(withFile('2026-04-30T00:00:00.000Z'))).toEqual([1, 'certificate-files']);
    expect(idsOf(withFile('2027-04-30T00:00:00.000Z'))).toEqual([0]);
  });
});

it('an expired server certificate explains why its member is unreachable', () => {
  const evidence = withMember(1, ({ certificates: [own] }) => ({
    ...away,
    status: unseen('x509: certificate has expired'),
    certificates: [{ ...own!, port: 'client', validTo: '2026-04-30T00:00:00.000Z' }],
  }));
  const { causes, findings } = judgeEvidence(cluster(evidence, {}));
  expect(causes).toMatchObject([{ trouble: 'certificate-time', members: ['infra2'] }]);
  expect(causes[0]!.words).toContain('New client connections to infra2 fail');
  expect(findings.find(({ id }) => id === 'members')).toMatchObject({ status: 'warn', remedy: null });
});

describe('a check of logs and a configuration, without a live cluster', () => {
  const judge = (story: LogStory, config: ConfigEvidence) => {
    const { exitCode, causes } = judgeEvidence({ checkedAt: healthy.checkedAt, story, config });
    return { exitCode, ids: causes.map(({ id }) => id) };
  };
  const sound = configOf('infra3', '--listen-client-urls=https://0.0.0.0:2379');
  const quiet = logOf(...start(hour, 'infra3', 'a3'), [hour, 'info', 'ready to serve client requests']);

  it('fails if either the log or the configuration fails', () => {
    const failed = judge(logOf(...endsWith(portTaken, hour)), sound);
    expect([failed.exitCode, failed.ids.includes('log-port-taken')]).toEqual([1, true]);
    expect(judge(quiet, configOf('infra3', shortTimeout)).ids).toContain('election-ratio');
    expect(judge(quiet, configOf('infra3', shortTimeout)).exitCode).toBe(1);
  });

  it('is inconclusive if the log has no etcd lines', () => {
    const plain = {
      ...sound,
      configurations: [settingsOf({ ...emptyLaunch, format: 'a systemd unit', file: 'etcd.service' })],
    };
    expect([judge(quiet, plain).exitCode, judge(logOf(), plain).exitCode]).toEqual([0, 4]);
  });
});

for (const { path, command } of [
  { path: '/var/lib/rancher/rke2/server/tls/etcd/server-client.crt', command: 'systemctl restart rke2-server' },
  { path: '/etc/etcd/server.crt', command: undefined },
]) {
  it(`the remedy for an expiring certificate at ${path} ${command === undefined ? 'has no command' : `ends with "${command}"`}`, () => {
    const ending = withMember(2, ({ certificates: [shown] }) => ({
      certificates: [{ ...shown!, port: 'client', validTo: '2026-05-03T08:15:00.000Z' }],
    }));
    const { findings } = judgeEvidence(cluster(ending, { config: configOf('infra3', `--cert-file=${path}`) }));
    const { evidence, commands } = findings.find(({ id }) => id === 'certificates')!;
    expect(evidence).toContain(`${path} expires on 2026-05-03 at 08:15 UTC`);
    expect(commands.at(-1)).toBe(command);
  });
}

for (const { subject, down, renewals } of [
  { subject: 'CN=infra3', down: false, renewals: 3 },
  { subject: 'CN=infra3', down: true, renewals: 0 },
  { subject: 'CN=etcd-ca', down: false, renewals: 0 },
]) {
  it(`the remedy for the expiring certificate ${subject} runs "kubeadm certs renew" on ${renewals} nodes when ${down ? 'a member is down' : 'all members are up'}`, () => {
    const ending = withMember(2, ({ certificates: [shown] }) => ({
      certificates: [{ ...shown!, subject, issuer: 'CN=etcd-ca', port: 'client', validTo: '2026-05-03T08:15:00.000Z' }],
    }));
    const evidence = { ...(down ? withDown(ending, 1) : ending), keyMarks: found(['kubernetes', 'kubeadm'] as const) };
    const config = configOf('infra3', '--cert-file=/etc/kubernetes/pki/etcd/server.crt');
    const { commands } = judgeEvidence(cluster(evidence, { config })).findings.find(({ id }) => id === 'certificates')!;
    expect(commands.filter((line) => line.includes('kubeadm certs renew all'))).toHaveLength(renewals);
  });
}

describe('when no endpoint responds', () => {
  const silence = (kind: SilenceEvidence['kind'], beside: MemberArtifacts): Evidence => ({
    silence: {
      checkedAt: healthy.checkedAt,
      endpoints: ['https://infra3:2379'],
      why: 'cannot reach it',
      remedy: null,
      kind,
      certificate: null,
    },
    ...beside,
  });
  const story = logOf(...endsWith(portTaken, hour));

  it.each([
    { what: 'nothing listens', of: silence('refused', { story }), reasons: ['infra3 port-taken'] },
    { what: 'a server rejects the client certificate', of: silence('clientCertificate', { story }), reasons: [] },
    {
      what: 'the configuration is for another address',
      of: silence('refused', { config: configOf('infra2', shortTimeout) }),
      reasons: [],
    },
  ])(
    'and $what, the reasons that bench check takes from the local log or configuration are $reasons',
    ({ of, reasons }) => {
      expect(reasonsIn(of)).toEqual(reasons);
      expect(judgeEvidence(of).exitCode).toBe(6);
    },
  );

  it('keys that appear in a log are removed from the evidence that is shared', () => {
    const fields = {
      took: '3s',
      'expected-duration': '100ms',
      prefix: 'read-only range ',
      request: 'key:"/payroll/ann" ',
    };
    const slow = logOf([minute, 'warn', 'apply request took too long', fields]);
    for (const of of [silence('refused', { story: slow }), cluster(healthy, { story: slow })]) {
      expect(JSON.stringify(of)).toContain('payroll');
      expect(JSON.stringify(forOthers(of))).not.toContain('payroll');
    }
  });
});

const id = '3f'.repeat(32);
it.each([
  { cgroup: '0::/system.slice/etcd.service', unit: 'etcd.service' },
  { cgroup: '1:name=systemd:/system.slice/system-etcd.slice/etcd@main.service', unit: 'etcd@main.service' },
  { cgroup: `0::/system.slice/docker-${id}.scope`, container: id },
  { cgroup: `4:memory:/docker/${id}`, container: id },
  { cgroup: `0::/machine.slice/libpod-${id}.scope/container`, container: id },
  { cgroup: `0::/kubepods/burstable/pod${'c1'.repeat(16)}/${id}`, pod: 'c1'.repeat(16), container: id },
  {
    cgroup: `0::/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod0a1b2c3d_1111_2222_3333_444455556666.slice/crio-${id}.scope`,
    ...{ pod: '0a1b2c3d-1111-2222-3333-444455556666', container: id },
  },
  { cgroup: '0::/user.slice/user-1000.slice/user@1000.service/app.slice/terminal.scope' },
])('the unit, pod or container whose log to read is derived from the cgroup $cgroup', ({ cgroup, ...owners }) => {
  expect(ownersIn(`${cgroup}\n`)).toEqual({ pod: null, container: null, unit: null, ...owners });
});

it('a CA file that changed after etcd started explains a rejected client certificate', () => {
  const { checkedAt } = healthy;
  const fields = { 'remote-addr': '10.0.0.9:4000', error: 'x509: certificate signed by unknown authority' };
  const story = logOf(...start(hour, 'infra3', 'a3'), [100, 'warn', 'rejected connection', fields]);
  const drift = {
    changed: [{ path: '/ca.crt', kind: 'ca', changedAt: checkedAt }],
    detached: null,
    proxy: null,
  } as const;
  const members = [{ ...here(new Date(checkedMs - hour).toISOString()).local!.members[0]!, drift }];
  const silence: SilenceEvidence = {
    checkedAt,
    endpoints: ['https://infra3:2379'],
    why: 'rejected',
    remedy: null,
    kind: 'clientCertificate',
    certificate: null,
  };
  expect(reasonsIn({ silence, story, local: { members, others: [] } })).toEqual(['infra3 stale-ca']);
});

it.each([
  ['127.0.0.1', 1],
  ['0.0.0.0', 0],
])('a member that listens on %s gets %i remark(s) that other hosts cannot connect to it', (address, count) => {
  const config = configOf('infra3', `--listen-client-urls=https://${address}:2379`);
  expect(clientAccess(healthy, { ...here(healthy.checkedAt), config })).toHaveLength(count);
});

it.each([
  ['3.4.23', 'name: a', 'warn'],
  ['3.4.23', 'enable-grpc-gateway: false', 'pass'],
  ['3.5.30', 'name: a', 'pass'],
])('the check of the JSON gateway for etcd %s with the configuration file "%s" gives %s', (version, text, status) => {
  const configFile = { file: 'etcd.yml', text, line: 1 };
  expect(
    listenerCheck.judge(settingsOf({ ...emptyLaunch, format: 'YAML', file: 'etcd.yml', version, configFile })).status,
  ).toBe(status);
});

describe('facts that are reported without needing a known cause', () => {
  const runs = (...agos: number[]): Line[] =>
    agos.flatMap((agoMs): Line[] => [
      ...start(agoMs, 'infra3', 'a3'),
      [agoMs, 'info', 'ready to serve client requests'],
      [agoMs - 6_000, 'info', 'received signal; shutting down', { signal: 'terminated' }],
    ]);

  it.each([
    [0, ['restart-loop']],
    [5 * minute, []],
  ])('a running member whose repeated restarts ended %d ms ago gets the causes %j', (ms, ids) => {
    const story = logOf(...runs(ms + 40_000, ms + 30_000, ms + 20_000, ms + 10_000).slice(0, -1));
    expect(judgeEvidence(cluster(healthy, { story })).causes.map(({ id }) => id)).toEqual(ids);
  });

  it('a static pod that is stopped after each start is reported as a likely cgroup driver mismatch', () => {
    const logged = logOf(...runs(20_000, 10_000));
    const story = { ...logged, members: logged.members.map((log) => ({ ...log, runner: 'kubeadm' as const })) };
    const exit = { kills: null, podKills: 0, limit: null, databaseBytes: null, hasCgroupMismatch: true };
    const local = { others: [], members: here(null).local!.members.map((member) => ({ ...member, exit })) };
    expect(judgeEvidence(cluster(without('a3'), { story, local })).causes[0]).toMatchObject({
      words: expect.stringMatching(/within 6 s of each of its last 2 starts, likely .* cgroup drivers/) as string,
      confidence: 'likely',
    });
  });

  it.each([
    ['one member is down', without('a3'), ['work', ['infra1', 'infra2'], 0]],
    ['two members are down', without('a2', 'a3'), ['fail', [], null]],
    [
      'the quota is full',
      { ...healthy, alarms: found([{ memberId: 'a1', name: 'NOSPACE' }]) },
      ['fail', ['infra1', 'infra2', 'infra3'], 1],
    ],
  ])(
    'the impact on writes and fault tolerance is stated when %s',
    (_, evidence, [writes, serving, failuresTolerated]) => {
      expect(judgeEvidence(cluster(evidence, {})).impact).toMatchObject({ writes, serving, failuresTolerated });
    },
  );

  it.each([
    ['--initial-cluster=a=x,b=x,c=x,d=x', /names a,b,c,d, but the member list has only/],
    ['--initial-advertise-peer-urls=https://infra3:2390', /2390, but the member list has https:..infra3:2380/],
    ['--quota-backend-bytes=9000000000', /9000000000, but in the running process/],
    ['--initial-cluster=infra3=https://infra3:2380', /^$/],
  ])(
    'comparing the configured %s with the running cluster reports a difference only if there is one',
    (flag, expected) => {
      const { findings } = judgeEvidence(cluster(healthy, { config: configOf('infra3', flag) }));
      expect(findings.find(({ id }) => id === 'declared-state')?.evidence ?? '').toMatch(expected);
    },
  );
});

it("the HTTP proxy of a member without a leader is blamed only if the member's peers are running", () => {
  const drift = { changed: [], detached: null, proxy: { variable: 'HTTPS_PROXY', hosts: ['infra1', 'infra2'] } };
  const local = { others: [], members: here(healthy.checkedAt).local!.members.map((each) => ({ ...each, drift })) };
  const headlineWith = (peer: object) => {
    const members = without('a1', 'a2').members.map((each) => ({
      ...each,
      ...(each.id === 'a3' ? newStatus({ leaderId: null }) : peer),
    }));
    return judgeEvidence(cluster({ ...healthy, members }, { local })).causes[0]!.words;
  };
  expect(headlineWith({ takesConnections: true, clockAheadMs: found(0) })).toMatch(/^infra3 connects .* proxy/);
  expect(headlineWith({ clockAheadMs: unseen('refused'), certificates: [] })).toMatch(/^infra1 and infra2 are down/);
});

it.each([
  ['infra3', ['infra3 certificate-not-allowed']],
  ['stranger', []],
])('a rejected peer certificate from %s explains an outage only of the member at that address', (host, reasons) => {
  const fields = { 'remote-addr': `${host}:4711`, error: 'client certificate authentication failed' };
  const story = logOf(...start(hour, 'infra1', 'a1'), [100, 'warn', 'rejected connection on peer endpoint', fields]);
  expect(reasonsIn(cluster(without('a3'), { story }))).toEqual(reasons);
});
