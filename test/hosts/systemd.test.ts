/** `bench fix --ssh` under a real systemd. The three members are configured by flags, by variables and by a file. */
import { beforeAll, expect, it, vi } from 'vitest';
import { etcd37 } from '../tools/releases.ts';
import { members, on, startBench, useLab } from './lab.ts';

useLab({ systemd: true });

const url = (host: string, port: number) => `http://192.0.2.${host.slice(1)}:${port}`;
const etcdctl = (host: string, words: string) =>
  on('laptop', `${etcd37.etcdctl} --endpoints ${url(host, 2379)} ${words} 2>&1`);
const fix = (words: string, hosts = members) =>
  startBench(`fix ${words} --ssh ${hosts.map((host) => `ops@${host}`).join()}`);
const corrupt = (host: string) =>
  on(
    host,
    'systemctl stop etcd; truncate -s 100 /mnt/a/etcd/member/{snap/db,wal/*.wal}; systemctl start --no-block etcd',
  );

function unitOf(host: string): string {
  const settings = Object.entries({
    name: host,
    'data-dir': '/mnt/a/etcd',
    'listen-client-urls': url(host, 2379),
    'advertise-client-urls': url(host, 2379),
    'listen-peer-urls': url(host, 2380),
    'initial-advertise-peer-urls': url(host, 2380),
    'initial-cluster': members.map((each) => `${each}=${url(each, 2380)}`).join(),
    'initial-cluster-state': 'new',
  });
  const start = `ExecStart=${etcd37.etcd}`;
  if (host === 'h1') return [start, ...settings.map(([name, value]) => `  --${name} ${value}`)].join(' \\\n');
  const lines = settings.map(([name, value]) =>
    host === 'h2' ? `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}` : `${name}: ${value}`,
  );
  on(host, `echo '${lines.join('\n')}' >/etc/etcd.conf`);
  return host === 'h2' ? `EnvironmentFile=/etc/etcd.conf\n${start}` : `${start} --config-file /etc/etcd.conf`;
}

beforeAll(async () => {
  for (const host of members) {
    const unit = `[Unit]\nDefaultDependencies=no\n[Service]\nType=notify\nUser=guest\nRestart=on-failure\nStandardOutput=append:/var/log/etcd.log\n${unitOf(host)}`;
    on(host, `echo '${unit}' >/etc/systemd/system/etcd.service`);
    await vi.waitFor(() => on(host, 'systemctl daemon-reload; systemctl start --no-block etcd'), 10_000);
  }
  await vi.waitFor(() => etcdctl('h1', 'put key first'), 30_000);
});

async function expectDone(run: ReturnType<typeof fix>): Promise<string> {
  const { code, stdout, stderr } = await run.ended;
  if (process.env['SHOW']) console.log(stdout, stderr);
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/Done\.\n$/);
  return stdout;
}

it.for(members)('replaces %s, keeps its data, and leaves its unit as it was', async (host) => {
  const unit = on(host, 'systemctl cat etcd');
  corrupt(host);
  await expectDone(fix(`replace ${host} --yes`));
  expect(etcdctl(host, 'get key --print-value-only')).toBe('first');
  expect(on(host, 'stat -c %s /mnt/a/etcd/before-*/member/snap/db')).toBe('100');
  expect(on(host, 'systemctl cat etcd')).toBe(unit);
});

it('changes nothing without confirmation, and rejects a restore that is needless or leaves members out', async () => {
  etcdctl('h1', 'snapshot save first.db');
  const state = () => members.map((host) => on(host, 'ls /mnt/a/etcd /var/lib; pgrep -x etcd'));
  const before = state();
  const { stdout, stderr } = await fix('restore first.db').ended;
  expect(stdout, stderr).toContain('Nothing was changed');
  expect((await fix('restore --yes').ended).stderr).toContain('has a quorum');
  expect((await fix('restore first.db --yes', ['h1']).ended).stderr).toContain('--confirm data-loss');
  expect(state()).toEqual(before);
});

it('recovers a lost quorum, keeps other repairs out, and resumes after a dropped connection', async () => {
  etcdctl('h3', 'put key second');
  for (const host of ['h1', 'h2']) corrupt(host);
  const first = fix('restore --yes');
  await expect.poll(() => on('h3', 'ls /var/lib'), { timeout: 60_000 }).toContain('quorumbench-repair');
  const pid = on('laptop', 'pkill -STOP -P $(<bench); cat bench');
  expect((await fix('defrag').ended).stderr).toContain('another repair is running');
  on('laptop', `pkill -KILL -P ${pid}`);
  expect((await first.ended).code).not.toBe(0);
  expect((await fix('defrag').ended).stderr).toContain('another repair is unfinished');
  await expectDone(fix('restore --yes'));
  for (const host of members) expect(etcdctl(host, 'get key --print-value-only')).toBe('second');
});

it('rolls back to a snapshot', async () => {
  await expectDone(fix('restore first.db --yes'));
  expect(etcdctl('h2', 'get key --print-value-only')).toBe('first');
  expect(on('laptop', 'ls state/quorumbench')).toBe('');
});
