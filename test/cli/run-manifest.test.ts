import { describe, expect, it } from 'vitest';
import { manifestOf, type PartsJob } from '../../src/bench/parts/manifest.ts';
import { TypedFlags } from '../../src/cli/flags.ts';
import { partsJob } from '../../src/cli/run-manifest.ts';

/** `bench run xl --parts 8 --manifest` with these flags. */
function jobFor(flags: Readonly<Record<string, string | string[]>>, workload = 'xl'): Promise<PartsJob> {
  const texts = Object.entries({ manifest: '', parts: '8', ...flags }).map(
    ([name, text]) => [name, [text].flat()] as const,
  );
  return partsJob({ words: [], positional: [workload], flags: new TypedFlags(new Map(texts)) });
}

const endpoints = '10.0.0.5:2379,10.0.0.6:2379';

describe('bench run --manifest', () => {
  it('passes the flags of the load to the pods', async () => {
    const job = await jobFor({ endpoints, rate: '20000', 'insecure-skip-tls-verify': '', name: 'a b', image: 'r/b:1' });
    expect(job.flags).toEqual([
      '--endpoints=http://10.0.0.5:2379,http://10.0.0.6:2379',
      ...['--rate=20000', '--insecure-skip-tls-verify', '--name=a b'],
    ]);
    expect(job).toMatchObject({ parts: 8, image: 'r/b:1', secret: { flags: [] }, workload: { name: 'xl' } });
  });

  it('takes the certificates and the password from a Secret, and does not print them', async () => {
    const job = await jobFor({ endpoints: 'https://10.0.0.5:2379', user: 'ada:hunter:2' });
    expect(job.secret).toEqual({ name: 'etcd-client', flags: ['cacert', 'cert', 'key', 'password-file'] });
    expect(job.flags).toContain('--user=ada');
    expect(manifestOf(job)).not.toContain('hunter');
  });

  it('runs the quorumbench image as the chosen user', async () => {
    const manifest = manifestOf(await jobFor({ endpoints, 'run-as-user': '1000630000' }));
    expect(manifest).toMatch(/runAsUser: 1000630000[^]*fsGroup: 1000630000[^]*image: quorumbench\n/);
    expect(manifest).not.toContain('--run-as-user');
  });

  it('gives the pods more time for a longer load', async () => {
    const [short, long] = [await jobFor({ endpoints }), await jobFor({ endpoints, duration: '1h' })];
    expect(long.minutesMax - short.minutesMax).toBe(59);
  });

  it.each([
    { label: 'a missing --endpoints', flags: {}, words: '--manifest needs --endpoints' },
    {
      label: 'localhost among the endpoints',
      flags: { endpoints: '10.0.0.5:2379,localhost:2379' },
      words: 'inside a pod, http://localhost:2379 refers to the pod itself',
    },
    {
      label: 'the IPv6 loopback address as an endpoint',
      flags: { endpoints: 'https://[::1]:2379' },
      words: 'refers to the pod itself',
    },
    {
      label: 'two clusters',
      flags: { endpoints: [endpoints, '10.0.1.5:2379'] },
      words: '--manifest supports only one cluster',
    },
    { label: '--rounds', flags: { endpoints, rounds: '3' }, words: '--rounds cannot be used with --manifest' },
    { label: '--parts 0', flags: { endpoints, parts: '0' }, words: '--parts "0" is not a whole number' },
    {
      label: 'more parts than the connections allow',
      flags: { endpoints, parts: '51' },
      words: '51 parts need at least 102 connections',
    },
    { label: 'the key prefix /registry', flags: { endpoints, prefix: '/registry' }, words: 'is used by Kubernetes' },
    { label: 'an invalid --set value', flags: { endpoints, set: 'clients=none' }, words: '--set clients=none' },
    {
      label: 'a workload that cannot be split across pods',
      flags: { endpoints },
      workload: 'leader-loss',
      words: 'cannot be split into parts',
    },
  ])('rejects $label before any pod starts', async ({ flags, workload, words }) => {
    await expect(jobFor(flags, workload)).rejects.toThrow(words);
  });
});
