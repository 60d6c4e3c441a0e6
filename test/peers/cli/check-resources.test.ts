/** `bench check` on the host of a real member that is throttled or paused. */
import { accessSync, constants, mkdtempSync, rmdirSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { bench } from '../../tools/bench.ts';
import { type Etcd, startEtcdCluster } from '../../tools/etcd.ts';

const cpuRoot = '/sys/fs/cgroup/cpu';

function canLimitCpu(): boolean {
  try {
    accessSync(`${cpuRoot}/cpu.cfs_quota_us`, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

let members: readonly Etcd[] = [];
beforeAll(async () => {
  members = await startEtcdCluster(3);
});
afterAll(() => Promise.all(members.map((member) => member.kill().then(() => member.stop()))));

async function check(): Promise<CheckVerdict> {
  return JSON.parse((await bench('check', '--json', '--endpoints', members[0]!.url)).stdout) as CheckVerdict;
}

if (canLimitCpu()) {
  it('names the CPU limit of a parent cgroup', async () => {
    const { pid, name } = members[1]!;
    const parent = mkdtempSync(`${cpuRoot}/qb-`);
    const own = mkdtempSync(`${parent}/etcd-`);
    onTestFinished(() => {
      writeFileSync(`${cpuRoot}/cgroup.procs`, String(pid));
      for (const group of [own, parent]) rmdirSync(group);
    });
    writeFileSync(`${parent}/cpu.cfs_quota_us`, '1000');
    writeFileSync(`${own}/cgroup.procs`, String(pid));
    const { causes, findings } = await check();
    expect(causes.find(({ id }) => id === 'cpu-quota')).toMatchObject({ members: [name], confidence: 'confirmed' });
    expect(findings.find(({ id }) => id === 'cpu-quota')!.evidence).toContain(`${parent}/cpu.cfs_quota_us`);
  });
}

it('finds the process of a paused member by its socket', async () => {
  const { pid, name } = members[2]!;
  process.kill(pid, 'SIGSTOP');
  const { causes, findings } = await check();
  expect(causes[0]!.reasons).toMatchObject([{ member: name, from: 'host', id: 'paused' }]);
  expect(findings.find(({ id }) => id === 'members')!.commands).toEqual([`kill -CONT ${pid}`]);
});
