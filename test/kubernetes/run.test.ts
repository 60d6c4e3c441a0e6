/** `bench run --kube` from the laptop, which cannot reach pods, in a namespace that is restricted as on OpenShift. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { defaultNodeImage } from '../../src/cli/command-flags.ts';
import { eventually, kubectl, labScript, mustRun, nodes, on, start } from './lab.ts';
import {
  apply,
  failingRegistry,
  loginAs,
  onNodes,
  provisioner,
  restrictedNamespace,
  startProvisioner,
  storageClass,
  userId,
  volumeOf,
} from './run-cluster.ts';

const [staticClasses, cloudClasses] = [
  ['fast', 'slow'],
  ['gp3', 'io2'],
];
const disks = [...staticClasses, ...cloudClasses].join(' ');
const taint = 'node-role.kubernetes.io/control-plane:NoSchedule';
const command = 'bench run s --kube -n bench --target etcd:3 --volume-size 1Gi --node-selector kubernetes.io/os=linux';
const guideCommand = 'bench run m --kube -n bench --storage-class gp3 --storage-class io2 --target etcd:3';
let asEditor: string;

beforeAll(async () => {
  execFileSync(labScript, ['add_node_image', defaultNodeImage]);
  await kubectl('cp1', ['taint', 'node', 'cp1', `${taint}-`]); // for the load generator
  await onNodes(`for class in ${disks}; do
    truncate --size=2G /var/tmp/$class; mkfs.ext4 -qF /var/tmp/$class; mkdir /mnt/$class; mount -o loop /var/tmp/$class /mnt/$class
  done`);
  const local = { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' };
  await apply([
    ...restrictedNamespace('bench'),
    ...staticClasses.map((name) => storageClass(name, local)),
    ...cloudClasses.map((name) => storageClass(name, { provisioner })),
  ]);
  asEditor = await loginAs('edit');
});

/** A static volume can be claimed only once. */
beforeEach(async () => {
  await mustRun('cp1', 'kubectl delete pv -l test=run; kubectl -n bench delete quota,limitrange --all');
  await apply(nodes.flatMap((node) => staticClasses.map((name) => volumeOf(node, name))));
});

afterAll(async () => {
  await mustRun(
    'cp1',
    `kubectl delete namespace,pv,sc,validatingadmissionpolicy,validatingadmissionpolicybinding -l test=run; kubectl taint node cp1 ${taint}`,
  );
  await onNodes(`for class in ${disks}; do umount /mnt/$class; rm -r /{mnt,var/tmp}/$class; done`);
});

async function duringTest(script: string, undo: string): Promise<void> {
  await mustRun('cp1', script);
  onTestFinished(async () => void (await mustRun('cp1', undo)));
}

async function leftovers() {
  const objects = await kubectl('cp1', ['get', '-n', 'bench', 'jobs,pods,pvc', '-o', 'name']);
  return [objects, ...(await onNodes(`find /mnt -name "quorumbench*" -prune; pgrep -lu ${userId} || true`))].join('');
}

const untilClean = (timeout = 15_000) => expect.poll(leftovers, { timeout, interval: 3_000 }).toBe('');

it("the guide's command runs with only the edit role, under a ResourceQuota", async () => {
  expect(readFileSync('docs/benchmark/storage-classes.md', 'utf8')).toContain(guideCommand);
  await duringTest(`kubectl taint node cp2 cp3 ${taint}-`, `kubectl taint node cp2 cp3 ${taint}`);
  const hard = 'pods=4,requests.cpu=4,requests.memory=4Gi,limits.cpu=8,limits.memory=8Gi,requests.storage=60Gi';
  await kubectl('cp1', ['-n', 'bench', 'create', 'quota', 'team', `--hard=${hard}`]);
  startProvisioner();
  const run = start('laptop', `${asEditor} ${guideCommand} --rate 100 --duration 4s`, {
    terminal: true,
    timeoutMs: 400_000,
  });
  await run.waitFor(/limits\.cpu=[^]*y\/N/);
  run.stdin.write('y\n');
  const { code, stdout } = await run.exited;
  if (process.env['SHOW']) console.log(code, stdout.slice(-4500));
  for (const row of [/^[* ] gp3 /m, /^[* ] io2 /m, /^cp1 .*\ncp2 .*\ncp3 /m]) expect(stdout).toMatch(row);
  // The verdict depends on the CPU that the control plane leaves.
  expect([0, 1, 3, 4]).toContain(code);
  expect(await leftovers()).toBe('');
  const [check] = /kubectl get pv --ignore-not-found( pvc-\S+){6}/.exec(stdout)!;
  await expect.poll(() => mustRun('laptop', check), { timeout: 30_000, interval: 3_000 }).toBe('');
});

