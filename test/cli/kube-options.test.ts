import { expect, it } from 'vitest';
import { jobsOf, resourcesOf } from '../../src/bench/remote/pod-manifest.ts';
import { formatResources } from '../../src/bench/remote/pod-resources.ts';
import { runFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';
import { podPlanOf } from '../../src/library/run/testbed.ts';
import { readRequest } from '../../src/cli/run-command.ts';
import { planRun } from '../../src/library/run/plan.ts';

async function podPlan(line: string) {
  const words = [...line.split(' '), '--kube'];
  const plan = await planRun(await readRequest({ ...parseWords(words, runFlags), words }));
  if (plan.placement?.kind !== 'kubernetes') throw new Error('no pods');
  return podPlanOf(plan.placement, [plan]);
}

it.each([
  ['m', 'requests.cpu=750m,requests.memory=768Mi'],
  ['xl', 'requests.cpu=4250m,requests.memory=2816Mi'],
  ['put-max', 'requests.cpu=2,requests.memory=2Gi'],
  ['capacity', 'requests.cpu=2,requests.memory=2Gi'],
  ['m --resources limits.cpu=0.5,requests.memory=1.5Gi', 'requests.cpu=500m,requests.memory=1536Mi,limits.cpu=500m'],
])('with --kube, "bench run %s" gives each member pod the resources %s', async (line, resources) => {
  expect(formatResources(resourcesOf(await podPlan(line), 'member')[0])).toBe(resources);
});

it.each([
  ['--resources cpu=2', 'is not valid'],
  ['--resources requests.cpu=0', 'is not valid'],
  ['--resources requests.cpu=1.2.3', 'is not valid'],
  ['--load-resources limits.memory=512m', 'is not valid'],
  ['--resources requests.cpu=2,limits.cpu=1', 'requests.cpu exceeds limits.cpu'],
  ['--run-as-user 0', '--run-as-user "0"'],
])('bench run --kube rejects "%s"', (flags, message) => expect(podPlan(`m ${flags}`)).rejects.toThrow(message));

it('bench run --kube opts every pod out of Istio sidecars and Karpenter consolidation', async () => {
  for (const { spec } of jobsOf(await podPlan('m')))
    expect(spec.template.metadata).toMatchObject({
      labels: { 'sidecar.istio.io/inject': 'false' },
      annotations: { 'karpenter.sh/do-not-disrupt': 'true' },
    });
});
