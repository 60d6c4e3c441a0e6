import { describe, expect, it } from 'vitest';
import type { ServerCall, ServerStreamHandler, StreamingHandler, UnaryHandler } from '../../src/wire/contract.ts';
import { Code } from '../../src/wire/status.ts';
import { Loopback, noRoutes, plain, Recorder, Replies } from './loopback.ts';

/** A streaming method whose last call and events can be looked at. */
class Probe implements ServerStreamHandler {
  call: ServerCall | null = null;
  readonly events: string[] = [];
  readonly open: StreamingHandler = (call) => {
    this.call = call;
    return this;
  };

  onMessage(payload: Uint8Array): void {
    this.events.push(`message ${payload.length}`);
  }
  onHalfClose(): void {
    this.events.push('half-close');
  }
  onCancel(): void {
    this.events.push('cancel');
  }
  onDrain(): void {
    this.events.push('drain');
  }
}

function join(probe: Probe, options: ConstructorParameters<typeof Loopback>[0] = {}): Loopback {
  const routes = { ...noRoutes, streaming: new Map([['/s.S/Chat', probe.open]]) };
  return new Loopback({ ...options, server: { ...options.server, routes } });
}

/** A chunk size of 0 delivers the bytes without splitting them. */
const delivered = (chunkBytes: number): string => (chunkBytes === 0 ? 'unsplit' : `in ${chunkBytes}-byte chunks`);

describe('a streaming gRPC call', () => {
  for (const chunkBytes of [0, 1, 4, 11, 1000])
    it(`carries messages in both directions when the bytes arrive ${delivered(chunkBytes)}`, () => {
      const probe = new Probe();
      const loop = join(probe, { chunkBytes });
      const recorder = new Recorder();
      const stream = loop.client.openStream(
        '/s.S/Chat',
        { timeoutMs: 0, metadata: [['x-a', 'b']] },
        recorder,
        loop.nowMs,
      );
      stream.send(Buffer.alloc(3));
      stream.send(Buffer.alloc(0));
      loop.pump();
      expect(probe.call!.metadata).toContainEqual(['x-a', 'b']);
      probe.call!.sendHeaders([['x-c', 'd']]);
      probe.call!.send(Buffer.alloc(40_000));
      stream.send(Buffer.alloc(70_000));
      stream.end();
      loop.pump();
      expect(probe.events).toEqual(['message 3', 'message 0', 'message 70000', 'half-close']);
      probe.call!.send(Buffer.alloc(1));
      probe.call!.end(Code.NotFound, 'naïve 100%', [['x-e', 'f']]);
      loop.pump();
      expect(recorder.headers).toEqual([['x-c', 'd']]);
      expect(recorder.messages.map((m) => m.length)).toEqual([40_000, 1]);
      expect(recorder.end).toEqual({ code: Code.NotFound, message: 'naïve 100%', trailers: [['x-e', 'f']] });
      expect([loop.client.pinnedBytes, loop.server.pinnedBytes]).toEqual([0, 0]);
    });

  it('signals backpressure to the sender, and signals when it may continue', () => {
    const probe = new Probe();
    const limits = { streamHighBytes: 10_000, streamWindowBytes: 1_000 };
    const loop = join(probe, { server: { limits }, client: { limits } });
    const recorder = new Recorder();
    const stream = loop.client.openStream('/s.S/Chat', plain, recorder, loop.nowMs);
    expect(stream.send(Buffer.alloc(9_000))).toBe(true);
    expect(stream.send(Buffer.alloc(9_000))).toBe(false);
    loop.pump();
    expect(recorder.drains).toBe(1);
    expect(probe.call!.send(Buffer.alloc(50_000))).toBe(false);
    loop.pump();
    expect(probe.events).toEqual(['message 9000', 'message 9000', 'drain']);
  });

  it('blocks the sender while the reader is paused, and loses no message', () => {
    const probe = new Probe();
    const loop = join(probe, { client: { limits: { streamWindowBytes: 1_000 } } });
    const recorder = new Recorder();
    const stream = loop.client.openStream('/s.S/Chat', plain, recorder, loop.nowMs);
    loop.pump();
    stream.pause();
    for (let i = 0; i < 40; i++) probe.call!.send(Buffer.alloc(100, i));
    probe.call!.end(Code.OK, '');
    loop.pump();
    expect(recorder.messages).toEqual([]);
    expect(loop.client.pinnedBytes).toBeLessThan(3_000);
    expect(loop.server.pinnedBytes).toBeGreaterThan(3_000);
    stream.resume();
    loop.pump();
    expect(recorder.messages.map((m) => m[0])).toEqual(Array.from({ length: 40 }, (_, i) => i));
    expect(recorder.end?.code).toBe(Code.OK);
    expect([loop.client.pinnedBytes, loop.server.pinnedBytes]).toEqual([0, 0]);
  });

  it('can be paused from a message handler, even when the end of the stream has already arrived', () => {
    const probe = new Probe();
    const loop = join(probe);
    const recorder = new Recorder();
    const stream = loop.client.openStream('/s.S/Chat', plain, recorder, loop.nowMs);
    loop.pump();
    recorder.onMessage = (payload) => {
      recorder.messages.push(Uint8Array.from(payload));
      stream.pause();
    };
    for (let i = 0; i < 3; i++) probe.call!.send(Buffer.alloc(10, i));
    probe.call!.end(Code.Aborted, 'why');
    loop.pump();
    for (let seen = 1; seen <= 3; seen++) {
      expect(recorder.messages.length).toBe(seen);
      expect(recorder.end).toBe(null);
      stream.resume();
    }
    expect(recorder.end).toMatchObject({ code: Code.Aborted, message: 'why' });
    expect(loop.client.pinnedBytes).toBe(0);
  });

  it('can be cancelled by the client', () => {
    const probe = new Probe();
    const loop = join(probe);
    const recorder = new Recorder();
    const stream = loop.client.openStream('/s.S/Chat', plain, recorder, loop.nowMs);
    loop.pump();
    stream.cancel();
    expect(recorder.end?.code).toBe(Code.Canceled);
    loop.pump();
    expect(probe.events).toEqual(['cancel']);
    expect(probe.call!.cancelled).toBe(true);
    probe.call!.send(Buffer.alloc(5));
    probe.call!.end(Code.OK, '');
    loop.pump();
    expect(recorder.messages).toEqual([]);
  });

  it('can be ended by the server before the client has finished sending', () => {
    const probe = new Probe();
    const loop = join(probe);
    const recorder = new Recorder();
    const stream = loop.client.openStream('/s.S/Chat', plain, recorder, loop.nowMs);
    loop.pump();
    stream.send(Buffer.alloc(500_000));
    probe.call!.end(Code.FailedPrecondition, 'enough');
    loop.pump();
    expect(recorder.end).toMatchObject({ code: Code.FailedPrecondition, message: 'enough' });
    expect([loop.client.openCalls, loop.server.openCalls]).toEqual([0, 0]);
    expect([loop.client.closeReason, loop.server.closeReason]).toEqual(['', '']);
  });
});