it('a run names a volume that freezes, and performs its control runs in the pods', async () => {
  const run = start('laptop', `${command} --storage-class slow --duration 8s --rounds 1 --yes`, { timeoutMs: 400_000 });
  await eventually(() => onNodes(`pgrep -u ${userId} -x etcd`));
  while (!(await Promise.race([run.exited, sleep(2_000)])))
    await mustRun('cp2', 'fsfreeze -f /mnt/slow; sleep 1.5; fsfreeze -u /mnt/slow');
  const { stdout } = await run.exited;
  if (process.env['SHOW']) console.log(stdout);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/^FAIL .*the disk of cp2 .*Control run: /);
  await untilClean();
});

it('every step of a suite runs in the same pods', async () => {
  const suite = `${command.replace('run s', 'run preproduction')} --storage-class fast --quick --set load=s --yes`;
  const { stdout } = await start('laptop', suite, { timeoutMs: 500_000 }).exited;
  if (process.env['SHOW']) console.log(stdout);
  // The verdict depends on the CPU that the control plane leaves.
  expect(stdout).toMatch(/cp1 +cp2 +cp3 +limit\n +fsync p99 +\d[^]*without cp\d[^]*no writes for/);
  await untilClean();
});

it('a comparison of two StorageClasses prefers the one that is not throttled', async () => {
  const run = start('laptop', `${command} --storage-class slow --storage-class fast --duration 4s`, {
    terminal: true,
    timeoutMs: 400_000,
  });
  await run.waitFor(/in context \S+, namespace bench, this run creates 3 member Jobs .* and 6 volume claims[^]*y\/N/);
  expect(await leftovers()).toBe('');
  run.stdin.write('y\n');
  await eventually(() => onNodes(`pgrep -u ${userId} -x etcd`));
  // In cgroup v1, a limit applies only to the processes directly in its cgroup.
  await onNodes(`for pid in $(pgrep -u ${userId} -x sleep); do
    cgroup.sh limit $(sed -n 's/.*:blkio://p' /proc/$pid/cgroup) iops $(findmnt -no MAJ:MIN /mnt/slow) 20
  done`);
  const { stdout } = await run.exited;
  if (process.env['SHOW']) console.log(stdout.slice(-3500));
  // The control plane shares the CPUs, so the fast class may miss the thresholds too.
  expect(stdout).toMatch(/^\* fast |but fast comes closest/m);
  expect(stdout).toMatch(/^cp1 .*\ncp2 .*\ncp3 /m);
  await untilClean();
});

it('a run reports and cleans up after Ctrl-C, on nodes whose emptyDirs are noexec', async () => {
  await onNodes('mount -o remount,bind,noexec /var/lib');
  onTestFinished(async () => void (await onNodes('mount -o remount,bind,exec /var/lib')));
  const run = start('laptop', `${command} --storage-class fast --yes`, { terminal: true });
  await run.waitFor(/warm-up[^]* load /);
  expect(await mustRun('cp2', `findmnt --task $(pgrep -u ${userId} -x sleep) /tmp -o VFS-OPTIONS`)).toContain('noexec');
  run.stdin.write('\x03');
  const { code, stdout } = await run.exited;
  expect(stdout).toMatch(
    /INTERRUPTED[^]*left 3 PersistentVolumes with reclaimPolicy: Retain.*delete pv( fast-cp\d){3}/,
  );
  expect(code).toBe(130);
  await untilClean();
});

