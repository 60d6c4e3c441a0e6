/** The commands for kubeadm against a real etcd, on IPv4 and IPv6, with and without an API server. /etc/kubernetes is a temporary directory. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { memberLists } from '../../../src/checks/advice/collection-plans.ts';
import * as kubeadm from '../../../src/checks/repairs/distributions/kubeadm.ts';
import type { RestorePlan } from '../../../src/fix/controller/plan.ts';
import type { RepairHosts } from '../../../src/fix/ssh/hosts.ts';
import { checkRestore } from '../../../src/fix/ssh/prepare.ts';
import type { Installation } from '../../../src/fix/ssh/scripts.ts';
import { text } from '../../../src/troubles/text/fix-ssh.gen.ts';
import { main } from '../../tools/bench.ts';
import { TestCa } from '../../tools/certificates.ts';
import { freePort } from '../../tools/ports.ts';
import { etcd36 } from '../../tools/releases.ts';

const hasIpv6 = Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === '::1'));
const pki = '/etc/kubernetes/pki/etcd';
const credentials = `--cacert ${pki}/ca.crt --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key`;

let cwd: string;
let ports: Readonly<Record<string, number>>;

const relocated = (script: string): string =>
  script.replace(/\b23(79|80|81)\b/g, (port) => String(ports[port])).replaceAll('/etc/kubernetes/', './');

/** No kubelet runs here, and no process of this machine is a candidate for a signal. */
async function run(...lines: readonly string[]): Promise<string> {
  const script = relocated(lines.join(' && ')).replaceAll('timeout 180', 'timeout 20');
  const env = { ...process.env, PATH: `${cwd}/bin:${process.env['PATH']}` };
  return (await promisify(execFile)('bash', ['-c', script], { cwd, env })).stdout;
}

beforeEach(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'kubeadm-'));
  ports = { 2379: await freePort(), 2380: await freePort(), 2381: await freePort() };
  for (const name of ['manifests', 'stopped', 'bin', 'pki/etcd']) mkdirSync(join(cwd, name), { recursive: true });
  const programs = { bench: `'${process.execPath}' '${main}'`, etcdctl: etcd36.etcdctl, systemctl: ':', pgrep: ':' };
  for (const [name, command] of Object.entries(programs))
    writeFileSync(join(cwd, 'bin', name), `#!/bin/sh\n${command} "$@"\n`, { mode: 0o755 });
  const ca = await TestCa.create();
  const { certPem, keyPem } = await ca.issue();
  const files = { 'ca.crt': ca.certPem, 'healthcheck-client.crt': certPem, 'healthcheck-client.key': keyPem };
  for (const [name, pem] of Object.entries(files)) writeFileSync(join(cwd, 'pki/etcd', name), pem);
  return () => rmSync(cwd, { recursive: true });
});

/** Starts etcd, and writes its manifest. */
function startPod(loopback: string, directory: 'manifests' | 'stopped'): void {
  const flags = [
    ...['--name=a', '--data-dir=data', `--listen-metrics-urls=http://${loopback}:2381`],
    ...[`--listen-client-urls=https://${loopback}:2379`, `--advertise-client-urls=https://${loopback}:2379`],
    `--listen-peer-urls=http://${loopback}:2380`,
    ...[`--cert-file=${pki}/healthcheck-client.crt`, `--key-file=${pki}/healthcheck-client.key`],
  ].map(relocated);
  const command = ['etcd', ...flags].map((word) => `    - ${word}\n`).join('');
  const volumes = '  volumes:\n  - hostPath:\n      path: unused\n    name: etcd-data\n';
  writeFileSync(join(cwd, directory, 'etcd.yaml'), `  name: etcd\n${command}${volumes}`);
  const etcd = spawn(etcd36.etcd, flags, { cwd, stdio: 'ignore' });
  const exited = once(etcd, 'exit');
  onTestFinished(async () => void (etcd.kill('SIGKILL'), await exited));
}

const untilHealthy = kubeadm.renewCertificates(true).at(-1)!;

describe.each(hasIpv6 ? ['127.0.0.1', '[::1]'] : ['127.0.0.1'])('with an etcd that listens on %s', (loopback) => {
  it('the kubeadm commands for the health check after a certificate renewal and for the member list work', async () => {
    startPod(loopback, 'manifests');
    expect(await run(untilHealthy, /etcdctl .*/.exec(memberLists.kubeadm!)![0])).toContain('started');
  });

  it('the kubeadm command saves a snapshot after a forced start', async () => {
    startPod(loopback, 'stopped');
    const save = kubeadm.forcedSnapshotKubeadm('copy', 'saved.db').find((line) => line.includes('snapshot save'))!;
    await run('stop_recovery() { :; }', save);
    expect(readdirSync(cwd)).toContain('saved.db');
  });
});

describe('the kubeadm restore steps', () => {
  async function notesFor(config: string): Promise<readonly string[]> {
    const etcdctl = `etcdctl --endpoints 127.0.0.1:2379 ${credentials}`;
    const put = `${etcdctl} put /registry/configmaps/kube-system/kubeadm-config '${config}'`;
    await run(untilHealthy, put, `${etcdctl} snapshot save saved.db`);
    const hosts = {
      freeBytes: () => Promise.resolve(Infinity),
      attempt: (_: string, lines: readonly string[]) =>
        run(...lines).then(
          (output) => ({ isDone: true, output }),
          () => ({ isDone: false, output: '' }),
        ),
    };
    const member = {
      host: 'a',
      name: 'a',
      peerUrls: ['https://192.0.2.1:2380'],
      service: null,
      quotaBytes: Infinity,
    } as unknown as Installation;
    const plan = { source: { file: join(cwd, 'saved.db') } } as RestorePlan;
    return checkRestore(plan, hosts as unknown as RepairHosts, [member], true);
  }

  const topologies = [
    { etcd: 'local', hasApiServer: true, note: 'kubeadm' },
    { etcd: 'local', hasApiServer: false, note: 'kubernetes' },
    { etcd: 'external', hasApiServer: false, note: 'kubernetes' },
    { etcd: 'external', hasApiServer: true, note: 'kubernetes' },
  ] as const;
  for (const setup of topologies)
    it(`include the ${setup.note === 'kubeadm' ? 'kubeadm' : 'generic Kubernetes'} note about clients for ${setup.etcd} etcd on a host ${setup.hasApiServer ? 'with' : 'without'} an API server`, async () => {
      startPod('127.0.0.1', 'manifests');
      if (setup.hasApiServer) await run('touch manifests/kube-apiserver.yaml');
      expect(await notesFor(`etcd:\n  ${setup.etcd}:`)).toEqual([text.restore.clients[setup.note]]);
    });

  it('stop and start the static pods on a host whose only manifest is etcd.yaml', async () => {
    startPod('127.0.0.1', 'manifests');
    expect(await run(...kubeadm.stopControlPlane, kubeadm.isStopped, 'ls manifests/ stopped/')).toMatch(
      /stopped.:\netcd.yaml/,
    );
    expect(await run(...kubeadm.startControlPlane, 'ls manifests')).toBe('etcd.yaml\n');
  });
});
