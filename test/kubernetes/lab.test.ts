/** Tests of the lab itself. If a repair test fails and these pass, the lab is not the cause. */
import { expect, it } from 'vitest';
import type { NodeName } from './lab.ts';
import { copy, etcdctl, eventually, kubectl, mustRun, on, ownApiServer, start, waitUntilHealthy } from './lab.ts';
import { waitForEtcdToStop } from './operator.ts';

async function rejoin(node: NodeName): Promise<void> {
  // In this order: kubeadm reset removes the node's etcd member only while the Node object exists.
  await mustRun(node, 'kubeadm reset -f');
  await kubectl('cp1', ['delete', 'node', node]);
  const joinCommand = await mustRun(
    'cp1',
    'kubeadm token create --print-join-command --certificate-key "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)"',
  );
  await mustRun(node, joinCommand);
}

it('a lab node has the commands of a real node, and no etcd or etcdutl binary', async () => {
  const { stdout } = await on('cp2', 'type -P bench kubectl kubeadm etcdctl etcd etcdutl | xargs -n 1 basename');
  expect(stdout).toBe('bench\nkubectl\nkubeadm\netcdctl\n');
});

it('a file on one lab node is invisible on another until it is copied there', async () => {
  const file = await mustRun('cp1', 'mktemp');
  await mustRun('cp1', `cat >${file}`, { input: 'from cp1' });
  expect((await on('cp2', `test -e ${file}`)).code).toBe(1);
  await copy(file, 'cp1', 'cp2');
  expect(await mustRun('cp2', `cat ${file}`)).toBe('from cp1');
});

it.each([false, true])('the lab kills a script that times out (terminal: %s)', async (terminal) => {
  const running = start('cp1', 'echo started; sleep 4242; echo late', { terminal, timeoutMs: 3000 });
  await expect(running.exited).rejects.toThrow(/timed out[^]*\nstarted\n$/);
  await expect.poll(async () => (await on('cp1', 'pgrep -xf "sleep 4242"')).code).toBe(1);
});

it('the same lab node can rejoin the cluster twice', async () => {
  for (let round = 0; round < 2; round++) {
    await rejoin('cp3');
    await waitUntilHealthy();
  }
});

it("a lab node can rejoin while another node's API server runs without its etcd", async () => {
  const members = await etcdctl('cp1', ['member', 'list']);
  // etcd rejects membership changes for 5 s after a peer has connected.
  await eventually(() => etcdctl('cp1', ['member', 'remove', /^(\w+), started, cp2,/m.exec(members)![1]!]));
  await mustRun('cp2', `rm /etc/kubernetes/manifests/etcd.yaml; ${waitForEtcdToStop}`);
  await eventually(async () => {
    expect((await on('cp2', `kubectl ${ownApiServer('cp2')} get --raw=/readyz`)).stderr).toContain('etcd failed');
  });
  await rejoin('cp3');
  await rejoin('cp2');
  await waitUntilHealthy();
});
