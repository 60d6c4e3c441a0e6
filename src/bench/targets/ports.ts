/** Finds free ports of 127.0.0.1 for servers that bench starts. */
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { Failure } from '../../base/failure.ts';

/** Many lower ports have a well-known use. */
const lowest = 10_000;
const highest = 65_535;
const attemptsMax = 200;

export interface PortRange {
  readonly low: number;
  readonly high: number;
}

/** The range from which the kernel takes ports for outgoing connections. Linux's default if it cannot be read. */
export async function ephemeralRange(): Promise<PortRange> {
  const text = await readFile('/proc/sys/net/ipv4/ip_local_port_range', 'utf8').catch(() => '32768 60999');
  const [low, high] = text.trim().split(/\s+/).map(Number);
  return { low: low ?? 32_768, high: high ?? 60_999 };
}

/**
 * Finds `count` free ports, in ascending order. They are outside the ephemeral range, because an outgoing connection
 * could take the port before the server listens. `random` returns a number in [0, 1).
 */
export async function freePorts(count: number, random: () => number): Promise<number[]> {
  const ephemeral = await ephemeralRange();
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freePort(ephemeral, random, ports));
  return ports.sort((a, b) => a - b);
}

async function freePort(ephemeral: PortRange, random: () => number, taken: readonly number[]): Promise<number> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const port = candidatePort(ephemeral, random());
    if (!taken.includes(port) && (await isFree(port))) return port;
  }
  throw new Failure('NO_PORT', `no free port on 127.0.0.1 after ${attemptsMax} attempts`, {
    remedy: 'stop some of the processes that listen on 127.0.0.1',
  });
}

/**
 * Maps [0, 1) to the ports from 10000 on that are not in the ephemeral range, or to all of them if no others are left.
 */
export function candidatePort(ephemeral: PortRange, at: number): number {
  const below = Math.max(0, Math.min(ephemeral.low, highest + 1) - lowest);
  const above = Math.max(0, highest - Math.max(ephemeral.high, lowest - 1));
  if (below + above === 0) return lowest + Math.floor(at * (highest - lowest + 1));
  const nth = Math.floor(at * (below + above));
  return nth < below ? lowest + nth : Math.max(ephemeral.high + 1, lowest) + (nth - below);
}

/** Whether the port is free now. */
export function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ host: '127.0.0.1', port, exclusive: true }, () => server.close(() => resolve(true)));
  });
}
