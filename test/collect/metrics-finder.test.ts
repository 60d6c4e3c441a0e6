/** No test dials the addresses that it names: a fake host leads each of them to a server of the test, or refuses it. */
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { dialDirectly } from '../../src/client/dial.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { type Host, localHost } from '../../src/collect/host.ts';
import type { Witness } from '../../src/collect/member-witnesses.ts';
import { MetricsFinder } from '../../src/collect/metrics-finder.ts';
import { endpointsOf, metricsRoutes } from '../../src/collect/metrics-routes.ts';

const tls = { caPem: 'ca', certPem: 'cert', keyPem: 'key', serverName: null, insecureSkipVerify: false };

function memberAt(url: string, host?: Host): Witness {
  const listed = { clientURLs: ['https://192.0.2.1:2379'], peerURLs: ['https://192.0.2.1:2380'] };
  return { id: 'a1', places: [{ endpoint: parseEndpoint(url), tls, host }], listed };
}

describe("the URLs that are tried for a member's metrics", () => {
  const own = 'https://192.0.2.1:2379';
  const conventional = ['? http://192.0.2.1:2381', '? https://192.0.2.1:2382', '? https://192.0.2.1:2383'];
  const loopback = conventional.map((url) => url.replace('192.0.2.1', '127.0.0.1'));
  interface Case {
    readonly at: string;
    readonly isNearby?: boolean;
    readonly given?: readonly string[];
    readonly listeners?: readonly string[];
    readonly clientPort?: number;
  }

  // A question mark stands for a guess.
  it.each<readonly [string, Case, readonly string[]]>([
    ['include the conventional ports of its own host', { at: own }, conventional],
    ['include no port of a load balancer', { at: 'https://192.0.2.9:2379', listeners: ['http://0.0.0.0:2381'] }, []],
    [
      'include no other port at the local end of a tunnel',
      { at: 'https://127.0.0.1:2379', listeners: ['http://127.0.0.1:2381'] },
      [],
    ],
    ['include loopback ports on this host', { at: 'https://127.0.0.1:2379', isNearby: true }, loopback],
    [
      'include a loopback listener on this host',
      { at: 'https://127.0.0.1:2379', isNearby: true, listeners: ['https://127.0.0.1:2382'] },
      ['https://127.0.0.1:2382', loopback[0]!, loopback[2]!],
    ],
    [
      'use only the port of a loopback listener on another host',
      { at: own, listeners: ['http://127.0.0.1:9000'] },
      ['? http://192.0.2.1:9000', ...conventional],
    ],
    [
      'start with the port of a wildcard listener, on its own host',
      { at: own, listeners: ['https://[::]:9979'] },
      ['https://192.0.2.1:9979', ...conventional],
    ],
    [
      "use only the port of another member's listener",
      { at: own, listeners: ['https://192.0.2.2:9979'] },
      ['? https://192.0.2.1:9979', ...conventional],
    ],
    [
      'include no listener of another cluster',
      { at: own, listeners: ['http://0.0.0.0:9000'], clientPort: 4001 },
      conventional,
    ],
    ['never include its own peer port', { at: own, listeners: ['http://192.0.2.2:2380'] }, conventional],
    [
      'start with --metrics-url, with its own host first',
      { at: own, given: ['http://192.0.2.2:2381', 'http://192.0.2.1:2381'] },
      ['http://192.0.2.1:2381', 'http://192.0.2.2:2381', ...conventional.slice(1)],
    ],
  ])('%s', (_, { at, isNearby = false, given = [], listeners = [], clientPort = 2379 }, expected) => {
    const member = memberAt(at);
    const routes = metricsRoutes(member, {
      given: endpointsOf(given),
      configured: [{ clientPorts: [clientPort], metrics: endpointsOf(listeners) }],
      nearby: isNearby ? member.places : [],
    });
    expect(routes.map(({ endpoint, isGuess }) => `${isGuess ? '? ' : ''}${endpoint.url}`)).toEqual(expected);
    for (const route of routes)
      expect([route.tls?.certPem, route.tls?.keyPem]).toEqual(route.isGuess ? [null, null] : ['cert', 'key']);
  });
});

