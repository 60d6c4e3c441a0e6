/** Runs the guide's command from a laptop without etcd whose Node.js does not run on the hosts, through a jump host. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { machine } from 'node:os';
import { beforeAll, expect, it } from 'vitest';
import { defaultNodeVersion } from '../../src/bench/releases/release.ts';
import { publish } from '../tools/mirror.ts';
import { etcd36 } from '../tools/releases.ts';
import { change, drop, inLab, members, on, run, useLab } from './lab.ts';

useLab();

const guide = readFileSync('docs/benchmark/remote-hosts.md', 'utf8');
const guideCommand = /^ *bench run (xl --ssh \S+ --target \S+)$/m.exec(guide)![1]!;
const light = `${guideCommand} --rate 100 --duration 1s --rounds 1`;
const attempt = (args = light) =>
  run(args, { node: inLab('node'), env: { PATH: '/usr/sbin:/usr/bin', LD_LIBRARY_PATH: inLab('lib') } });
const receivedBytes = () => Number(on('h1', "awk '/eth0/ { print $2 }' /proc/net/dev"));

beforeAll(() => {
  const platform = { system: 'Linux', architecture: machine() };
  publish(inLab('mirror'), { program: 'etcd', version: '3.6.4', ...platform }, etcd36.etcd);
  publish(inLab('mirror'), { program: 'node', version: defaultNodeVersion, ...platform }, process.execPath);
  // Like Debian's build, this Node.js needs a library that the hosts lack.
  const node = readFileSync(process.execPath);
  node.write('libxx', node.indexOf('libdl.so.2'));
  writeFileSync(inLab('node'), node, { mode: 0o755 });
  on(
    'laptop',
    `mkdir lib; cp /lib/*/libdl.so.2 lib/libxx.so.2
     mount --bind /dev/null /usr/bin/etcd
     sed -i 's/^User guest/User ops/' config; printf 'Host h1 h2 h3\nProxyJump h4\n' >>config`,
  );
  for (const host of members) {
    on(
      host,
      `ip route add blackhole 192.0.2.100
       mount -t tmpfs -o mode=755 tmpfs /var/lib; mkdir /var/lib/etcd; mount --bind /mnt/b /var/lib/etcd; chmod 700 /var/lib/etcd`,
    );
  }
});

it('a run downloads nothing without being asked, and lists every blocking problem before it uploads', async () => {
  drop('h2', 'tcp dport 23791');
  const before = receivedBytes();
  const { code, stderr } = await attempt('s --ssh guest@h1,guest@h2,nobody@h3 --target etcd');
  expect(
    stderr
      .trim()
      .split('\n')
      .map((line) => line.split(';')[0]),
  ).toEqual([
    'bench: 5 problems prevent the run:',
    expect.stringContaining('nobody@h3'),
    expect.stringContaining('etcd was not found in PATH on h1 and h2, or on this host'),
    expect.stringContaining('h1 cannot reach h2 at 192.0.2.2 port 23791'),
    expect.stringContaining('h1 and h2: cannot create a directory in /var/lib/etcd'),
    expect.stringContaining('your Node.js does not run on h1 and h2'),
  ]);
  expect(code).toBe(6);
  expect(receivedBytes() - before).toBeLessThan(100_000);
  expect(existsSync(inLab('cache/quorumbench'))).toBe(false);
});

it('a run gives a result at the first attempt, and leaves the data directory unchanged', async () => {
  const before = receivedBytes();
  const { text, stderr } = await attempt();
  expect(text, stderr).toContain('etcd 3.6.4');
  expect(text).toContain(`/var/lib/etcd is on ${on('h1', 'findmnt -no SOURCE /mnt/b')} (ext4, h1)`);
  expect(text).toMatch(/load came from h1, because this host cannot reach the members.* used [\d.]+ of its \d+ cores/);
  expect(on('h1', 'stat -c %U:%a /var/lib/etcd; ls -A /var/lib/etcd; grep quorumbench /proc/mounts || :')).toBe(
    'root:700',
  );
  expect(receivedBytes() - before, 'uploads are compressed').toBeLessThan(readFileSync(process.execPath).length);
});

it('with unknown host keys and firewalls, following the printed advice gives a result at the third attempt', async () => {
  change('laptop', 'mv known_hosts saved', 'mv saved known_hosts');
  drop('h1', 'tcp dport 1024-30000');
  // The default of RHEL before firewalld, which rejects in the same way.
  change(
    'h2',
    'iptables -A INPUT -p tcp --syn ! --dport 22 -j REJECT --reject-with icmp-host-prohibited',
    'iptables -F',
  );
  on('laptop', "printf '#!/bin/sh\necho yes' >agree; chmod +x agree");
  for (const [login] of (await attempt()).stderr.matchAll(/(?<=run ")ssh \w+/g))
    on('laptop', `SSH_ASKPASS=./agree SSH_ASKPASS_REQUIRE=force ${login} 2>&1`);
  for (const [command] of (await attempt()).stderr.matchAll(/ssh -t .*/g)) on('laptop', `${command} 2>&1`);
  const { text, stderr } = await attempt();
  expect(text, stderr).toContain('on h1, h2 and h3');
});

it('a user without sudo is told how to test a directory that only root can access', async () => {
  const args = light.replace('h1,h2,h3', 'guest@h1');
  const [create, undo] = (await attempt(args)).stderr.match(/(?<=")sudo [^"]+/g)!;
  on('h1', create);
  expect((await attempt(`${args} --dir /var/lib/etcd/bench`)).text).toContain('/var/lib/etcd/bench is on /dev/loop');
  expect(on('h1', `${undo}; stat -c %a /var/lib/etcd; ls -A /var/lib/etcd`)).toBe('700');
});

it('the printed firewall command opens the ports that the run suggests', async () => {
  change('h1', '/usr/sbin/sshd -f /dev/null -h $PWD/host -p 23790 -o PidFile=/run/busy', 'kill $(</run/busy)');
  drop('h2', 'tcp dport 1024-30000');
  const { stderr } = await attempt();
  on('laptop', `${/ssh -t .*/.exec(stderr)![0]} 2>&1`);
  expect((await attempt(`${light} ${/--port \d+/.exec(stderr)![0]}`)).text).toContain('on h1, h2 and h3');
});

it('one host listed under two names is recognized', async () => {
  const { stderr } = await attempt(light.replace('h1,h2,h3', 'h1,h4,192.0.2.4'));
  expect(stderr).toContain('192.0.2.4 and h4: these are the same host');
});

it('a slow .bashrc is not mistaken for a firewall', async () => {
  change('h1', "echo 'sleep 5' >/etc/bash.bashrc", ': >/etc/bash.bashrc');
  expect((await attempt(`${light} --dry-run`)).code).toBe(0);
});
