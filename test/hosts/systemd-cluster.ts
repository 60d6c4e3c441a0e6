/** etcd under the real systemd of the lab. h1 and h4 are configured by flags, h2 by variables and h3 by a file. */
import { expect, vi } from 'vitest';
import { etcd37 } from '../tools/releases.ts';
import { members, on, startBench } from './lab.ts';

export const data = '/mnt/a/etcd';
export const url = (host: string, port: number) => `http://192.0.2.${host.slice(1)}:${port}`;
export const etcdctl = (host: string, words: string, port = 2379) =>
  on('laptop', `${etcd37.etcdctl} --endpoints ${url(host, port)} ${words} 2>/dev/null`);
export const fix = (words: string, hosts = members) => startBench(`fix ${words} --ssh ${hosts.join()}`);

export const scripts = {
  start: 'systemctl reset-failed; systemctl start --no-block etcd',
  kill: 'systemctl kill -s KILL etcd 2>/dev/null || true; systemctl stop etcd 2>/dev/null || true',
  wipe: `rm -rf ${data}/member`,
  corrupt: `test ! -d ${data}/member || truncate -c -s 100 ${data}/member/{snap/db,wal/*.wal}`,
  partition: `nft 'table ip cut { chain i { type filter hook input priority 0; iifname eth0 tcp dport 2380 drop; iifname eth0 tcp sport 2380 drop; }; }'`,
  heal: 'nft flush ruleset',
};

export function run(hosts: readonly string[], ...names: (keyof typeof scripts)[]) {
  for (const name of names) for (const host of hosts) on(host, scripts[name]);
}

function unitOf(host: string, hosts: readonly string[], binary: string, directory: string) {
  const settings = Object.entries({
    name: host,
    'data-dir': directory,
    'listen-client-urls': `${url(host, 2379)},http://127.0.0.1:2379`,
    'advertise-client-urls': url(host, 2379),
    'listen-peer-urls': url(host, 2380),
    'initial-advertise-peer-urls': url(host, 2380),
    'initial-cluster': hosts.map((each) => `${each}=${url(each, 2380)}`).join(),
    'initial-cluster-state': 'new',
  });
  const start = `ExecStart=${binary}`;
  if (host === 'h1' || host === 'h4')
    return [start, ...settings.map(([name, value]) => `  --${name} ${value}`)].join(' \\\n');
  const lines = settings.map(([name, value]) =>
    host === 'h2' ? `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${value}` : `${name}: ${value}`,
  );
  on(host, `echo '${lines.join('\n')}' >/etc/etcd.conf`);
  return host === 'h2' ? `EnvironmentFile=/etc/etcd.conf\n${start}` : `${start} --config-file /etc/etcd.conf`;
}

/** Replaces whatever these hosts have with a new, empty cluster. */
export async function install(
  hosts = members,
  { binary = etcd37.etcd, restart = 'on-failure', directory = data } = {},
) {
  on('laptop', "sed -i 's/^User guest/User ops/' config");
  if (hosts.includes('h1')) on('laptop', 'rm -f state/quorumbench/rescued-*');
  run(hosts, 'kill', 'heal');
  for (const host of hosts) {
    const output = on(host, 'test -S /run/systemd/journal/stdout && echo journal || echo append:/var/log/etcd.log');
    const service = `Type=notify\nUser=guest\nRestart=${restart}\nTimeoutStartSec=0\nTimeoutStopSec=10\nStandardOutput=${output}`;
    const unit = `[Unit]\nDefaultDependencies=no\n[Service]\n${service}\n${unitOf(host, hosts, binary, directory)}`;
    on(
      host,
      `rm -rf ${data} /mnt/b/{image,copy*,etcd} /var/lib/quorumbench-repair /var/log/etcd.log /etc/systemd/system/etcd*`,
    );
    on(host, `echo '${unit}' >/etc/systemd/system/etcd.service`);
    await vi.waitFor(() => on(host, 'systemctl daemon-reload'), 10_000);
  }
  run(hosts, 'start');
  await untilServing(hosts);
}

export async function untilServing(hosts = members) {
  for (const host of hosts) await vi.waitFor(() => etcdctl(host, 'get key'), 90_000);
}

/** Returns the output without its line breaks. */
export async function expectExit(code: number, ended: ReturnType<typeof fix>['ended']) {
  const result = await ended;
  if (process.env['SHOW']) console.log(result.stdout, result.stderr);
  expect(result.code, result.stdout + result.stderr).toBe(code);
  return (result.stdout + result.stderr).replace(/\s+/g, ' ');
}

export const done = (words: string, hosts = members) => expectExit(0, fix(`${words} --yes`, hosts).ended);
export const refused = (words: string, hosts = members) => expectExit(2, fix(`${words} --yes`, hosts).ended);
export const confirmationIn = (refusal: string) => /--confirm loss-\w+/.exec(refusal)?.[0] ?? expect.fail(refusal);
export const values = (hosts = members) =>
  [...new Set(hosts.map((host) => etcdctl(host, 'get key --print-value-only')))].join();
export const revision = (host = 'h1') => Number(/"Revision" : (\d+)/.exec(etcdctl(host, 'get key -w fields'))![1]);
