/** One randomly chosen host has a fault, and the report must name both the host and the fault. */
import { randomInt } from 'node:crypto';
import { expect, it } from 'vitest';
import { change, delayToPeers, drop, limitCpu, limitDisk, members, run, useLab } from './lab.ts';

useLab();

const load = 'm --ssh h1,h2,h3 --target etcd --dir /mnt/a --duration 3s --no-controls';
const anyHost = () => members[randomInt(members.length)]!;
const limitBandwidth = (host: string) =>
  change(host, 'tc qdisc add dev eth0 root tbf rate 4mbit burst 4k latency 1s', 'tc qdisc del dev eth0 root');

it('a run lets each of three equal hosts lead, and reports no weak host', async () => {
  const { text, read } = await run(load);
  expect(text.includes('No host stands out')).toBe(text.startsWith('PASS'));
  const hosts = members.map((name) => ({ name, asLeader: { perSec: expect.any(Number) as unknown } }));
  expect(read('verdict.json').placement).toMatchObject({ hosts, weak: [], warnings: [] });
});

it.each<{ fault: string; resource: string; inject: (host: string) => unknown }>([
  { fault: 'a slow disk', resource: 'disk', inject: (host: string) => limitDisk(host, '/mnt/a', 100) },
  { fault: 'a CPU limit', resource: 'cpu', inject: (host: string) => limitCpu(host, 0.2) },
  { fault: 'a delayed link', resource: 'network', inject: (host: string) => delayToPeers(host, 20) },
  { fault: 'low bandwidth', resource: 'network', inject: limitBandwidth },
])('a benchmark run on three hosts names the one with $fault as the weak host', async ({ resource, inject }) => {
  const host = anyHost();
  await inject(host);
  const { text, read } = await run(`${load} --rounds 1`);
  expect(text).toMatch(new RegExp(`${host} is the weakest host|^FAIL [^:]*: [^:]*${host}[^:]* Evidence`));
  expect(read('verdict.json').placement!.weak).toMatchObject([{ host, resource }]);
});

it.each([
  { match: 'tcp dport 23791', line: 'h. cannot reach HOST at .* port 23791 \\(no response\\)' },
  { match: 'tcp dport 23790', line: 'h. cannot reach HOST at .* port 23790' },
  { match: 'tcp dport 23791 meta length gt 1400', line: 'from h. to HOST are lost.*MTU' },
])(
  'a run fails with one line that names both ends of the link if a firewall drops packets that match $match',
  async ({ match, line }) => {
    const host = anyHost();
    drop(host, match);
    const { code, stderr } = await run(load);
    expect(stderr).toMatch(new RegExp(`^.*${line.replace('HOST', host)}.*\n$`));
    expect(code).toBe(6);
  },
);