it('a run retries an image pull that the registry rate-limits, and warns about a PVC that is not deleted', async () => {
  const image = await failingRegistry(429);
  const run = start('laptop', `${command} --storage-class fast --image ${image} --yes`, {
    terminal: true,
    timeoutMs: 400_000,
  });
  await run.waitFor(/cannot pull .*429 Too Many Requests.*retrying/);
  await onNodes(`ctr -n k8s.io images tag --force ${defaultNodeImage} ${image}`);
  onTestFinished(async () => void (await onNodes(`ctr -n k8s.io images remove ${image}`)));
  await run.waitFor(/warm-up/);
  const [claim] = (await kubectl('cp1', ['-n', 'bench', 'get', 'pvc', '-o=name'])).split('\n');
  const finalize = (list: string) =>
    `kubectl -n bench patch ${claim} --type=merge -p '{"metadata":{"finalizers":${list}}}'`;
  await duringTest(finalize('["example.com/backup"]'), finalize('null'));
  run.stdin.write('\x03');
  expect((await run.exited).stdout).toContain(`warning: Kubernetes has not deleted ${claim} within 60 s`);
});

it('a run places no member on a cordoned node', async () => {
  await duringTest('kubectl cordon cp3', 'kubectl uncordon cp3');
  const run = start('laptop', `${command} --storage-class fast --yes`, { terminal: true });
  // Only cp3 has a volume for the third member.
  const placed = () => kubectl('cp1', ['-n', 'bench', 'get', 'pods', '-o=jsonpath={..nodeName} {..message}']);
  await expect.poll(placed, { timeout: 60_000, interval: 3_000 }).toMatch(/^(cp[12] ){3}0\/3 .*were unschedulable/);
  run.stdin.write('\x03');
  await run.exited;
  await untilClean();
});

it.each([
  { what: 'kill -9', signal: 'SIGKILL' },
  { what: 'bench stops responding', signal: 'SIGSTOP' },
] as const)('a run leaves no Kubernetes object behind after $what', async ({ signal }) => {
  const run = start('laptop', `${command} --storage-class fast --yes`, { timeoutMs: 400_000 });
  await run.waitFor(/warm-up/);
  expect(await leftovers()).toContain('persistentvolumeclaim');
  run.kill(signal);
  await untilClean(120_000);
});

it.each([
  ['--storage-class fast', 2, /this run creates .*add --yes/],
  ['--storage-class gp2 --yes', 6, /a volume claim of pod \S+ is pending: storageclass.*"gp2" not found/],
  ['--storage-class fast --image $missing --yes', 6, /node cp\d cannot pull the image \S+ .*not found.*--image/],
])('a run with %s and only the edit role ends with a one-line error', async (flags, code, line) => {
  const ended = await on('laptop', `missing=${await failingRegistry(404)}; ${asEditor} ${command} ${flags}`);
  expect(ended.stderr.trim().split('\n').at(-1)).toMatch(line);
  expect(ended.code).toBe(code);
  await untilClean();
});

/** Without --yes, nothing is created. Returns the command at the end of each line. */
async function expectObstacles(line: string, obstacles: readonly RegExp[]): Promise<string[]> {
  const { code, stderr } = await on('laptop', line);
  if (process.env['SHOW']) console.log(stderr);
  const lines = stderr
    .trim()
    .split('\n')
    .slice(obstacles.length > 1 ? 1 : 0);
  expect(lines).toEqual(obstacles.map((pattern) => expect.stringMatching(pattern) as unknown));
  expect(code).toBe(6);
  return lines.map((each) => /kubectl .*/.exec(each)?.[0] ?? '');
}

const expectNoObstacle = async (line: string) => expect((await on('laptop', line)).stderr).toContain('add --yes');

