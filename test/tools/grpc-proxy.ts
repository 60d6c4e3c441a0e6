/** Starts `bench grpc-proxy` from `dist` before members that a test has started. */
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { Client } from '../../src/client/client.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import type { User } from '../../src/client/token-source.ts';
import { main } from './bench.ts';
import { freePort } from './ports.ts';
import { ServerProcess } from './server-process.ts';

export interface StartedProxy {
  readonly address: string;
  log(): string;
  stop(): Promise<void>;
}

export async function startProxy(
  members: readonly { readonly url: string }[],
  args: readonly string[] = [],
): Promise<StartedProxy> {
  const address = `127.0.0.1:${await freePort()}`;
  const endpoints = members.map(({ url }) => url).join();
  const own = [`--listen-addr=${address}`, `--advertise-client-url=${address}`, `--endpoints=${endpoints}`];
  const server = new ServerProcess([process.execPath, main, 'grpc-proxy', 'start', ...own, ...args]);
  await server.ready(/started gRPC proxy/);
  const stop = async (): Promise<void> => {
    const { code } = await server.stop();
    if (code !== 0) throw new Error(`the proxy exited with ${code}: ${server.log}`);
  };
  return { address, log: () => server.log, stop };
}

export function clientTo(address: string, user: User | null = null): Client {
  return new Client({
    endpoints: [parseEndpoint(address)],
    channel: { ...defaultChannelSettings, transport: 'wire' },
    user,
    timeoutMs: 10_000,
  });
}
