/**
 * A server log can reveal which distribution manages etcd. The remedy must then fit that distribution, and not a
 * manually started etcd.
 */
import { expect, it } from 'vitest';
import { planAdvice } from '../../src/checks/advice/plan.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import { type TroubleId, troubles } from '../../src/troubles/table.gen.ts';
import { toldOf } from '../tools/told.ts';

const line = (level: string, msg: string, more = {}): string =>
  JSON.stringify({ level, ts: '2026-12-20T18:45:00.000Z', caller: 'etcdmain/etcd.go:1', msg, ...more });
const running = (flag: string): string => line('info', 'Running: ', { args: ['etcd', flag] });
const started = (dataDir: string): string =>
  line('info', 'starting an etcd server', { 'etcd-version': '3.5.30', name: 'node1', 'data-dir': dataDir });
const lost = line('fatal', 'discovery failed', { error: 'member 8e9e05c52164694d has already been bootstrapped' });

/** The remedy for a member that was started without its data. */
function remedyIn(lines: readonly string[], origin = 'etcd'): string {
  const reader = new LogStoryReader();
  const take = reader.file(origin, Date.UTC(2026, 11, 21));
  for (const each of lines) take(each);
  return toldOf(reader.story).causes[0]!.remedy!;
}

for (const { name, clue, lines } of [
  { name: 'k3s', clue: 'data directory', lines: [started('/var/lib/rancher/k3s/server/db/etcd'), lost] },
  { name: 'k3s', clue: 'journal prefix', lines: [`Dec 20 18:45:00 node1 k3s[812]: ${lost}`] },
  { name: 'RKE2', clue: 'data directory', lines: [started('/var/lib/rancher/rke2/server/db/etcd'), lost] },
  { name: 'k0s', clue: 'data directory', lines: [started('/var/lib/k0s/etcd'), lost] },
  {
    name: 'kubeadm',
    clue: 'certificate path',
    lines: [running('--cert-file=/etc/kubernetes/pki/etcd/server.crt'), lost],
  },
  { name: 'Talos', clue: 'certificate path', lines: [running('--cert-file=/system/secrets/etcd/server.crt'), lost] },
  {
    name: 'OpenShift',
    clue: 'certificate path',
    lines: [running('--cert-file=/etc/kubernetes/static-pod-certs/secrets/x.crt'), lost],
  },
  {
    name: 'kubespray',
    clue: 'certificate path',
    lines: [running('--cert-file=/etc/ssl/etcd/ssl/member-node1.pem'), lost],
  },
  { name: "Bitnami's chart", clue: 'data directory', lines: [started('/bitnami/etcd/data'), lost] },
])
  it(`the remedy for a member that lost its data is specific to ${name} if the ${clue} in the log reveals that distribution`, () => {
    const remedy = remedyIn(lines);
    expect(remedy).toContain(`managed by ${name}.`);
    expect(remedy.includes('prints the commands')).toBe(name === 'kubeadm');
    expect(remedy).toContain('https://');
    expect(remedy).not.toMatch(/--initial-cluster|member add|move away/);
  });

it('the remedy names several possible distributions for a pod that the kubelet runs', () => {
  const remedy = remedyIn([started('/var/lib/etcd'), lost], 'etcd-node1');
  expect(remedy).toMatch(/If .*\(kubeadm, RKE2 and OpenShift\)/);
});

it('the remedy is the generic one for a manually started etcd', () => {
  expect(remedyIn([started('/var/lib/etcd'), lost])).toBe(planAdvice('known-already'));
});

/** These name a flag or a command in passing, and are right whoever runs etcd. */
const forAll = ['data-locked', 'k3s-turn', 'known-already', 'lost-data'];

it('no remedy tells a k3s user to change the membership manually', () => {
  const byHand = (Object.keys(troubles) as TroubleId[]).filter((trouble) => {
    const remedy = planAdvice(trouble, { quorum: 'unknown', runner: 'k3s' });
    return /--initial-cluster|--force-new-cluster|member add|member remove|move away|--data-dir/.test(remedy);
  });
  expect(byHand, 'add a new one to src/checks/advice/plan.ts').toEqual(forAll);
});
