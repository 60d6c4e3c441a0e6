/**
 * Tests the proxies that simulate the network between members. A proxy identifies the dialling member by its first
 * packet, and delays or cuts only that member's link. The first half of the tests also runs over TLS.
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { certificateAuthority } from '../../../src/base/certificates.ts';
import { nowMs, sleep } from '../../../src/base/clock.ts';
import { PeerNetwork } from '../../../src/bench/targets/peer-network.ts';
import { type PeerCertificates, PeerProxies } from '../../../src/bench/targets/peer-proxies.ts';
import { freePorts } from '../../../src/bench/targets/ports.ts';
import type { NetworkPlan } from '../../../src/bench/workload/workload.ts';

const closing: (() => void)[] = [];
/** Null for clear text. */
let tls: PeerCertificates | null = null;
afterEach(() => closing.splice(0).forEach((close) => close()));

/** Three members that answer with what they get. */
async function openProxies(plan: Partial<NetworkPlan> = {}) {
  const members = await Promise.all([0, 1, 2].map(startEcho));
  const advertised = await freePorts(3, Math.random);
  const ports = members.map(({ port }, i) => ({ own: port, advertised: advertised[i]! }));
  const proxies = await PeerProxies.open(ports, { rttMs: 0, jitterMs: 0, ...plan }, () => 0, tls);
  closing.push(() => proxies.close());
  const dial = async (from: number, to: number): Promise<Socket> => {
    const address = { host: '127.0.0.1', port: advertised[to]! };
    const socket = tls === null ? connect(address) : connectTls({ ...address, ...tls });
    socket.on('error', () => {});
    closing.push(() => socket.destroy());
    socket.write(`X-PeerURLs: http${tls === null ? '' : 's'}://127.0.0.1:${advertised[from]!}`);
    await Promise.race([next(socket, 'data'), next(socket, 'close')]);
    return socket;
  };
  return { proxies, dial, heard: (place: number) => members[place]!.heard() };
}

async function startEcho() {
  let text = '';
  const onSocket = (socket: Socket): void => {
    socket.on('data', (chunk) => (text += String(chunk)));
    socket.on('error', () => {}).pipe(socket);
  };
  const server = tls === null ? createServer(onSocket) : createTlsServer({ ...tls, requestCert: true }, onSocket);
  closing.push(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, heard: () => text };
}

/** Gives all that has come since. */
function listen(socket: Socket): () => string {
  let text = '';
  socket.on('data', (chunk) => (text += String(chunk)));
  return () => text;
}

/** Without the error of a connection that is reset. */
function next(socket: Socket, event: 'data' | 'close'): Promise<unknown> {
  return new Promise((resolve) => socket.once(event, resolve));
}

/** Null when nothing comes back in time. */
async function echoMs(socket: Socket, withinMs = 2_000): Promise<number | null> {
  const startMs = nowMs();
  const answered = next(socket, 'data').then(() => nowMs() - startMs);
  socket.write('ping');
  return Promise.race([answered, sleep(withinMs).then(() => null)]);
}

describe.each(['in clear text', 'over TLS'])('the fault-injection proxy for peer traffic %s', (how) => {
  beforeAll(async () => {
    if (how === 'in clear text') return;
    const authority = await certificateAuthority(1);
    const { certPem, keyPem } = await authority.issue('member', []);
    tls = { ca: authority.certPem, cert: certPem, key: keyPem };
  });
  afterAll(() => void (tls = null));

  it('applies the configured round-trip time, and an extra delay on a slowed link', async () => {
    const { proxies, dial } = await openProxies({ rttMs: 6 });
    const [slow, other] = [await dial(0, 1), await dial(0, 2)];
    proxies.disturb([{ between: [1, [0]], delayMs: 8 }]);
    expect(await echoMs(slow)).toBeGreaterThan(20);
    expect(await echoMs(other)).toBeGreaterThan(4);
    expect(proxies.result.p99Ms).toBeGreaterThan(9);
  });

  it('limits the combined bandwidth of all connections on a link', async () => {
    const { proxies, dial } = await openProxies();
    const sockets = [await dial(0, 1), await dial(0, 1)];
    const heard = sockets.map(listen);
    proxies.disturb([{ between: [0, [1]], direction: 'outgoing', bytesPerSec: 1024 * 1024 }]);
    const startMs = nowMs();
    for (const socket of sockets) socket.write('x'.repeat(64 * 1024));
    await expect.poll(() => heard.map((text) => text().length), { interval: 5 }).toEqual([64 * 1024, 64 * 1024]);
    expect(nowMs() - startMs).toBeGreaterThan(120);
  });

  it('holds back data during a silent partition, and delivers it in order afterwards', async () => {
    const { proxies, dial } = await openProxies();
    const [cut, other] = [await dial(0, 1), await dial(2, 1)];
    proxies.disturb([{ between: [0, [1, 2]], cut: 'silent' }]);
    const heard = listen(cut);
    for (const word of ['first ', 'second ', 'third ']) {
      cut.write(word);
      expect(await echoMs(other)).not.toBe(null);
    }
    expect(heard()).toBe('');
    proxies.disturb([]);
    await expect.poll(heard).toBe('first second third ');
  });

  it('can cut one direction only, regardless of which member dialled', async () => {
    const { proxies, dial, heard } = await openProxies();
    const [of0, of1] = [await dial(0, 1), await dial(1, 0)];
    const reply = listen(of1);
    proxies.disturb([{ between: [0, [1]], direction: 'outgoing', cut: 'silent' }]);
    of0.write('from 0');
    of1.write('from 1');
    await expect.poll(() => heard(0)).toContain('from 1');
    await sleep(20);
    expect([heard(1).includes('from 0'), reply()]).toEqual([false, '']);
    proxies.disturb([]);
    await expect.poll(() => [heard(1).includes('from 0'), reply()]).toEqual([true, 'from 1']);
  });

  it('stalls periodically when that is configured, and reports when it stalled', async () => {
    const { proxies, dial } = await openProxies({ stall: { everyMs: 300, forMs: 150 } });
    const socket = await dial(0, 1);
    let longestMs = 0;
    while (longestMs < 100) longestMs = Math.max(longestMs, (await echoMs(socket)) ?? 0);
    await expect.poll(() => proxies.result.stalls).not.toEqual([]);
    const { fromMs, toMs } = proxies.result.stalls[0]!;
    expect(toMs - fromMs).toBeGreaterThan(140);
  });

  it('resets connections, and refuses new ones until the fault is removed', async () => {
    const { proxies, dial } = await openProxies();
    const [cut, other] = [await dial(0, 1), await dial(2, 1)];
    proxies.disturb([{ between: [0, [1]], cut: 'reset' }]);
    await next(cut, 'close');
    expect((await dial(1, 0)).destroyed).toBe(true);
    proxies.disturb([]);
    expect(await echoMs(await dial(0, 1))).not.toBe(null);
    expect(await echoMs(other)).not.toBe(null);
  });

  it('closes a connection immediately when the other side has closed it', async () => {
    const { dial } = await openProxies();
    const socket = await dial(0, 1);
    const closed = next(socket, 'close');
    socket.end();
    await closed;
  });
});

it('the thread of the fault-injection proxies reports a port that is already in use', async () => {
  const { port } = await startEcho();
  const open = () => PeerNetwork.open([{ own: port, advertised: port }], { rttMs: 0, jitterMs: 0 }, 1);
  await expect(open()).rejects.toMatchObject({ code: 'PORT_TAKEN' });
});
