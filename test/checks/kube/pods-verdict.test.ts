/** The diagnosis of pods without client credentials, its remedies, and the report of what was read. */
import { describe, expect, it } from 'vitest';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import { documentOf } from '../../../src/checks/evidence/document.ts';
import type { Evidence } from '../../../src/collect/evidence.ts';
import type { Gap } from '../../../src/collect/kube/kube-evidence.ts';
import { renderAnswer } from '../../../src/report/answer-text.ts';
import { checkedAt, ids, type Member, type Members, onAll, probedPods, stopped, unprobed } from './probed-pods.ts';

/** The verdict, and then each cause as `problem members reasons`. */
function summary(evidence: Evidence): readonly unknown[] {
  const { verdict, causes } = judgeEvidence(evidence);
  const described = causes.map(({ trouble, members, reasons = [], confidence }) =>
    [trouble, ...members, ...reasons.map(({ id }) => id), ...(confidence === 'confirmed' ? [] : [confidence])].join(
      ' ',
    ),
  );
  return [verdict, ...described];
}

const report = (evidence: Evidence): string => renderAnswer(judgeEvidence(evidence), { width: 1_000, all: true });

const lastExit = { at: checkedAt, ageMs: null, code: 137, reason: 'OOMKilled', message: null, ranMs: 500 };
const crashing = { isRunning: false, isReady: false, reason: 'CrashLoopBackOff', restarts: 4 };
const oomKilled: Member = { ...stopped, pod: { ...crashing, lastExit, memoryLimit: '12Mi' } };
const leaderless: Member = {
  probe: { health: { isHealthy: false, reason: 'RAFT NO LEADER' } },
  series: { etcd_server_has_leader: 0, etcd_server_is_leader: 0 },
};
const full: Member = {
  pod: { isReady: false },
  probe: { health: { isHealthy: false, reason: 'ALARM NOSPACE' } },
  series: { etcd_mvcc_db_total_size_in_bytes: 2 ** 31, etcd_mvcc_db_total_size_in_use_in_bytes: 2 ** 31 },
};
const expiring = (validTo: string): Member => ({
  probe: { certificates: [{ of: 'cp2', subject: 'CN=cp2', port: 'client', validTo, lacks: [], refusal: null }] },
});
const throttled = (throttledShare: number | null, throttledOverMs: number, series = {}): Member => ({
  usage: { cpuLimitCores: 0.1, throttledShare, throttledOverMs },
  series,
});
const slow = { etcd_server_slow_apply_total: [0, 50] };
const saturated = { process_cpu_seconds_total: [50, 50.2] };
const [minuteMs, monthMs] = [60_000, 30 * 86_400_000];

const knownPeer = (node: keyof typeof ids, id: string): string =>
  `etcd_network_known_peers{Local="${ids[node]}",Remote="${id}"}`;

describe('judgePods', () => {
  it.each<[string, Members, ...string[]]>([
    ['a healthy cluster', {}, 'PASS'],
    ['ready pods that could not be probed', onAll({ probe: unprobed }), 'INCONCLUSIVE'],
    ['ready pods whose ports are not on localhost', onAll({ probe: { ...unprobed, port: 'refused' } }), 'INCONCLUSIVE'],
    ['a failed tunnel to a member that its peers reach', { cp2: { probe: unprobed } }, 'INCONCLUSIVE'],
    ['a stopped member whose pod still shows as ready', { cp2: stopped }, 'FAIL', 'member-down cp2'],
    [
      'a stopped member whose pod is not ready',
      { cp2: { ...stopped, pod: { isReady: false } } },
      'FAIL',
      'member-down cp2',
    ],
    ['a member without a pod', { cp2: { ...stopped, pod: null } }, 'FAIL', 'member-down 5b657f20e43803e'],
    ['a removed member that lingers in the metrics', onAll({ series: { [knownPeer('cp1', 'abc')]: 0 } }), 'PASS'],
    [
      'a member that leads a cluster of its own',
      {
        cp3: {
          series: {
            etcd_server_is_leader: 1,
            [knownPeer('cp3', ids.cp3)]: 1,
            [knownPeer('cp3', ids.cp1)]: 0,
            [knownPeer('cp3', ids.cp2)]: 0,
          },
        },
      },
      ...['FAIL', 'separate-cluster cp3'],
    ],
    [
      'a command that the image lacks',
      {
        cp2: {
          ...stopped,
          pod: {
            ...crashing,
            lastExit: {
              ...lastExit,
              code: 128,
              reason: 'StartError',
              message: 'exec: "etdc": executable file not found in $PATH',
            },
          },
        },
      },
      ...['FAIL', 'member-down cp2 container-setup'],
    ],
    ['an OOM kill', { cp2: oomKilled }, 'FAIL', 'member-down cp2 out-of-memory'],
    [
      'a stopped member with a tiny memory limit as likely out of memory',
      { cp2: { ...stopped, usage: { memoryLimitBytes: 12 * 2 ** 20 } } },
      ...['FAIL', 'member-down cp2 out-of-memory likely'],
    ],
    ['lost quorum', { cp1: leaderless, cp2: stopped, cp3: stopped }, 'FAIL', 'member-down cp2 cp3'],
    ['a full quota', onAll(full), 'FAIL', 'quota'],
    ['an expired certificate', { cp2: expiring('2026-02-01T00:00:00Z') }, 'FAIL', 'certificate-time cp2'],
    ['an expiring certificate', { cp2: expiring('2026-03-20T00:00:00Z') }, 'WARNING', 'certificate-ends'],
    [
      'memory near its limit',
      { cp2: { usage: { workingSetBytes: 95e6, memoryLimitBytes: 100e6 } } },
      ...['WARNING', 'memory-pressure cp2'],
    ],
    [
      'a member that is too starved to respond',
      { cp2: { ...throttled(0.95, minuteMs), isDisconnected: true, probe: unprobed } },
      'FAIL',
      'cpu-quota cp2',
    ],
    ['a CPU limit that is rarely reached', { cp2: throttled(0.01, monthMs) }, 'PASS'],
    [
      'a CPU limit that is reached only during the check as harmless',
      { cp2: throttled(0.01, monthMs, saturated) },
      'PASS',
    ],
    ['recent throttling of a slow member', { cp2: throttled(0.4, minuteMs, slow) }, 'WARNING', 'cpu-quota cp2'],
    [
      'a slow member at its CPU limit',
      { cp2: throttled(null, 0, { ...slow, ...saturated }) },
      'WARNING',
      'cpu-quota cp2',
    ],
    [
      'old throttling, which does not explain a slow member',
      { cp2: throttled(0.4, monthMs, slow) },
      ...['WARNING', 'slow-applies cp2 unknown', 'cpu-quota cp2'],
    ],
  ])('diagnoses %s', (_, members, ...expected) => {
    const evidence = probedPods(members);
    expect(summary(evidence)).toEqual(expected);
    expect(report(evidence)).not.toMatch(/these files|collected at|\binput\b/);
  });
});