it('a run lists all blocking problems at once, with commands that fix them', async () => {
  await duringTest(
    'kubectl -n bench create quota team --hard=pods=2,limits.cpu=1,requests.storage=1Gi',
    'kubectl label node --all pool-',
  );
  const line = 'bench run s --kube -n bench --target etcd:3 --node-selector pool=etcd';
  const [, quota, , label] = await expectObstacles(`${line} --storage-class gp2 --run-as-user 65532`, [
    /StorageClass gp2 does not exist.*\(fast, gp3, io2, slow\)/,
    /ResourceQuota team in pods \(4 needed, 2 free\), limits.cpu .* and requests.storage \(30Gi needed, 1Gi free\)/,
    /would reject a Pod: .*must be in the ranges.*--run-as-user/,
    /no node matches --node-selector pool=etcd/,
  ]);
  await mustRun('laptop', `${quota}; ${label!.replace('NODE', 'cp2')}`);
  const crowded = `${line} --storage-class gp3 --resources requests.cpu=${availableParallelism() / 2}`;
  expect((await on('laptop', crowded)).stderr).toContain('the members would not fit on 1 eligible node');
  await mustRun('laptop', label!.replace('NODE', 'cp1 cp3'));
  await expectNoObstacle(`${line} --storage-class gp3`);
});

it('a run lists everything that an unprepared cluster lacks', async () => {
  await duringTest('kubectl cordon cp1', 'kubectl uncordon cp1');
  await expectObstacles('bench run xl --kube -n nowhere --resources requests.cpu=999 --load-resources requests.cpu=1', [
    /namespace nowhere does not exist.*kubectl create namespace nowhere$/,
    /no default StorageClass/,
    /every node for the members is cordoned or tainted/,
    /the members would not fit on 3 eligible nodes/,
    /every node for the load generator .*kubectl uncordon cp1$/,
  ]);
});

it('the suggested command removes the taint from one node per member', async () => {
  await duringTest(`kubectl taint node cp1 ${taint}`, `kubectl taint --overwrite node cp2 cp3 ${taint}`);
  const [untaint] = await expectObstacles(guideCommand, [/for the members/, /for the load generator/]);
  await mustRun('laptop', untaint!);
  await expectNoObstacle(guideCommand);
});

it('a run reports a failed download and suspicious flags before it creates any Job', async () => {
  const flags = '--storage-class fast --etcd-image etcd:3.5 --volume-size 50Mi --node-selector kubernetes.io/os=linux';
  const mirror = 'export {BENCH_ETCD_MIRROR,XDG_CACHE_HOME}=$(mktemp -d)';
  const { stderr } = await on('laptop', `${mirror}; bench run s --kube -n bench --target etcd@3.6.4 ${flags}`);
  expect(stderr).toMatch(/--etcd-image has no effect.*\n.*--volume-size is 50Mi.*\n.*cannot download etcd 3.6.4/);
});

it('a run fits its pods to a LimitRange, and reports flags that exceed that range', async () => {
  await duringTest(`kubectl taint node cp2 cp3 ${taint}-`, `kubectl taint node cp2 cp3 ${taint}`);
  const limits = [
    { type: 'Container', min: { cpu: '100m' }, max: { cpu: '1' }, default: { cpu: '200m', memory: '128Mi' } },
    { type: 'PersistentVolumeClaim', max: { storage: '10Gi' } },
  ];
  await apply([
    { apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'team', namespace: 'bench' }, spec: { limits } },
  ]);
  await expectNoObstacle(guideCommand);
  await expectObstacles(`${guideCommand} --storage-class fast --resources limits.cpu=2 --volume-size 20Gi`, [
    /StorageClass fast has no provisioner, and 0 available volumes of at least 20Gi.*--volume-size 10Gi$/,
    /maximum cpu usage per Container is 1.*--resources/,
    /maximum storage usage .*--volume-size/,
  ]);
});

it('a run names the missing permissions, and the command that grants them', async () => {
  await loginAs('view');
  const line = `${command} --kubeconfig /tmp/view`;
  const [grant] = await expectObstacles(line, [
    /permission to create jobs, patch jobs, delete jobs and create pods\/exec/,
  ]);
  await mustRun('laptop', grant!);
  await expectNoObstacle(line);
});
