/** Tests how a member treats peers that do not belong to its cluster, or that violate the peer protocol. */
import { connect as connectSocket, type Socket } from 'node:net';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { nowMs } from '../../../src/base/clock.ts';
import { introduce, peerVersion } from '../../../src/node/peer/introduction.ts';
import type { PeersOptions } from '../../../src/node/peer/peers.ts';
import { methods } from '../../../src/node/peer/remote-member.ts';
import { BoundSocket } from '../../../src/wire/bound-socket.ts';
import { Http2ClientConnection } from '../../../src/wire/client-connection.ts';
import { dial } from '../../../src/wire/socket.ts';
import { appendOf, connect, messageOf, TestMember } from './members.ts';

const ending: (() => Promise<void> | void)[] = [];

async function start(id: bigint, options: Partial<PeersOptions> = {}): Promise<TestMember> {
  const member = await TestMember.start(id, options);
  ending.push(() => member.peers.close());
  return member;
}

afterEach(async () => {
  for (const end of ending.splice(0)) await end();
});

describe('a connecting peer', () => {
  it.each<{ name: string; stranger: Partial<PeersOptions>; host?: Partial<PeersOptions>; line: string; error: string }>(
    [
      {
        name: 'of another cluster',
        stranger: { clusterId: 0xbadn },
        line: 'request cluster ID mismatch',
        error: 'cluster ID mismatch',
      },
      {
        name: 'that was removed',
        stranger: {},
        host: { isRemoved: (id) => id === 2n },
        line: 'rejected stream from remote peer because it was removed',
        error: 'the member has been permanently removed from the cluster',
      },
      {
        name: 'that runs an old, incompatible version of the built-in server',
        stranger: { version: '3.7.1' },
        line: 'failed version compatibility check',
        error: 'incompatible version',
      },
    ],
  )(
    "$name is rejected with etcd's error message, which is logged once",
    async ({ stranger, host = {}, line, error }) => {
      const [one, two] = [await start(1n, host), await start(2n, stranger)];
      two.peers.setMembers([{ id: 1n, peerUrls: [one.url] }]);
      await two.until('the refusal', () => two.lines.some(({ fields }) => fields['error'] === error));
      await vi.waitUntil(() => two.meters.of(1n).sentFailures === 2, { timeout: 10_000 }); // both connections
      expect(one.linesOf(line)).toMatchObject([{ 'remote-peer-server-name': '2', error }]);
      expect(two.lines.filter(({ fields }) => fields['error'] === error)).toHaveLength(1);
      two.peers.send([messageOf(2n, 1n)]);
      expect(one.received).toEqual([]);
    },
  );

  it('that is not in the member list yet still gets responses, because it sends its own URL', async () => {
    const [one, two] = [await start(1n), await start(2n)];
    two.peers.setMembers([{ id: 1n, peerUrls: [one.url] }]);
    await one.untilLine('peer became active');
    one.peers.setMembers([]); // the log of this member is behind, and does not name the other
    one.peers.send([messageOf(1n, 2n)]);
    await two.until('the answer', () => two.received.length === 1);
  });

  it('that was removed receives the messages sent before its removal, and is then rejected', async () => {
    const removed = new Set<bigint>();
    const [one, two] = [await start(1n, { isRemoved: (id) => removed.has(id) }), await start(2n)];
    await connect(one, two);
    removed.add(2n);
    one.peers.send([appendOf(1n, 2n, 300_000)]);
    one.peers.setMembers([]);
    await two.until('its removal, from the log', () => two.received.length === 1);
    expect(two.isRemoved).toBe(false);
    await two.until('why', () => two.isRemoved);
  });
});

interface Impostor {
  readonly send: (bytes: Uint8Array) => void;
  /** Why the stream has ended. */
  readonly ended: Promise<string>;
  readonly closed: Promise<void>;
}