describe('an API server that is not ready', () => {
  const refused = {
    trouble: 'no-listener',
    message: 'connection refused',
    endpoint: '127.0.0.1:2397',
    lastAt: checkedAt,
  } as const;

  it.each([
    ['is a failure if it logs errors about a healthy etcd', {}, [refused], 'fail'],
    ['is a warning if its log is unavailable', {}, null, 'warn'],
    ['is ignored without errors about etcd', {}, [], undefined],
    ['is ignored if its member is down', { cp2: stopped }, [refused], undefined],
    ['is ignored if its member has just started', { cp2: { pod: { startedAt: checkedAt } } }, [refused], undefined],
  ])('%s', (_, members, errors, status) => {
    const unreadyApiServers = [{ name: 'kube-apiserver-cp2', node: 'cp2', errors }];
    const { findings } = judgeEvidence({ checkedAt, kube: { ...probedPods(members).kube, unreadyApiServers } });
    expect(findings.find(({ id }) => id === 'apiserver-pods')?.status).toBe(status);
  });
});

describe('the remedies for pods', () => {
  it('name the node of a static pod', () => {
    expect(report(probedPods({ cp2: stopped }))).toContain('bench check --ssh cp2');
    expect(report(probedPods({ cp2: oomKilled }))).toContain('/etc/kubernetes/manifests/etcd.yaml');
  });

  it("edit a StatefulSet using the user's own kubectl flags", () => {
    const evidence = probedPods({ cp2: { ...oomKilled, pod: { ...oomKilled.pod, name: 'db-1' } } });
    const printed = report({ ...evidence, kube: { ...evidence.kube, kubectl: ['oc', '--context=my prod'] } });
    expect(printed).toContain(`oc '--context=my prod' -n kube-system edit statefulset db`);
    expect(printed).not.toContain('/etc/kubernetes');
  });
});

describe('the report of what was read from Kubernetes', () => {
  const gaps = ['etcd-cp1', 'etcd-cp2'].map((pod): Gap => ({
    evidence: 'log',
    pod,
    reason: 'forbidden',
    right: 'get pods/log',
    message: null,
  }));
  const given = probedPods({}, gaps);
  const reads = [...given.kube.reads, { resource: 'secrets', names: ['etcd-root', 'etcd-tls'] }];
  const evidence = { ...given, kube: { ...given.kube, reads } };

  it('names every Secret, and each missing permission once', () => {
    expect(report(evidence)).toMatch(/Secrets etcd-root and etcd-tls/);
    expect(report(evidence).match(/get pods\/log/g)).toHaveLength(1);
    expect(report(evidence)).toContain('bench check --ssh cp1,cp2');
  });

  it('is in the JSON document', () => {
    expect(documentOf(evidence, judgeEvidence(evidence))).toMatchObject({ kube: { reads, gaps } });
  });
});
