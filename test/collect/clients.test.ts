/**
 * Tests how client connections are parsed from the output of several Linux and iproute2 versions, and how two samples
 * become per-client totals.
 */
import { expect, it } from 'vitest';
import { type Connection, parseBytes, programName, type Reading } from '../../src/collect/client-connections.ts';
import { clientsBetween } from '../../src/collect/client-tallies.ts';
import { parseSockets } from '../../src/collect/tcp-sockets.ts';

const figures = 'cubic wscale:7,7 rto:204 bytes_sent:999 bytes_acked:5000 bytes_received:70 segs_out:4';
const title = 'State  Recv-Q  Send-Q  Local Address:Port  Peer Address:Port  Process';

it.each([
  [
    'with IPv6 addresses in brackets',
    `${title}\nESTAB 0 0 [::ffff:10.0.0.5]:2379 [::ffff:10.0.0.9]:41234 \n\t ${figures}\n`,
    '10.0.0.9',
  ],
  [
    'with IPv6 addresses without brackets',
    `${title}\nESTAB 0 0 ::ffff:10.0.0.5:2379 ::ffff:10.0.0.9:41234\n\t ${figures}\n`,
    '10.0.0.9',
  ],
  ['with one line per socket', `${title}\nESTAB 0 0 10.0.0.5:2379 10.0.0.9:41234 ${figures}\n`, '10.0.0.9'],
  [
    'with an interface suffix in the address',
    `ESTAB 0 0 10.0.0.5%eth0:2379 10.0.0.9:41234\n\t ${figures}\n`,
    '10.0.0.9',
  ],
])('the bytes per connection are parsed from ss output %s', (_, text, client) => {
  expect([...parseBytes(text)]).toEqual([[`${client} 41234 10.0.0.5 2379`, { in: 70, out: 5_000 }]]);
});

it('parseBytes reads IPv6 addresses, and treats counters that ss omits as 0', () => {
  const text = `ESTAB 0 0 [fd00::5]:2379 [fd00:0:0::9]:41234\n\t cubic rto:204\nESTAB 0 0 [fd00::5]:2379 [fd00::a]:1\n\t ${figures}`;
  expect([...parseBytes(text).entries()]).toEqual([
    ['fd00::9 41234 fd00::5 2379', { in: 0, out: 0 }],
    ['fd00::a 1 fd00::5 2379', { in: 70, out: 5_000 }],
  ]);
});

it("the kernel's socket table in /proc/net is parsed", () => {
  const text = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:094C 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 857609 2 0 100 0 0 10 0
   1: 0000000000000000FFFF00000500000A:094B 0000000000000000FFFF00000900000A:C71A 01 00000010:000100A2 02:000AFA38 00000000   998 0 857649 2 0\n`;
  expect(parseSockets(text)).toMatchObject([
    { local: { address: '127.0.0.1', port: 2380 }, state: 'listening', inode: '857609' },
    {
      ...{ local: { address: '10.0.0.5', port: 2379 }, remote: { address: '10.0.0.9', port: 50_970 }, state: 'open' },
      ...{ sendQueue: 16, receiveQueue: 65_698, user: '998' },
    },
  ]);
});

it.each([
  [['/usr/bin/python3', '-u', '/opt/jobs/list.py', '--password=x'], 'python3 list.py'],
  [['node', '--require', '/a/load.cjs', '/a/server.js'], 'node server.js'],
  [['/usr/local/bin/etcdctl', '--user', 'root:secret', 'snapshot', 'save', '/b.sh'], 'etcdctl snapshot'],
  [['backup', '--password', 'secret.sh'], 'backup'],
  [['java', '-Dpassword=secret.py', '-psecret.pl', '-jar', '/a/app.jar'], 'java app.jar'],
  [['sh', '-c', 'login secret; run.sh'], 'sh'],
  [['nginx: worker process'], 'nginx'],
  [['kube-apiserver', '--etcd-servers=https://127.0.0.1:2379'], 'kube-apiserver'],
])('a client process with the command line %j is shown as "%s", without its secrets', (words, name) =>
  expect(programName(words)).toBe(name),
);

const connection = (id: string, out: number, more: Partial<Connection> = {}): Connection => {
  return { id, address: '10.0.0.9', program: null, bytes: { in: 1, out }, unreadBytes: 0, ...more };
};
const reading = (...connections: readonly Connection[]): Reading => ({ connections, withoutBytes: null });

it("a client's traffic is the difference between two samples, plus all bytes of its new connections", () => {
  const first = reading(connection('a', 1_000), connection('gone', 7_000), connection('still', 90_000));
  const stuck = { unreadBytes: 500, address: '10.0.0.7' };
  const before = { ...first, connections: [...first.connections, connection('stuck', 0, stuck)] };
  const second = reading(
    ...[connection('a', 1_500), connection('new', 300), connection('still', 90_000), connection('stuck', 0, stuck)],
  );
  const clients = clientsBetween('a1', [before, second], () => null);
  expect(clients).toMatchObject([
    { address: '10.0.0.9', connections: 3, opened: 1, ended: 1, bytes: { in: 1, out: 800 }, unread: 0, silent: 1 },
    { address: '10.0.0.7', connections: 1, opened: 0, ended: 0, bytes: { in: 0, out: 0 }, unread: 1, silent: 0 },
  ]);
});