describe('MetricsFinder', () => {
  const servers: Server[] = [];
  afterEach(() => servers.splice(0).forEach((server) => server.close()));

  /** `dialed` has the ports that the finder has asked for. */
  async function hostWith(byPort: Readonly<Record<number, RequestListener>>, dropped: readonly number[] = []) {
    const ports = new Map<number, number>();
    for (const [port, listener] of Object.entries(byPort)) {
      const server = createServer(listener);
      servers.push(server);
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      ports.set(Number(port), (server.address() as AddressInfo).port);
    }
    const dialed: number[] = [];
    const dial: Host['dial'] = async ({ port }, signal) => {
      dialed.push(port);
      if (dropped.includes(port)) await once(signal, 'abort');
      if (!ports.has(port)) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
      return dialDirectly({ host: '127.0.0.1', port: ports.get(port)!, socketPath: null }, signal);
    };
    return { member: memberAt('http://192.0.2.1:2379', { ...localHost, dial }), dialed };
  }

  const grpcOnly: RequestListener = ({ socket }) => socket.end(Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]));
  const etcd =
    (id: string): RequestListener =>
    (_, response) =>
      response.end(`etcd_server_id{server_id="${id}"} 1\n`);

  it('dials nothing else if the client port has the metrics', async () => {
    const { member, dialed } = await hostWith({ 2379: etcd('a1') });
    expect((await new MetricsFinder().scrape(member)).missing).toBeNull();
    expect(dialed).toEqual([2379]);
  });

  it('skips the port of another member, and remembers the port that it has found', async () => {
    const { member, dialed } = await hostWith({ 2379: grpcOnly, 2381: etcd('b2'), 2382: etcd('a1') });
    const finder = new MetricsFinder();
    expect((await finder.routeTo(member)).endpoint.port).toBe(2382);
    dialed.length = 0;
    expect((await finder.scrape(member)).missing).toBeNull();
    expect(dialed).toEqual([2382]);
  });

  it('sends one GET to a guessed port, and follows no redirect', async () => {
    const redirect: RequestListener = (_, response) => response.writeHead(302, { location: '/other' }).end();
    const { member, dialed } = await hostWith({ 2379: grpcOnly, 2381: redirect, 2382: (_, other) => other.end() });
    const finder = new MetricsFinder();
    await Promise.all([finder.scrape(member), finder.scrape(member)]);
    const { missing } = await finder.scrape(member);
    expect(missing).toBe('http://192.0.2.1:2379/metrics: the port does not serve HTTP/1.1');
    expect(dialed.filter((port) => port !== 2379)).toEqual([2381, 2382, 2383]);
  });

  it('tries known routes at once, and does not redial a port that drops connections', async () => {
    const { member, dialed } = await hostWith({ 2379: grpcOnly, 9002: etcd('a1') }, [9000, 9001]);
    const finderOf = (...ports: number[]) =>
      new MetricsFinder(endpointsOf(ports.map((port) => `http://192.0.2.1:${port}`)));
    const finder = finderOf(9000, 9001);
    const searching = finder.scrape(member);
    expect(await Promise.race([finderOf(9000, 9001, 9002).scrape(member), searching])).toMatchObject({ missing: null });
    const { missing } = await searching;
    expect(missing).toContain('9001/metrics: no connection within');
    dialed.length = 0;
    expect((await finder.scrape(member)).missing).toBe(missing);
    expect(new Set(dialed)).toEqual(new Set([2379]));
  });

  it('guesses no port while the member is down', async () => {
    const { member, dialed } = await hostWith({ 2381: etcd('a1') });
    expect((await new MetricsFinder().scrape(member)).value).toBeNull();
    expect(new Set(dialed)).toEqual(new Set([2379]));
  });

  it('rejects a --metrics-url of another member, and says so', async () => {
    const { member } = await hostWith({ 2379: grpcOnly, 9000: etcd('b2') });
    const { missing } = await new MetricsFinder(endpointsOf(['http://192.0.2.1:9000'])).scrape(member);
    expect(missing).toContain('http://192.0.2.1:9000/metrics: another member responds');
  });
});
