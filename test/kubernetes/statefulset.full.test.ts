/** `bench check --kube -n NAMESPACE` from the laptop, for an application's etcd with TLS and authentication. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import { eventually, kubectl, mustRun, on } from './lab.ts';
import {
  createStatefulSet,
  deleteStatefulSet,
  etcdctl,
  namespace,
  pods,
  redeploy,
  rootPassword,
  type Variant,
} from './statefulset.ts';

const command = `bench check --kube -n ${namespace}`;

async function check(): Promise<CheckVerdict> {
  const { stdout, stderr } = await on('laptop', `${command} --json`);
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout) as CheckVerdict;
}

function firstCause(words: RegExp): Promise<CheckVerdict['causes'][number]> {
  return eventually(async () => {
    const { causes } = await check();
    expect(causes[0]?.words).toMatch(words);
    return causes[0]!;
  }, 120_000);
}

async function withVariant(names: readonly string[], variant: Variant, during: () => Promise<void>): Promise<void> {
  await redeploy(names, variant);
  try {
    await during();
  } finally {
    await redeploy(names, {});
    await eventually(() => etcdctl(['endpoint', 'status', '--cluster']));
  }
}

beforeAll(createStatefulSet, 240_000);
afterAll(deleteStatefulSet, 120_000);

it('passes a healthy cluster within 10 s, changes no object, and leaves no kubectl behind', async () => {
  const versions = (): Promise<string> =>
    kubectl('cp1', ['get', '-n', namespace, 'all,secrets,configmaps,pvc', '-o=jsonpath={..resourceVersion}']);
  await eventually(async () => expect((await check()).causes).toEqual([]), 60_000);
  const [before, startMs] = [await versions(), performance.now()];
  const { verdict, findings } = await check();
  expect(performance.now() - startMs).toBeLessThan(10_000);
  expect(verdict).toBe('PASS');
  // Only a client with root's password can compare the members' data.
  expect(findings.find(({ id }) => id === 'corruption')?.status).toBe('pass');
  expect(await versions()).toBe(before);
  expect((await on('laptop', `pgrep -f '^kubectl .*--namespace=${namespace} '`)).stdout).toBe('');
});

it('keeps the password and the private key out of a bundle', async () => {
  await on('laptop', `${command} --bundle /tmp/${namespace}.tar.gz`);
  const bundle = await mustRun('laptop', `tar -xzOf /tmp/${namespace}.tar.gz`);
  expect(bundle).toContain('etcd-tls');
  for (const secret of [rootPassword, btoa(rootPassword), 'PRIVATE KEY']) expect(bundle).not.toContain(secret);
});

it.each<[string, Variant, RegExp]>([
  ['a crash loop after a typo', { flags: ['--snapshot-cuont=10000'] }, /snapshot-cuont/],
  ['an OOM kill', { limits: { memory: '8Mi' } }, /OOM/],
  ['a throttled member', { limits: { cpu: '10m' } }, /throttled/],
  ['an expired certificate', { tlsSecret: 'etcd-tls-expired' }, /certificate.*expired/],
])('names %s', async (_, variant, words) => {
  await withVariant(['etcd-2'], variant, async () => {
    expect((await firstCause(words)).words).toContain('etcd-2');
  });
});

it('names the expired certificate that all members and their clients share', async () => {
  await withVariant(pods, { tlsSecret: 'etcd-tls-expired' }, async () => {
    await firstCause(/certificate.*expired/);
  });
});

// Last, because the alarm stays.
it('names a full quota', async () => {
  await redeploy(pods, { flags: ['--quota-backend-bytes=8000000'] });
  await eventually(() => etcdctl(['endpoint', 'status', '--cluster']));
  const fill = async (): Promise<void> => {
    for (let i = 0; i < 20; i++) await etcdctl(['put', `filler/${i}`], { input: 'x'.repeat(1_400_000) });
  };
  await expect(fill()).rejects.toThrow('database space exceeded');
  await firstCause(/quota|NOSPACE/);
});
