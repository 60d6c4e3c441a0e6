/** The network probes, on simulated links and on the kernel's output. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { localHost } from '../../src/collect/host.ts';
import { isKine } from '../../src/collect/kine.ts';
import { problemInResponse } from '../../src/collect/network/client-probe.ts';
import { linkStateOf } from '../../src/collect/network/link-state.ts';
import { conntrackOf } from '../../src/collect/network/local-sockets.ts';
import { parseCounters } from '../../src/collect/network/tcp-counters.ts';
import { measureTransfer } from '../../src/collect/network/transfer.ts';
import { clockAt } from '../../src/collect/peer-port.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance', 'hrtime'] }));
afterEach(() => void vi.useRealTimers());

/** The response time of a request on the nth connection. */
type Link = (bytes: number, connection: number) => number;

function measure(link: Link): ReturnType<typeof measureTransfer> {
  let connections = 0;
  return measureTransfer((use) => {
    const connection = connections++;
    return use((bytes, timeoutMs) => {
      const ms = link(bytes, connection);
      vi.advanceTimersByTime(Math.min(ms, timeoutMs));
      return Promise.resolve(ms < timeoutMs);
    });
  }, 40);
}

const mtu = (max: number) => (bytes: number) => (bytes > max ? Infinity : 1);

it.each<[string, Link, [number, number] | null]>([
  ['no limit on a healthy link', () => 1, null],
  ['the limit of a VXLAN link with an MTU of 1,450', mtu(1_450), [1_450, 1_500]],
  ['the limit of a switch that drops jumbo frames', mtu(1_500), [1_500, 4_000]],
  ['no limit on a slow link of 5 kB/s', (bytes) => 1 + bytes / 5, null],
  ['no limit on a link with random loss', (bytes, connection) => mtu(connection === 1 ? 1_300 : 4_000)(bytes), null],
  ['no limit if the member pauses', (bytes, connection) => (bytes > 0 || connection > 0 ? Infinity : 1), null],
])('the path MTU probe finds %s', async (_, link, limit) => {
  const expected = limit && { deliveredBytes: limit[0], lostBytes: limit[1] };
  expect((await measure(link))!.sizeLimit).toEqual(expected);
});

it('a port that never responds yields no measurement', async () => {
  expect(await measure(() => Infinity)).toBeNull();
});

it('a large request that was slow once is measured again', async () => {
  const times = [900, 3];
  expect((await measure((bytes) => (bytes > 0 ? times.shift()! : 1)))!.large).toEqual({ bytes: 32_768, ms: 3 });
});

it('parseCounters reads the TCP counters from the output of ss', () => {
  const text = `State Recv-Q Send-Q Local Address:Port Peer Address:Port
ESTAB 0 5120 [::ffff:10.0.0.1]:2380 [::ffff:10.0.0.2]:41000
\t cubic rto:204 rtt:1.5/0.7 bytes_acked:9000 segs_out:90 data_segs_out:70 rwnd_limited:12ms(1.0%) retrans:1/7 rcv_rtt:9 minrtt:0.05
`;
  expect(Object.fromEntries(parseCounters(text))).toEqual({
    '10.0.0.1 2380 10.0.0.2 41000': {
      ...{ rttMs: 1.5, minRttMs: 0.05, segments: 70, retransmits: 7 },
      ...{ ackedBytes: 9_000, receiverLimitedMs: 12 },
    },
  });
});

it('conntrackOf sums the dropped packets of all CPUs', async () => {
  const files: Record<string, string> = {
    '/proc/sys/net/netfilter/nf_conntrack_count': '65536\n',
    '/proc/sys/net/netfilter/nf_conntrack_max': '65536\n',
    '/proc/net/stat/nf_conntrack': 'entries drop early_drop\n00010000 0000000a 00000001\n00010000 00000010 00000000\n',
  };
  const hostWith = (all: typeof files) => ({ ...localHost, read: (path: string) => Promise.resolve(all[path] ?? '') });
  expect(await conntrackOf(hostWith(files))).toEqual({ count: 65_536, max: 65_536, drops: 26 });
  expect(await conntrackOf(hostWith({}))).toBeUndefined();
});

it.each([
  [
    "the gateway's rejection of a certificate with a CN is diagnosed",
    400,
    'CommonName of client sending a request against gateway will be ignored',
    'gateway-common-name',
  ],
  ['no problem is diagnosed', 400, '{"message":"etcdserver: user name is empty"}', undefined],
  ['no problem is diagnosed', 404, '404 page not found', undefined],
])('%s from the HTTP response %i "%s"', (_, status, body, problem) => {
  expect(problemInResponse(status, body)).toBe(problem);
});

it('linkStateOf reads the carrier state only if one interface leads to all peers', async () => {
  const files: Record<string, string> = {
    '/proc/net/route':
      'Iface Destination\neth0 00000000 0101A8C0 3 0 0 0 00000000\neth1 0000000A 00000000 1 0 0 0 00FFFFFF\n',
    '/sys/class/net/eth1/carrier': '0\n',
    '/sys/class/net/eth1/carrier_changes': '9\n',
  };
  const host = { ...localHost, read: async (path: string) => files[path] ?? '' };
  const linkTo = (...peers: string[]) => linkStateOf(host, { pid: process.pid, peers, watches: false });
  expect(await linkTo('10.0.0.2', '10.0.0.200')).toMatchObject({ device: 'eth1', hasCarrier: false, carrierLosses: 4 });
  expect(await linkTo('10.0.0.2', '10.0.1.2')).toBeNull();
});

it('a direct clock probe reports its uncertainty', async () => {
  const server = createServer((_, response) => {
    vi.advanceTimersByTime(800);
    response.end(JSON.stringify({ Now: new Date() }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = parseEndpoint(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const { clockErrorMs } = await clockAt({ endpoint, tls: null }).finally(() => server.close());
  expect(clockErrorMs).toBeCloseTo(400);
});

it('isKine distinguishes kine from a grpc-proxy, and from a real member called kine', () => {
  const members = [
    { ID: 0n, name: 'kine' },
    { ID: 0n, name: 'proxy' },
    { ID: 1n, name: 'kine' },
  ];
  expect(members.map((member) => isKine([member]))).toEqual([true, false, false]);
});
