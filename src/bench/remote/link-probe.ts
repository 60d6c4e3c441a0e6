/**
 * Measures a link on the ports that the members will use, before they start. A request is padding and a newline, and the response
 * is the responder's clock. It uses no TLS, because a handshake that hangs on large packets would look like a blocked port.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { nowMs } from '../../base/clock.ts';
import { messageOf, systemCodeOf } from '../../base/failure.ts';
import type { Transfer } from '../../collect/network/network-evidence.ts';
import { type Connect, measureTransfer } from '../../collect/network/transfer.ts';

/** Long enough for two retransmissions of the SYN. */
const connectMsMax = 4_000;
const smallRequests = 30;
const connectionsMax = 64;

/** Returns a function that stops listening, or the system's error code. */
export async function answerProbes(host: string, port: number): Promise<(() => Promise<void>) | string> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', () => {}).once('close', () => sockets.delete(socket));
    socket.on('data', (chunk) => {
      if (chunk.includes('\n') && !socket.write(`${Date.now()}\n`)) socket.destroy();
    });
  });
  server.maxConnections = connectionsMax;
  const close = async (): Promise<void> => {
    for (const socket of sockets) socket.destroy();
    await once(server.close(), 'close');
  };
  return once(server.listen({ host, port }), 'listening').then(() => close, codeOf);
}

/** Returns the system's error code if the port does not respond. */
export async function probeLink(host: string, port: number): Promise<(Transfer & { clockAheadMs: number }) | string> {
  let fastest = { ms: Infinity, clockAheadMs: 0 };
  const send = async (socket: Socket, bytes: number, timeoutMs: number): Promise<boolean> => {
    const startMs = nowMs();
    socket.write('\n'.padStart(bytes));
    const response = await once(socket, 'data', { signal: AbortSignal.timeout(timeoutMs) }).then(String, () => '');
    if (!/^\d+\n$/.test(response)) return false;
    const ms = nowMs() - startMs;
    if (ms < fastest.ms) fastest = { ms, clockAheadMs: Math.round(Number(response) - Date.now() + ms / 2) };
    return true;
  };
  const withSocket: Connect = async (use) => {
    const socket = connect({ host, port, noDelay: true }).on('error', () => {});
    try {
      await once(socket, 'connect', { signal: AbortSignal.timeout(connectMsMax) });
      return await use((bytes, timeoutMs) => send(socket, bytes, timeoutMs));
    } finally {
      socket.destroy();
    }
  };
  return measureTransfer(withSocket, smallRequests).then(
    (transfer) => (transfer === null ? 'ETIMEDOUT' : { ...transfer, clockAheadMs: fastest.clockAheadMs }),
    codeOf,
  );
}

function codeOf(thrown: unknown): string {
  const code = systemCodeOf(thrown) ?? messageOf(thrown);
  return code === 'ABORT_ERR' ? 'ETIMEDOUT' : code;
}
