/** What `bench check --endpoints local` reports on a real control plane: nothing when it is healthy, and the cause when it is not. */
import { expect, it } from 'vitest';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import { mustRun, type NodeName, nodes, on, waitUntilHealthy } from './lab.ts';
import { withEtcdStopped } from './operator.ts';

async function check(node: NodeName): Promise<CheckVerdict> {
  return JSON.parse((await on(node, 'bench check --endpoints local --json')).stdout) as CheckVerdict;
}

it('names no cause in twenty checks of a healthy cluster', async () => {
  const causes = [];
  for (let i = 0; i < 20; i++) causes.push(...(await check(nodes[i % nodes.length]!)).causes);
  expect(causes.map(({ words }) => words)).toEqual([]);
});

it('blames only the member that is down', async () => {
  await mustRun('cp3', 'mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/');
  try {
    await expect.poll(async () => (await check('cp1')).causes[0]?.members, { timeout: 90_000 }).toContain('cp3');
    expect((await check('cp1')).causes[0]!.members).toEqual(['cp3']);
  } finally {
    await mustRun('cp3', 'mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests/');
  }
  await waitUntilHealthy();
});

it('names the CPU limit of a throttled member, and advises no timeouts', async () => {
  await mustRun('cp2', 'cp /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/unlimited.yaml');
  const limit = String.raw`s/^        cpu: 100m$/        cpu: 20m/; s/^    resources:$/&\n      limits:\n        cpu: 20m/`;
  await withEtcdStopped('cp2', `sed -i '${limit}' /etc/kubernetes/etcd.yaml`);
  try {
    await expect.poll(async () => (await check('cp2')).causes[0]?.words, { timeout: 120_000 }).toMatch(/throttled/);
    const { causes, findings } = await check('cp2');
    expect(causes[0]).toMatchObject({ members: ['cp2'], words: expect.stringContaining('throttled') as string });
    expect(findings.map(({ remedy }) => remedy).join()).not.toMatch(/--election-timeout=/);
  } finally {
    await withEtcdStopped('cp2', 'cp /etc/kubernetes/unlimited.yaml /etc/kubernetes/etcd.yaml');
  }
  await waitUntilHealthy();
});