/** A client that has introduced itself as member 2 and sends what it likes. */
async function impostor(one: TestMember): Promise<Impostor> {
  let close = (): void => {};
  const closed = new Promise<void>((resolve) => (close = resolve));
  const { connection, pump } = await dial({
    target: { host: '127.0.0.1', port: Number(new URL(one.url).port) },
    tls: null,
    timeoutMs: 10_000,
    signal: new AbortController().signal,
    makeConnection: (timeMs, onOutput) =>
      new Http2ClientConnection({ nowMs: timeMs, onOutput, authority: 'one', secure: false }),
    onGoingAway: () => {},
    onClosed: close,
  });
  ending.push(() => pump.destroy('done'));
  const self = { from: 2n, clusterId: 0xcafen, version: peerVersion, peerUrls: [] };
  let end: (message: string) => void = () => {};
  const ended = new Promise<string>((resolve) => (end = resolve));
  const handler = { onMessage: () => {}, onEnd: (_code: number, message: string) => end(message) };
  const stream = connection.openStream(methods.log, introduce(self, 1n), handler, nowMs());
  return { send: (bytes) => void stream.send(bytes), ended, closed };
}

describe('a peer message', () => {
  it.each([
    { name: 'that is malformed', bytes: Buffer.from('garbage'), reason: 'it is malformed' },
    { name: 'that is too long', bytes: new Uint8Array(9 * 1024 * 1024 + 1), reason: 'larger than max' },
  ])(
    '$name closes its connection, is logged and counted, and does not affect other peers',
    async ({ bytes, reason }) => {
      const [one, three] = [await start(1n), await start(3n)];
      await connect(one, three);
      const { send, ended, closed } = await impostor(one);
      send(bytes);
      expect(await ended).toContain(reason);
      const lines = one.linesOf('failed to read Raft message');
      expect(lines).toMatchObject([{ 'remote-peer-id': '2', error: expect.stringContaining(reason) as string }]);
      expect(one.meters.of(2n).receivedFailures).toBe(1);
      three.peers.send([messageOf(3n, 1n)]);
      await one.until('a good one', () => one.received.length === 1);
      await closed;
    },
  );
});

/** Accepts connections and passes them on, or does nothing with what it reads. */
async function listener(onSocket: (socket: Socket) => void): Promise<string> {
  const bound = await BoundSocket.bind({ host: '127.0.0.1', port: 0 });
  const sockets = new Set<Socket>();
  bound.serve((socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    onSocket(socket);
  });
  ending.push(() => {
    for (const socket of sockets) socket.destroy();
    return bound.close();
  });
  return `http://127.0.0.1:${bound.port}`;
}

describe('a peer connection', () => {
  it('names both members in its first packet', async () => {
    let greet: (text: string) => void = () => {};
    const greeting = new Promise<string>((resolve) => (greet = resolve));
    const url = await listener((socket) => socket.once('data', (bytes: Buffer) => greet(bytes.toString('latin1'))));
    const one = await start(0x8e9e05c52164694dn);
    one.peers.setMembers([{ id: 2n, peerUrls: [url] }]);
    expect(await greeting).toContain('member 8e9e05c52164694d to 2');
  });

  it('is closed when the peer stops reading, and messages that overflow the send queue are dropped', async () => {
    const two = await start(2n);
    let isStuck = false;
    const url = await listener((socket) => {
      const other = connectSocket(Number(new URL(two.url).port), '127.0.0.1');
      ending.push(() => void other.destroy());
      other.on('error', () => {});
      other.on('data', (bytes) => void (isStuck || socket.write(bytes)));
      socket.on('data', (bytes) => void (isStuck || other.write(bytes)));
    });
    const one = await start(1n, { electionTimeoutMs: 100 });
    one.peers.setMembers([{ id: 2n, peerUrls: [url] }]);
    await one.untilLine('peer became active');
    isStuck = true;
    const { meters } = one;
    for (let i = 0; i < 80; i++) one.peers.send([appendOf(1n, 2n, 1024 * 1024, i)]);
    expect(meters.of(2n).sentFailures).toBeGreaterThan(0);
    expect(meters.of(2n).sentBytes).toBeGreaterThan(60 * 1024 * 1024);
    await one.until('one report', () => one.unreachable.length > 0);
    await one.untilLine('peer became inactive (message send to peer failed)');
    expect(one.unreachable).toEqual([2n]);
  });
});
