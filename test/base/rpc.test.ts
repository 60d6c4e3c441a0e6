import { PassThrough } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { untilAborted } from '../../src/base/clock.ts';
import { Failure } from '../../src/base/failure.ts';
import { RpcConnection, silenceMsMax } from '../../src/base/rpc.ts';

async function connect<Service extends object>(service: Service) {
  const [there, back] = [new PassThrough(), new PassThrough()];
  const server = new RpcConnection('laptop', there, back, service);
  const client = new RpcConnection('h1', back, there);
  onTestFinished(() => client.close());
  return { server, client, there, back, remote: await client.peerService<Service>() };
}

it('an RPC connection to a remote process transfers values that JSON cannot represent', async () => {
  const { remote } = await connect({ echo: async (value: unknown) => value });
  const value = { text: 'ä\n'.repeat(1e5), bytes: Buffer.from([0, 255]), numbers: [Infinity, NaN, 1] };
  expect(await remote.echo(value)).toEqual(value);
});

it('an RPC connection to a remote process transfers callbacks and abort signals', async () => {
  const { remote } = await connect({
    async wait(signal: AbortSignal, onWaiting: () => void) {
      onWaiting();
      await untilAborted(signal);
      return String(signal.reason);
    },
  });
  const stop = new AbortController();
  expect(await remote.wait(stop.signal, () => stop.abort('enough'))).toBe('enough');
  expect(await remote.wait(AbortSignal.abort('early'), () => {})).toBe('early');
});

it('an RPC connection to a remote process passes a remote Failure on unchanged, and adds the host name to any other error', async () => {
  const { remote } = await connect({
    refuse: () => Promise.reject(new Failure('DISK', 'full', { remedy: 'free it' })),
    crash: () => Promise.reject(new Error('EIO')),
  });
  await expect(remote.refuse()).rejects.toMatchObject({ code: 'DISK', exitCode: 2, line: 'full; free it' });
  await expect(remote.crash()).rejects.toThrow('h1: EIO');
});

it('an RPC connection to a remote process fails all calls and aborts all signals when the peer prints a line that is not a message', async () => {
  const { remote, back } = await connect({ end: new AbortController().signal, hang: () => new Promise(() => {}) });
  const call = remote.hang();
  back.write('Killed\n');
  await expect(call).rejects.toThrow('the connection to h1 was lost (it printed "Killed")');
  await expect(remote.hang()).rejects.toThrow('was lost');
  expect(remote.end.aborted).toBe(true);
});

it('an RPC connection to a remote process stays open while it is idle, and closes when the peer stops sending altogether', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { server, there } = await connect({});
  await vi.advanceTimersByTimeAsync(3 * silenceMsMax);
  expect(server.closed.aborted).toBe(false);
  there.cork();
  await vi.advanceTimersByTimeAsync(silenceMsMax);
  expect(String(server.closed.reason)).toContain('no response for 30 s');
});
