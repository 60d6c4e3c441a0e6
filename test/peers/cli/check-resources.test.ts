/** `bench check` on the host of a real member that is throttled or paused. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { bench } from '../../tools/bench.ts';
import { Cgroup, cgroupVersion } from '../../tools/cgroup.ts';
import { discard } from '../../tools/cluster.ts';
import { type Etcd, startEtcd, startEtcdCluster } from '../../tools/etcd.ts';

const root = join(import.meta.dirname, '../../..');
const cpuRoot = '/sys/fs/cgroup/cpu';

let members: readonly Etcd[] = [];
beforeAll(async () => {
  members = await startEtcdCluster(3);
});
afterAll(() => discard(members));

async function check(): Promise<CheckVerdict> {
  return JSON.parse((await bench('check', '--json', '--endpoints', members[0]!.url)).stdout) as CheckVerdict;
}

/** `wrapper` is a command that restricts the check. */
function checkWith({ url }: Etcd, ...wrapper: readonly string[]) {
  const command = [process.execPath, join(root, 'dist/cli/main.js'), 'check', '--json', '--endpoints', url];
  const { stdout } = spawnSync('env', [...wrapper, ...command], { encoding: 'utf8' });
  const { findings } = JSON.parse(stdout) as CheckVerdict;
  return (id: string) => findings.find((finding) => finding.id === id);
}

it.each(['bench-check', 'bench-watch'])(
  '%s.service skips the disk checks unless CAP_SYS_PTRACE is added',
  async (name) => {
    // Without that capability, members on loopback that started in the same clock tick cannot be told apart.
    const etcd = await startEtcd();
    onTestFinished(() => discard([etcd]));
    const unit = readFileSync(join(root, `deploy/${name}.service`), 'utf8');
    const capabilities = /^CapabilityBoundingSet=(.*)/m
      .exec(unit)![1]!
      .toLowerCase()
      .replace(/ ?cap_/g, ',+');
    const restricted = (added: string) =>
      checkWith(etcd, 'setpriv', '--no-new-privs', `--bounding-set=-all${capabilities}${added}`);
    expect(['pass', 'warn']).toContain(restricted(',+sys_ptrace')('free-space')?.status);
    const finding = restricted('');
    for (const id of ['free-space', 'few-inodes', 'io-throttled']) expect(finding(id)?.status, id).toBe('skip');
    expect(finding('thread-limit')?.status).toBe('pass');
  },
);

const refusal = cgroupVersion() === 1 ? '' : ': a CPU limit is refused here (it needs root and cgroup v1)';

describe.skipIf(refusal !== '')(`CPU limits${refusal}`, () => {
  it('are found from another cgroup namespace, or the check is skipped if permissions are missing', () => {
    const slice = Cgroup.create(['cpu']);
    onTestFinished(() => slice.remove());
    const limited = Cgroup.create(['cpu'], slice).add(...members.map(({ pid }) => pid));
    limited.limitCpu(1.5);
    const [service, container] = [limited.path('cpu'), Cgroup.create(['cpu'], slice).path('cpu')];
    const first = (script: string) => ['sh', '-c', `${script} && exec "$@"`, 'sh'];
    const inContainer = [
      ...first(`echo $$ >${container}/cgroup.procs`),
      ...['unshare', '--cgroup', '--mount', ...first(`mount --bind ${container} ${cpuRoot}`)],
    ];
    expect.soft(checkWith(members[0]!, ...inContainer)('cpu-quota')?.evidence).toContain(`${service}/cpu.cfs_quota_us`);
    expect(checkWith(members[0]!, ...inContainer, 'setpriv', '--bounding-set=-sys_ptrace')('cpu-quota')?.status).toBe(
      'skip',
    );
  });

  it('are also found on a parent cgroup', async () => {
    const { pid, name } = members[1]!;
    const limited = Cgroup.create(['cpu']);
    onTestFinished(() => limited.remove());
    limited.limitCpu(0.01);
    Cgroup.create(['cpu'], limited).add(pid);
    const parent = limited.path('cpu');
    const { causes, findings } = await check();
    expect(causes.find(({ id }) => id === 'cpu-quota')).toMatchObject({ members: [name], confidence: 'confirmed' });
    expect(findings.find(({ id }) => id === 'cpu-quota')!.evidence).toContain(`${parent}/cpu.cfs_quota_us`);
  });
});

it('bench check finds the process of a paused member by its socket, and suggests kill -CONT', async () => {
  const { pid, name } = members[2]!;
  process.kill(pid, 'SIGSTOP');
  const { causes, findings } = await check();
  expect(causes[0]!.reasons).toMatchObject([{ member: name, from: 'host', id: 'paused' }]);
  expect(findings.find(({ id }) => id === 'members')!.commands).toEqual([`kill -CONT ${pid}`]);
});
