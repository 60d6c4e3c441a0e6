/** Starts null-server-process.mjs, to measure a client. It runs from `build` (npm run build:modules). */
import { fileURLToPath } from 'node:url';
import { freePort } from './ports.ts';
import { ServerProcess } from './server-process.ts';

export interface NullServer {
  readonly port: number;
  stop(): Promise<unknown>;
}

const program = fileURLToPath(new URL('./null-server-process.mjs', import.meta.url));

export async function startNullServer(): Promise<NullServer> {
  const port = await freePort();
  const server = new ServerProcess([process.execPath, program, `${port}`]);
  await server.ready(/listening/);
  return { port, stop: () => server.stop() };
}
