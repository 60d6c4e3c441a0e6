/** One check and one fix from the laptop, with neither etcdctl nor bench on the nodes. Each fix is killed once, and run again. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { fullQuota } from './faults.ts';
import {
  eventually,
  kubectl,
  mustRun,
  type NodeName,
  nodes,
  on,
  ownApiServer,
  start,
  waitUntilHealthy,
} from './lab.ts';
import { createConfigMap, keysOn, withEtcdStopped } from './operator.ts';

const timeoutMs = 600_000;
const manifests = '/etc/kubernetes/manifests';
/** Until a check has found the corruption, it only quotes this command in a sentence, as a precaution. */
const restore = /(?<!")bench fix restore --ssh \S+/;

function suggested(pattern: RegExp): Promise<string> {
  return eventually(async () => {
    const { stdout } = await on('laptop', 'bench check --ssh cp1,cp2,cp3');
    return pattern.exec(stdout.replace(/\n {12}(?!bench)/g, ' '))?.[0] ?? expect.fail(stdout);
  }, 60_000);
}

async function repair(command: string): Promise<void> {
  for (const node of nodes) await mustRun(node, 'mv /usr/local/bin/{bench,etcdctl} /opt');
  try {
    const first = start('laptop', `${command} --yes`, { timeoutMs });
    await first.waitFor(/^1\. /m);
    const steps = (await first.waitFor(/^1\. /m)).input.match(/^\d+\. /gm)!.length;
    const step = 1 + Math.floor(Math.random() * (steps - 1));
    if (step > 1) await first.waitFor(new RegExp(`^${step}\\. `, 'm'));
    await sleep(Math.random() * 500);
    first.kill();
    const { code, stdout, stderr } = await on('laptop', `${command} --yes`, { timeoutMs });
    if (process.env['SHOW']) console.log(command, first.output(), stdout, stderr);
    expect(code, first.output() + stdout + stderr).toBe(0);
  } finally {
    for (const node of nodes) await mustRun(node, 'mv /opt/{bench,etcdctl} /usr/local/bin');
  }
  await eventually(() => kubectl('laptop', ['create', 'configmap', `after-${Date.now()}`, '--request-timeout=10s']));
}

function corrupt(node: NodeName, blocks = 'count=20000'): Promise<string> {
  return withEtcdStopped(node, `dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4k ${blocks} conv=notrunc`);
}

it.for([
  { name: 'replaces the first member', broken: ['cp1'], command: /bench fix replace cp1 --ssh [\w,]+/ },
  { name: 'recovers a lost quorum', broken: ['cp2', 'cp3'], command: restore },
] as const)('bench fix --ssh $name', { timeout: timeoutMs }, async ({ broken, command }) => {
  const key = await createConfigMap('cp2', 'saved');
  await Promise.all(broken.map((node) => corrupt(node)));
  for (const node of broken)
    await mustRun(node, `cd ${manifests}; mkdir backup; cp *.yaml backup; sed -i '1i # old copy' backup/*`);
  await repair(await suggested(command));
  await waitUntilHealthy();
  for (const node of broken) {
    const copies = await mustRun(node, `cd ${manifests}; grep -rl '# old copy' | xargs dirname; rm -r backup`);
    expect(copies.split('\n')).toEqual(Array(4).fill('backup'));
    expect(await keysOn(node)).toContain(key);
    await mustRun(node, 'ls /var/lib/etcd/before-*/member/snap/db');
  }
});

it(
  'bench fix --ssh recovers from a power failure of all nodes that corrupts two members',
  { timeout: timeoutMs },
  async () => {
    const onAll = (script: string): Promise<unknown> => Promise.all(nodes.map((node) => mustRun(node, script)));
    await createConfigMap('cp1', 'saved');
    const keys = await keysOn('cp1');
    await onAll(`touch /run/kubelet.stopped; kill -KILL $(cat /run/kubelet.pid)
    while pids=$(ctr -n k8s.io tasks list | awk '$3 == "RUNNING" { print $2 }' | grep .); do kill -KILL $pids || true; done`);
    for (const node of ['cp2', 'cp3'] as const) await mustRun(node, 'truncate -s 100 /var/lib/etcd/member/snap/db');
    await onAll('systemctl start kubelet; until pgrep -x kube-scheduler; do sleep 1; done');
    await eventually(() => mustRun('cp1', 'pgrep -x etcd'));
    const scheduler = await mustRun('cp1', 'pgrep -x kube-scheduler');
    // It only has the name of a control plane process.
    const bystander = await mustRun(
      'cp1',
      'cp /bin/sleep /tmp/kube-scheduler; /tmp/kube-scheduler 600 &>/dev/null & echo $!',
    );

    await repair(await suggested(restore));
    await waitUntilHealthy();
    for (const node of nodes) expect(await keysOn(node)).toEqual(expect.arrayContaining([...keys]));
    await mustRun('cp1', `kill ${bystander}; ! ps -p ${scheduler}`);
  },
);

it('bench fix --ssh frees a quota that is full of old revisions', { timeout: timeoutMs }, async () => {
  await fullQuota()(async () => {
    // The command that a check prints for a quota full of Events must work during the alarm.
    await kubectl('laptop', ['delete', 'events', '--all', '-n', 'default']);
    await repair(await suggested(/bench fix space --ssh \S+/));
  });
  await waitUntilHealthy();
});

it('bench fix --ssh restores a single node from a salvaged snapshot', { timeout: 900_000 }, async () => {
  const key = await createConfigMap('cp1', 'salvaged');
  const kill = (node: NodeName): Promise<string> =>
    mustRun(
      node,
      'mkdir -p /etc/kubernetes/stopped; mv /etc/kubernetes/{manifests,stopped}/etcd.yaml; pkill -KILL -x etcd',
    );
  await kill('cp1');
  await eventually(() => kubectl('cp2', [ownApiServer('cp2'), 'create', 'configmap', `later-${Date.now()}`]));
  for (const node of ['cp2', 'cp3'] as const) await kill(node);
  await eventually(() => mustRun('cp1', 'sleep 3; ! pgrep -x etcd'));
  await mustRun(
    'cp1',
    'dd if=/dev/zero of=/var/lib/etcd/member/snap/db bs=4k count=2 conv=notrunc; bench fix salvage /var/lib/etcd --out /tmp/salvaged.db',
  );
  await mustRun('laptop', 'ssh cp1 sudo cat /tmp/salvaged.db >salvaged.db');
  await mustRun('laptop', 'bench fix restore salvaged.db --ssh cp1 --confirm data-loss --yes', { timeoutMs });
  await eventually(() => kubectl('cp1', [ownApiServer('cp1'), 'get', 'configmap', key.split('/').at(-1)!]));
  // cp2 and cp3 have a write that cp1 lacked.
  const replace = 'bench fix replace cp2=https://192.0.2.12:2380 cp3=https://192.0.2.13:2380 --ssh cp1,cp2,cp3 --yes';
  const { stderr } = await on('laptop', replace, { timeoutMs });
  await mustRun('laptop', replace + (/ --confirm loss-\w+/.exec(stderr)?.[0] ?? expect.fail(stderr)), { timeoutMs });
  await waitUntilHealthy();
});
