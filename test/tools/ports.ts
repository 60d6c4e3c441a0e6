/**
 * Loopback ports for the servers that tests start. A port is unused until its server listens, and again during a restart, so
 * nothing else may choose it. Neither outgoing connections nor `bench` use the NodePort range, and each worker has its own part.
 */
import { randomInt } from 'node:crypto';
import { isFree, nodePortRange } from '../../src/bench/targets/ports.ts';

/** The most that .ci/runner.mjs starts. */
const workers = 3;
const portsPerWorker = Math.floor((nodePortRange.high - nodePortRange.low + 1) / workers);
const lowest = nodePortRange.low + (Number(process.env['VITEST_POOL_ID'] ?? 0) % workers) * portsPerWorker;
let offset = randomInt(portsPerWorker);

/** Takes the ports in turn, so that one is returned again only after all others. */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < portsPerWorker; attempt++) {
    offset = (offset + 1) % portsPerWorker;
    const port = lowest + offset;
    if (await isFree(port)) return port;
  }
  throw new Error(`all ports from ${lowest} to ${lowest + portsPerWorker - 1} are in use`);
}
