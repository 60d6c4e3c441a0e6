/**
 * Runs the same calls over both transports against a server that shares no code with either, and expects the same
 * responses.
 */
import { createServer, type AddressInfo, type Server } from 'node:net';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Channel, TransportName } from '../../src/client/channel.ts';
import { createChannel, defaultChannelSettings } from '../../src/client/connect.ts';
import { ConnectFailure } from '../../src/client/connect-failure.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { startGrpcJsServer, type GrpcJsServer } from '../tools/grpc-js-server.ts';
import { call, openRecorded, plain, startCall } from './calls.ts';

const transports: TransportName[] = ['grpc-js', 'wire'];

describe.each(transports)('a gRPC channel on the "%s" transport', (transport) => {
  const settings = {
    ...defaultChannelSettings,
    transport,
    connectTimeoutMs: 20_000,
    reconnect: { baseMs: 20, maxMs: 100 },
  };
  let server: GrpcJsServer;
  let channel: Channel;

  beforeAll(async () => {
    server = await startGrpcJsServer();
    channel = createChannel(parseEndpoint(`127.0.0.1:${server.port}`), settings);
    await channel.connect();
  });
  afterAll(async () => {
    await channel.close(100);
    server.stop();
  });

  it.each([0, 1, 300, 70_000, 3_000_000])(
    'sends a request of %i bytes to an echo server, and gets it back intact',
    async (size) => {
      const request = 'x'.repeat(size);
      const reply = await call(channel, '/test.Echo/Unary', request);
      expect(reply.code).toBe(0);
      expect(reply.message).toBe('');
      expect(reply.payload === request).toBe(true);
    },
  );

  it('copies the request before the call returns', async () => {
    const request = Buffer.from('before');
    const reply = new Promise<string>((resolve) =>
      channel.unary('/test.Echo/Unary', request, plain, 1, {
        onReply: (_token, _code, _message, payload) => resolve(Buffer.from(payload).toString()),
      }),
    );
    request.write('after ');
    expect(await reply).toBe('before');
  });

  it('reports the status code and message of a failure', async () => {
    expect(await call(channel, '/test.Echo/Fail', '')).toEqual({
      code: 9,
      message: 'etcdserver: söme text %',
      payload: '',
    });
  });

  it('reports an unknown method', async () => {
    expect((await call(channel, '/test.Echo/None', '')).code).toBe(12);
  });

  it('fails a call at its deadline', async () => {
    const reply = await call(channel, '/test.Echo/Slow', '', { timeoutMs: 50, metadata: [] });
    expect(reply.code).toBe(4);
  });

  it('cancels a call, and reports that only once', async () => {
    const { reply, cancel } = startCall(channel, '/test.Echo/Slow', '');
    cancel();
    cancel();
    expect((await reply).code).toBe(1);
    cancel();
  });

  it('sends metadata, including binary values', async () => {
    const metadata = [
      ['token', 'abc.1'],
      ['some-bin', Buffer.from([1, 0, 255]).toString('base64')],
    ] as const;
    await call(channel, '/test.Echo/Unary', '', { timeoutMs: 10_000, metadata });
    expect(server.lastMetadata().get('token')).toEqual(['abc.1']);
    expect(server.lastMetadata().get('some-bin')).toEqual([Buffer.from([1, 0, 255])]);
  });

  it('streams in both directions', async () => {
    const { stream, messages, headers, ended, received } = openRecorded(channel, '/test.Echo/Bidi');
    stream.send(Buffer.from('one'));
    stream.send(Buffer.from('two'));
    await received(2);
    stream.send(new Uint8Array(0));
    stream.end();
    expect(await ended).toMatchObject({ code: 0, message: '' });
    expect(messages).toEqual(['one', 'two', '']);
    expect(headers.flat()).toContainEqual(['hello', 'there']);
  });

  it('delivers the messages that arrived before a failure, and then the failure', async () => {
    const { stream, messages, ended, received } = openRecorded(channel, '/test.Echo/BidiFail');
    await received(1);
    stream.send(Buffer.from('x'));
    expect(await ended).toMatchObject({ code: 5, message: 'gone' });
    expect(messages).toEqual(['one']);
  });

  it('ends a cancelled stream, even if it is paused', async () => {
    const { stream, ended } = openRecorded(channel, '/test.Echo/Bidi');
    stream.pause();
    stream.send(Buffer.from('one'));
    stream.cancel();
    expect(await ended).toMatchObject({ code: 1 });
  });

  it('delivers no messages while a stream is paused', async () => {
    const { stream, messages, ended, received } = openRecorded(channel, '/test.Echo/Bidi');
    stream.send(Buffer.from('one'));
    await received(1);
    stream.pause();
    stream.send(Buffer.from('two'));
    stream.end();
    await call(channel, '/test.Echo/Unary', 'after it on the same connection');
    expect(messages).toEqual(['one']);
    stream.resume();
    expect(await ended).toMatchObject({ code: 0 });
    expect(messages).toEqual(['one', 'two']);
  });

  it('uses exactly one connection', async () => {
    const before = server.peers.size;
    const more = [1, 2, 3].map(() => createChannel(parseEndpoint(`127.0.0.1:${server.port}`), settings));
    await Promise.all(more.map((each) => each.connect()));
    for (const each of [...more, ...more]) await call(each, '/test.Echo/Unary', '');
    expect(server.peers.size).toBe(before + 3);
    await Promise.all(more.map((each) => each.close(0)));
    expect(more.map((each) => each.ready)).toEqual([false, false, false]);
  });

  it('fails calls asynchronously with Unavailable before it connects and after it closes', async () => {
    const unconnected = createChannel(parseEndpoint('127.0.0.1:1'), settings);
    expect(await call(unconnected, '/test.Echo/Unary', '')).toMatchObject({ code: 14 });
    expect(await openRecorded(unconnected, '/test.Echo/Bidi').ended).toMatchObject({ code: 14 });
    await unconnected.close(0);
    expect(await call(unconnected, '/test.Echo/Unary', '')).toMatchObject({
      code: 14,
      message: 'call not sent: http://127.0.0.1:1: the channel is closed',
    });
  });

  it('lets open calls finish within the grace period when it closes, and cancels the rest', async () => {
    const closing = createChannel(parseEndpoint(`127.0.0.1:${server.port}`), settings);
    await closing.connect();
    const quick = call(closing, '/test.Echo/Unary', 'q');
    const slow = call(closing, '/test.Echo/Slow', '');
    await closing.close(1_000);
    expect(await quick).toMatchObject({ code: 0, payload: 'q' });
    expect([1, 14]).toContain((await slow).code);
  });

  it('works over a unix socket', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'qb-unix-'));
    const unixServer = await startGrpcJsServer(`unix:${directory}/s.sock`);
    const unix = createChannel(parseEndpoint(`unix://${directory}/s.sock`), settings);
    await unix.connect();
    expect(await call(unix, '/test.Echo/Unary', 'hi')).toMatchObject({ code: 0, payload: 'hi' });
    await unix.close(100);
    unixServer.stop();
    rmSync(directory, { recursive: true });
  });

  it('reconnects automatically when the server is back', async () => {
    const first = await startGrpcJsServer();
    const again = createChannel(parseEndpoint(`127.0.0.1:${first.port}`), settings);
    await again.connect();
    first.stop();
    await until(() => !again.ready);
    const second = await startGrpcJsServer(`127.0.0.1:${first.port}`);
    await until(() => again.ready);
    expect(await call(again, '/test.Echo/Unary', 'back')).toMatchObject({ code: 0, payload: 'back' });
    await again.close(100);
    second.stop();
  });

  it('does not let a handle from a lost connection cancel a call on the new one', async () => {
    const first = await startGrpcJsServer();
    const again = createChannel(parseEndpoint(`127.0.0.1:${first.port}`), settings);
    await again.connect();
    const lost = startCall(again, '/test.Echo/Slow', '');
    await call(again, '/test.Echo/Unary', '');
    first.stop();
    expect([1, 14]).toContain((await lost.reply).code);
    const second = await startGrpcJsServer(`127.0.0.1:${first.port}`);
    await until(() => again.ready);
    const next = startCall(again, '/test.Echo/Slow', '');
    lost.cancel();
    expect(await call(again, '/test.Echo/Unary', 'after it')).toMatchObject({ code: 0 });
    next.cancel();
    expect((await next.reply).message).toMatch(/cancel/i);
    await again.close(0);
    second.stop();
  });

  it('reports that no server is listening', async () => {
    const failure = await failureOf(createChannel(parseEndpoint('127.0.0.1:1'), settings));
    expect(failure).toMatchObject({ kind: 'refused', code: 14, message: 'http://127.0.0.1:1: connection refused' });
  });

  it('reports a host name that does not resolve', async () => {
    const failure = await failureOf(createChannel(parseEndpoint('nowhere.invalid:1'), settings));
    expect(failure.kind).toBe('unknownHost');
  });

  it('gives up on a peer that never responds', async () => {
    const silent = await listenTcp(createServer((socket) => socket.on('error', () => {})));
    const channel = createChannel(parseEndpoint(`127.0.0.1:${silent.port}`), { ...settings, connectTimeoutMs: 100 });
    const { kind, remedy } = await failureOf(channel);
    expect(kind).toBe('timeout');
    if (transport === 'wire') expect(remedy).toMatch(/^etcd does not respond after startup until it has a quorum/);
    silent.server.close();
  });
});

async function failureOf(channel: Channel): Promise<ConnectFailure> {
  const thrown: unknown = await channel.connect().then(
    () => null,
    (error: unknown) => error,
  );
  await channel.close(0);
  if (!(thrown instanceof ConnectFailure)) throw new Error(`not a ConnectFailure: ${String(thrown)}`);
  return thrown;
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5));
}

async function listenTcp(server: Server): Promise<{ server: Server; port: number }> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port };
}
