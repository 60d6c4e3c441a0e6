/** `bench run --kube` from the laptop, which cannot reach pods, in a namespace that enforces the restricted standard. */
import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { eventually, kubectl, labScript, mustRun, nodes, on, start } from './lab.ts';

const classes = ['fast', 'slow'];
const taint = 'node-role.kubernetes.io/control-plane:NoSchedule';
const command = 'bench run s --kube -n bench --target etcd:3 --volume-size 1Gi --node-selector kubernetes.io/os=linux';
const apply = (items: object[]) =>
  kubectl('cp1', ['apply', '-f', '-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
const onNodes = (script: string) => Promise.all(nodes.map((node) => mustRun(node, script)));

beforeAll(async () => {
  execFileSync(labScript, ['add_bench_image']);
  await kubectl('cp1', ['taint', 'node', 'cp1', `${taint}-`]); // for the load generator
  await onNodes(`for class in ${classes.join(' ')}; do
    truncate --size=1G /var/tmp/$class; mkfs.ext4 -qF /var/tmp/$class; mkdir /mnt/$class; mount -o loop /var/tmp/$class /mnt/$class
  done`);
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  const local = { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'WaitForFirstConsumer' };
  await apply([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'bench', labels } },
    ...classes.map((name) => ({ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name }, ...local })),
  ]);
});

/** The lab has no provisioner, so each test gets new volumes. */
beforeEach(async () => {
  await kubectl('cp1', ['delete', 'persistentvolumes', '--selector=test=run']);
  await apply(nodes.flatMap((node) => classes.map((name) => volumeOf(node, name))));
});

afterAll(async () => {
  await mustRun(
    'cp1',
    `kubectl delete namespace bench; kubectl delete pv -l test=run; kubectl delete sc ${classes.join(' ')}; kubectl taint node cp1 ${taint}`,
  );
  await onNodes(`for class in ${classes.join(' ')}; do umount /mnt/$class; rm -r /{mnt,var/tmp}/$class; done`);
});

function volumeOf(node: string, storageClassName: string) {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }];
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `${storageClassName}-${node}`, labels: { test: 'run' } },
    spec: {
      ...{ storageClassName, accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' } },
      local: { path: `/mnt/${storageClassName}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
}

async function leftovers() {
  const objects = await kubectl('cp1', ['get', '-n', 'bench', 'jobs,pods,pvc', '-o', 'name']);
  return [objects, ...(await onNodes('find /mnt -name "quorumbench*" -prune; pgrep -lu 65532 || true'))].join('');
}

const untilClean = (timeout = 15_000) => expect.poll(leftovers, { timeout, interval: 3_000 }).toBe('');

it('finds that the throttled StorageClass loses', async () => {
  const run = start('laptop', `${command} --storage-class slow --storage-class fast --duration 4s`, {
    terminal: true,
    timeoutMs: 400_000,
  });
  await run.waitFor(/in context \S+, namespace bench, this run creates 2 Jobs with 4 pods and 6 volume claims[^]*y\/N/);
  expect(await leftovers()).toBe('');
  run.stdin.write('y\n');
  await eventually(() => onNodes('pgrep -u 65532 -x etcd'));
  // In cgroup v1, a limit applies only to the processes directly in its cgroup.
  await onNodes(`for pid in $(pgrep -u 65532 -x sleep); do
    echo $(findmnt -no MAJ:MIN /mnt/slow) 20 >/sys/fs/cgroup/blkio$(sed -n 's/.*:blkio://p' /proc/$pid/cgroup)/blkio.throttle.write_iops_device
  done`);
  const { stdout } = await run.exited;
  if (process.env['SHOW']) console.log(stdout.slice(-3500));
  // The control plane shares the CPUs, so the fast class may miss the thresholds too.
  expect(stdout).toMatch(/^\* fast |but fast comes closest/m);
  expect(stdout).toMatch(/^cp1 .*\ncp2 .*\ncp3 /m);
  await untilClean();
});

it('reports and cleans up after Ctrl-C', async () => {
  const run = start('laptop', `${command} --storage-class fast --yes`, { terminal: true });
  await run.waitFor(/ load /);
  run.stdin.write('\x03');
  expect(await run.exited).toMatchObject({ code: 130, stdout: expect.stringContaining('INTERRUPTED') as unknown });
  await untilClean();
});

it.each([
  { what: 'kill -9', signal: 'SIGKILL' },
  { what: 'bench falls silent', signal: 'SIGSTOP' },
] as const)('leaves nothing after $what', async ({ signal }) => {
  const run = start('laptop', `${command} --storage-class fast --yes`, { timeoutMs: 400_000 });
  await run.waitFor(/warm-up/);
  expect(await leftovers()).toContain('persistentvolumeclaim');
  run.kill(signal);
  await untilClean(120_000);
});

it.each([
  ['--storage-class fast', 2, /this run creates .*add --yes/],
  ['--storage-class gp3 --yes', 6, /a volume claim of pod \S+ is pending: storageclass.*"gp3" not found/],
  ['--storage-class fast --image missing --yes', 6, /node cp\d cannot pull the image \S*missing.*--image/],
])('ends with one line for %s', async (flags, code, line) => {
  const ended = await on('laptop', `${command} ${flags}`);
  expect(ended.stderr.trim().split('\n').at(-1)).toMatch(line);
  expect(ended.code).toBe(code);
  await untilClean();
});

it('names the missing rights before it creates anything', async () => {
  const { code, stderr } = await on(
    'laptop',
    `kubectl -n bench create rolebinding viewer --clusterrole=view --serviceaccount=bench:default
     token=$(kubectl -n bench create token default); kubectl config view --raw >/tmp/viewer; export KUBECONFIG=/tmp/viewer
     kubectl config set-credentials viewer --token=$token; kubectl config set-context --current --user=viewer
     ${command} --yes`,
  );
  expect(stderr).toMatch(/^.*permission to create jobs, patch jobs, delete jobs and create pods\/exec.*\n$/);
  expect(code).toBe(6);
});
