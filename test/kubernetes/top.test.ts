/** `bench top --kube` from the laptop: as a client of etcd, and with nothing but the pods' metrics. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { shellLine } from '../../src/base/shell-line.ts';
import type { TopFrame } from '../../src/report/live/top-frame.ts';
import { Terminal } from '../tools/terminal.ts';
import { removedManifest } from './faults.ts';
import { eventually, labScript, mustRun, type NodeName, nodes, on, start, waitUntilHealthy } from './lab.ts';
import { createStatefulSet, deleteStatefulSet, etcdctl, namespace, pods, redeploy } from './statefulset.ts';

const timeoutMs = 90_000;
const runningKubectls = async () => (await on('laptop', 'pgrep -ax kubectl')).stdout;
const rowOf = (frame: TopFrame, member: string) => frame.members.find(({ name }) => name === member);
const isComplete = ({ impact, members }: TopFrame) =>
  impact?.failuresTolerated === 1 && members.length === 3 && members.every(({ cpuCores }) => cpuCores !== null);

/** `next` resolves with the first matching frame that is printed after the call. */
function startTop(flags = '') {
  const top = start('laptop', `bench top --kube --json ${flags}`, { timeoutMs: 400_000 });
  const frames = () => (top.output().match(/.*\n/g) ?? []).map((line) => JSON.parse(line) as TopFrame);
  const next = async (matches: (frame: TopFrame) => boolean) => {
    const from = frames().length;
    for (const endMs = Date.now() + timeoutMs; Date.now() < endMs; await sleep(200)) {
      const found = frames().slice(from).find(matches);
      if (found !== undefined) return found;
    }
    return expect.fail(`no frame matches ${String(matches)}:\n${top.output().slice(-4_000)}`);
  };
  return { frames, next };
}

async function openScreen(flags = '') {
  const terminal = new Terminal(
    { HISTFILE: '', KUBERNETES_LAB: process.env['KUBERNETES_LAB']! },
    { columns: 120, rows: 30 },
  );
  onTestFinished(() => terminal.close());
  const variables = ['TERM=xterm-256color', 'LANG=C.UTF-8', 'PS1=laptop$ '];
  terminal.type(shellLine([labScript, 'on', 'laptop', 'env', ...variables, 'bash', '--norc']));
  await terminal.shows(/^laptop\$$/m);
  terminal.type(`bench top --kube ${flags}`);
  await terminal.shows(/1 more[^]*^\S+ +leader .*%.*%/m, timeoutMs);
  return terminal;
}

async function quit(terminal: Terminal) {
  terminal.press('q');
  await terminal.shows(/^laptop\$$/m, 5_000);
  await expect.poll(runningKubectls).toBe('');
}

function expectOthersUnaffected(frames: readonly TopFrame[], stopped: string) {
  for (const frame of frames) {
    const context = JSON.stringify(frame);
    expect(frame.impact?.writes ?? 'work', context).toBe('work');
    for (const { name, role } of frame.members) if (name !== stopped) expect(role, context).not.toBe('down');
  }
}

describe("bench top on kubeadm's etcd", () => {
  const pki = '/etc/kubernetes/pki/etcd';
  const files = { cacert: 'ca.crt', cert: 'healthcheck-client.crt', key: 'healthcheck-client.key' };
  const credentials = Object.entries(files)
    .map(([flag, file]) => `--${flag} /tmp/${file}`)
    .join(' ');

  /** Only the API server sends transactions. */
  const countsApiServer = async (node: NodeName) =>
    /^grpc_server_started_total\{grpc_method="Txn".* [1-9]/m.test(
      await mustRun(node, 'curl -fsS 127.0.0.1:2381/metrics'),
    );

  beforeAll(async () => {
    for (const file of Object.values(files))
      await mustRun('laptop', `cat >/tmp/${file}`, { input: await mustRun('cp1', `cat ${pki}/${file}`) });
  });

  it.each([
    ['without credentials', ''],
    ['with a client certificate', credentials],
  ])('shows all members %s, and one that is stopped and comes back', async (_, flags) => {
    const top = startTop(flags);
    const { members } = await top.next((frame) => isComplete(frame) && frame.members.every((row) => row.appliedPerSec));
    expect(members.map(({ name }) => name).sort()).toEqual(nodes);
    expect(members.map(({ role }) => role).sort()).toEqual(['follower', 'follower', 'leader']);
    // etcd 3.6.4 exports the gRPC counters of one of its two listeners, and which one changes from start to start.
    for (const node of nodes) {
      const row = members.find(({ name }) => name === node)!;
      expect(Math.min(row.memoryBytes!, row.databaseBytes!, row.fsyncP99Ms!)).toBeGreaterThan(0);
      if (await countsApiServer(node)) await top.next((frame) => rowOf(frame, node)!.readsPerSec! > 0);
      else expect(row).toMatchObject({ gap: 'uncounted', writesPerSec: null, readsPerSec: null, errorsPerSec: null });
    }

    await removedManifest('cp3')(async () => {
      const degraded = await top.next(({ impact }) => impact?.failuresTolerated === 0);
      expect(degraded.findings.flatMap((finding) => finding.members)).toContain('cp3');
      expect(rowOf(degraded, 'cp3')).toMatchObject({ isStale: true, role: 'down' });
    });
    // The kubelet can take two minutes to start a static pod again.
    await waitUntilHealthy();
    await top.next(isComplete);
    expectOthersUnaffected(top.frames(), 'cp3');
  });

  it('says in one line why it cannot show the traffic, and leaves no kubectl', async () => {
    const terminal = await openScreen();
    terminal.press('t');
    await terminal.shows(/^The traffic is unknown: .*--cert.*\.$/m);
    await quit(terminal);
  });
});

describe('bench top on a StatefulSet whose credentials are in a Secret', () => {
  beforeAll(createStatefulSet, 300_000);
  afterAll(deleteStatefulSet, 300_000);

  it('shows request rates, and a pod that crashes and comes back', async () => {
    const top = startTop(`-n ${namespace}`);
    await top.next(isComplete);
    const writing = top.next((frame) => rowOf(frame, 'etcd-0')!.writesPerSec! > 0);
    await etcdctl(['put', '/app/config', '1']);
    expect((await writing).members.map(({ name }) => name).sort()).toEqual(pods);

    await redeploy(['etcd-2'], { flags: ['--snapshot-cuont=10000'] });
    const degraded = await top.next(({ impact }) => impact?.failuresTolerated === 0);
    expect(rowOf(degraded, 'etcd-2')).toMatchObject({ isStale: true, role: 'down', writesPerSec: null });
    await redeploy(['etcd-2'], {});
    await top.next(isComplete);
    expectOthersUnaffected(top.frames(), 'etcd-2');
  });

  it('shows the traffic, and leaves no kubectl', async () => {
    const terminal = await openScreen(`-n ${namespace}`);
    terminal.press('t');
    // The watch opens only after a full check, so the writes have to go on until then.
    await eventually(async () => {
      await etcdctl(['put', '/app/config', '1']);
      expect(terminal.screen()).toMatch(/^etcd-0 +\w+ +(0\.\d|[1-9])[^]*^\/app\//m);
    }, timeoutMs);
    await quit(terminal);
  });
});