const echo: UnaryHandler = (call, request) => call.reply(request);
const routes = { ...noRoutes, unary: new Map([['/s.S/Echo', echo]]) };

describe('a unary gRPC call', () => {
  for (const chunkBytes of [0, 1, 2, 3, 5, 7, 9, 13, 100, 1000])
    it(`gets its response when the bytes arrive ${delivered(chunkBytes)}`, () => {
      const loop = new Loopback({ chunkBytes, server: { routes } });
      const replies = new Replies();
      for (let i = 0; i < 5; i++)
        loop.client.unary('/s.S/Echo', Buffer.alloc(i * 50, i), plain, i, replies, loop.nowMs);
      loop.pump();
      expect(replies.all.map((r) => r.code)).toEqual([0, 0, 0, 0, 0]);
      expect(replies.all.map((r) => Buffer.compare(r.payload, Buffer.alloc(r.token * 50, r.token)))).toEqual([
        0, 0, 0, 0, 0,
      ]);
      expect(loop.client.openCalls).toBe(0);
      expect(loop.server.openCalls).toBe(0);
      expect(loop.server.pinnedBytes).toBe(0);
      expect(loop.client.pinnedBytes).toBe(0);
    });

  it('can return a message that is larger than every flow-control window', () => {
    const loop = new Loopback({
      chunkBytes: 1777,
      server: { routes, limits: { streamWindowBytes: 1000, connectionWindowBytes: 1000 } },
      client: { limits: { streamWindowBytes: 10, connectionWindowBytes: 1 } },
    });
    const replies = new Replies();
    const big = Buffer.alloc(300_000, 'abcdefg');
    for (let i = 0; i < 3; i++) loop.client.unary('/s.S/Echo', big, plain, i, replies, loop.nowMs);
    loop.pump();
    expect(replies.all.map((r) => [r.token, r.code, Buffer.compare(r.payload, big)])).toEqual([
      [0, 0, 0],
      [1, 0, 0],
      [2, 0, 0],
    ]);
    expect(loop.server.pinnedBytes).toBe(0);
    expect(loop.client.pinnedBytes).toBe(0);
  });

  it.each([
    { method: '/s.S/Nope', message: 'unknown method Nope for service s.S' },
    { method: '/t.T/Nope', message: 'unknown service t.T' },
  ])('to the unknown method $method fails with Unimplemented', ({ method, message }) => {
    const loop = new Loopback({ server: { routes } });
    const replies = new Replies();
    loop.client.unary(method, Buffer.alloc(3), plain, 1, replies, loop.nowMs);
    loop.pump();
    expect(replies.all).toMatchObject([{ code: Code.Unimplemented, message }]);
  });
});
