/** The facts about a remote host, and which of several hosts dials an address. */
import { expect, it } from 'vitest';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { type Host, localHost, timeOn } from '../../src/collect/host.ts';
import { hasAddress, joinHosts } from '../../src/collect/member-hosts.ts';
import { identifyHost } from '../../src/collect/ssh/identify-host.ts';

const fibTrie = `Local:
  +-- 0.0.0.0/0 3 0 5
     |-- 0.0.0.0
        /0 universe UNICAST
     +-- 127.0.0.0/8 2 0 2
        +-- 127.0.0.0/31 1 0 0
           |-- 127.0.0.0
              /8 host LOCAL
           |-- 127.0.0.1
              /32 host LOCAL
     +-- 192.0.2.0/24 2 0 2
        |-- 192.0.2.12
           /32 host LOCAL
        |-- 192.0.2.255
           /32 link BROADCAST
`;
const ifInet6 = `00000000000000000000000000000001 01 80 10 80       lo
20010db8000000000000000000000012 02 40 00 80     eth0
`;
const ancestors = ['91 (sh) S 90', '90 (sh) S 88', '88 (sudo) S 87', '87 (sshd) S 80', '80 (sshd) S 1'].join('\n');

async function remoteHost(aheadSeconds: number): Promise<Host> {
  const files: Record<string, string> = { '/proc/net/fib_trie': fibTrie, '/proc/net/if_inet6': ifInet6 };
  const outputs: Record<string, string> = {
    '+%z': '-0330\n',
    '+%s': `${Math.floor(Date.now() / 1e3) + aheadSeconds}\n`,
    '-c': ancestors,
  };
  const host: Host = {
    ...localHost,
    read: (path) => Promise.resolve(files[path] ?? ''),
    run: ([, first = '']) => Promise.resolve(Buffer.from(outputs[first] ?? '')),
  };
  return { ...host, remote: await identifyHost(host, { name: 'cp2', isRoot: true }) };
}

it('a remote host reports its addresses, its time zone and the processes of our ssh session', async () => {
  expect((await remoteHost(0)).remote).toEqual({
    ...{ name: 'cp2', isRoot: true, clockAheadMs: 0, zoneMinutes: -210, ownPids: [91, 90, 88, 87] },
    addresses: ['127.0.0.1', '192.0.2.12', '::1', '2001:db8::12'],
  });
});

it("times on a remote host use that host's clock if it differs from the local one", async () => {
  expect((timeOn(await remoteHost(-3_600)) - Date.now()) / 60_000).toBeCloseTo(-60, 0);
});

it('a local address is not mistaken for an address of a remote host', async () => {
  const host = await remoteHost(0);
  expect(hasAddress({ ...host, remote: { ...host.remote!, addresses: [] } }, parseEndpoint('127.0.0.1:2379'))).toBe(
    false,
  );
});

it.for([
  ['an address of cp1', 'https://192.0.2.11:2379', 'cp1'],
  ['an address of cp2', 'https://192.0.2.12:2380', 'cp2'],
  ['an address of neither host', 'https://192.0.2.13:2379', 'cp1'],
  ['a loopback address', 'https://127.0.0.1:2379', 'cp1'],
] as const)('with the SSH hosts cp1 and cp2, %s is dialed from $2', async ([, url, expected]) => {
  const { remote } = await remoteHost(0);
  const hosts = [1, 2].map((n) => ({
    ...localHost,
    remote: { ...remote!, addresses: ['127.0.0.1', `192.0.2.1${n}`] },
    dial: () => Promise.reject(new Error(`cp${n}`)),
  }));
  await expect(joinHosts(hosts).dial(parseEndpoint(url), new AbortController().signal)).rejects.toThrow(expected);
});
