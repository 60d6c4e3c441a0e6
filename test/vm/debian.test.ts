/** h3 is a Debian VM with its own kernel, cgroup v2, logind and journald. hosts.sh describes its disks. */
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { change, members, on, run, startBench, useLab } from '../hosts/lab.ts';
import { done, etcdctl, install, untilServing } from '../hosts/systemd-cluster.ts';
import { etcd37 } from '../tools/releases.ts';

useLab({ systemd: true, h3: 'vm' });

const directory = '/var/lib/etcd';
const light = `${join(import.meta.dirname, 'light.yaml')} --target etcd --rounds 1`;
const patience = { timeout: 120_000, interval: 1_000 };

beforeAll(() => {
  on('laptop', "sed -i 's/^User guest/User ops/' config");
  for (const host of ['h1', 'h2'])
    on(host, `install -d -m 700 -o guest /mnt/a/volume; mount -m --bind /mnt/a/volume ${directory}`);
});

afterEach(async () => {
  expect(on('h3', `stat -c '%a %U' ${directory}`)).toBe('700 guest');
  expect(on('h3', 'find /tmp /var/tmp /var/lib /home /mnt /run /etc -name "*quorumbench*" 2>/dev/null || true')).toBe(
    '',
  );
  // logind keeps a session for as long as it has a process.
  await expect.poll(() => on('h3', 'loginctl list-sessions'), patience).not.toContain('ops');
});

function limit(unit: string, limits: string) {
  const set = `systemctl set-property --runtime ${unit}`;
  change('h3', `${set} ${limits}`, `${set} CPUQuota= MemoryMax=`);
}

describe('bench run', () => {
  it('measures a logical volume that the user cannot read, and finds the limits of the login session', async () => {
    limit(`user-${on('h3', 'id -u ops')}.slice`, 'CPUQuota=95% MemoryMax=1G');
    const { text, read } = await run(`${light} --ssh h1,h2,h3 --dir ${directory}`);
    expect(text).toMatch(/^PASS/);
    const { targets, rounds } = read('result.json');
    expect(targets[0]!.placement!.hosts[2]!.disks).toMatchObject([
      { device: '/dev/mapper/data-etcd', fileSystem: 'xfs' },
    ]);
    expect(rounds[0]!.server.series[2]!.process).toMatchObject([
      { cpuLimit: { cores: 0.95 }, memoryLimit: { bytes: 2 ** 30 } },
    ]);
    expect(read('verdict.json').requirements!.members[2]!.used.writeIops!.sustained).toBeGreaterThan(2);
    expect(on('h3', `ls -A ${directory}`)).toBe('');
  });

  it('counts the writes to an NVMe multipath device, whose own counters stay zero', async () => {
    const { text, read } = await run(`${light} --ssh h3 --dir /mnt/b`);
    expect(on('h3', 'cat /sys/block/nvme?n1/stat')).toMatch(/^[0 ]+$/);
    expect(read('verdict.json').requirements?.recommended.writeIops, text).toBeGreaterThan(2);
  });

  it('rejects disk-placement with two logical volumes of the same disk', async () => {
    const { code, stderr } = await run(`disk-placement --target etcd --ssh h3 --disk a=${directory} --disk b=/mnt/a`);
    expect(stderr).toContain(`${directory} and /mnt/a are volumes on the same device`);
    expect(code).toBe(2);
  });
});

describe('with a member on the VM', () => {
  async function check() {
    const { stdout, stderr } = await startBench('check --ssh h1,h2,h3 --all').ended;
    if (process.env['SHOW']) console.log(stdout, stderr);
    return (stdout + stderr).replace(/\s+/g, ' ');
  }

  beforeAll(async () => {
    on('laptop', `ssh root@h3 install -D /dev/stdin ${etcd37.etcd} <${etcd37.etcd}`);
    await install(members, { directory });
    etcdctl('h1', 'put key first');
  });
  beforeEach(() => untilServing());

  it('bench check reads the disk under the volume, and reports no limit', async () => {
    const text = await check();
    expect(text).toContain('vdc');
    expect(text).not.toMatch(/CPU-throttled|OOM-killed/);
  });

  it('bench check names a CPU limit', async () => {
    limit('etcd', 'CPUQuota=2%');
    expect(await check()).toMatch(/etcd on h3 is CPU-throttled .*limit: 20m CPU.* CPUQuota=/);
  });

  it('bench check names a memory limit', async () => {
    limit('etcd', 'MemoryMax=4M');
    await vi.waitFor(() => on('h3', 'journalctl -k | grep "Killed process"'), patience);
    on('h3', 'systemctl set-property --runtime etcd MemoryMax=; systemctl reset-failed; systemctl start etcd');
    expect(await check()).toMatch(/h3 was OOM-killed .* at its memory limit of 4(\.0+)? MiB/);
  });

  it('bench fix replaces the member, whose data directory is a mount point', async () => {
    const unit = on('h3', 'systemctl cat etcd');
    on(
      'h3',
      `systemctl stop etcd; truncate -s 100 ${directory}/member/{snap/db,wal/*.wal}; systemctl start --no-block etcd`,
    );
    expect(await done('replace h3')).toContain('Done.');
    expect(etcdctl('h3', 'get key --print-value-only')).toBe('first');
    expect(on('h3', `stat -c %s ${directory}/before-*/member/snap/db`)).toBe('100');
    expect(on('h3', 'systemctl cat etcd')).toBe(unit);
  });
});
