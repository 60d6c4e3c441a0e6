import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { runFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';
import { partsJob } from '../../src/cli/run-manifest.ts';
import { checkPlacementFlags } from '../../src/cli/run-options.ts';
import { readRequest } from '../../src/cli/run-command.ts';
import { planRun } from '../../src/library/run/plan.ts';
import { bench } from '../tools/bench.ts';

const typed = (line: string) => ({ ...parseWords(line.split(' '), runFlags), words: ['run', ...line.split(' ')] });

async function plan(line: string) {
  checkPlacementFlags(typed(line).flags);
  return planRun(await readRequest(typed(line)));
}

it.each([
  ['s --ssh a,b', '--ssh names 2 hosts'],
  ['s --ssh a,b,a', 'a is named twice'],
  ['s --ssh a,b,c --target etcd:5', 'does not match the 3 hosts'],
  ['s --ssh a --addresses 0.0.0.0', 'one IP address for each host'],
  ['s --ssh a --dir data', 'not an absolute path'],
  ['s --ssh a --port 2378', "etcd's usual ports"],
  ['s --ssh a --endpoints b --load-from c', '--load-from cannot be used with --endpoints'],
  ['s --kube --endpoints b --storage-class c', '--storage-class cannot be used with --endpoints'],
  ['s --kube --selector app=etcd', '--selector needs --kube and --endpoints'],
  ['s --guard off', '--guard needs --endpoints'],
  ['s --endpoints b --guard-latency 500', 'a duration'],
  ['s --ssh a --kube', '--kube cannot be used with --ssh'],
  ['s --dir /data --kube', '--dir cannot be used with --kube'],
  ['s --kube --volume-size 10GB', 'is not valid'],
  ['s --kube --target etcd --etcd-image 3.6.4', 'is not valid'],
  ['s --kube --resources limits.memory=32Mi', 'too low'],
  ['partition --ssh a,b,c', 'simulates a network'],
  ['timeouts --kube --set network.rtt=2ms', 'simulates a network'],
  ['upgrade --ssh a,b,c', 'rehearses an upgrade'],
  ['leader-loss --endpoints 127.0.0.1:1', 'injects faults, which needs a cluster that bench starts'],
  ['timeouts --target etcd', 'needs a multi-member cluster'],
  ['leader-loss --ssh a', 'needs 3 members'],
  ['cluster-size --ssh a,b,c', 'needs 5 members'],
  ['capacity --kube --storage-class a --storage-class b', 'cannot also compare'],
])('"bench run %s" is rejected before it connects, with an error that says "%s"', (line, message) =>
  expect(plan(line)).rejects.toThrow(message),
);

it.each([
  ['xl --ssh a,b,c,d,e --target etcd', 5, ['etcd:5']],
  ['capacity --kube --storage-class gp3', 1, ['embedded:3']],
  ['m --kube --storage-class gp3 --storage-class io2', 3, ['gp3', 'io2']],
])('"bench run %s" plans %i round(s) on the targets %j', async (line, rounds, names) => {
  expect(await plan(line)).toMatchObject({ rounds, targets: names.map((name) => ({ name })) });
});

it('bench run prints Kubernetes Jobs that expire, without using kubectl', async () => {
  const { stdout } = await bench(...'run m --kube --kubeconfig /nowhere -n bench --manifest'.split(' '));
  const job = { metadata: { namespace: 'bench' }, spec: { activeDeadlineSeconds: 90, ttlSecondsAfterFinished: 0 } };
  expect(parseAllDocuments(stdout).map((document) => document.toJS() as unknown)).toMatchObject([job, job, job, job]);
});

it('bench run splits the kubernetes workload into parts, whose pods leave out its compaction', async () => {
  expect(await partsJob(typed('kubernetes --manifest --parts 2 --endpoints http://etcd:2379'))).toMatchObject({
    parts: 2,
  });
});
