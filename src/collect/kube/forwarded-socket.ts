/**
 * A connection through a port-forward. kubectl accepts every connection, and closes it without a reason if the pod refuses it
 * or the tunnel breaks. This stream fails with the reason instead, so that neither looks like a server that hung up.
 */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

/** How long the pod gets to close its side after we have closed ours. */
const lingerMs = 2_000;

/** `whyClosed` resolves with null if the server itself has closed the connection. */
export function forwardedSocket(local: Socket, whyClosed: () => Promise<Error | null>): Socket {
  const stream = new Duplex({
    allowHalfOpen: false,
    read: () => void local.resume(),
    write: (chunk: Buffer, _encoding, done) => void local.write(chunk, () => done()),
    final: (done) => void local.end(() => done()),
    destroy: (error, done) => {
      // Closing with unread data sends a reset, at which kubectl exits and takes all other connections with it.
      local.end().resume().unref();
      setTimeout(() => local.destroy(), lingerMs).unref();
      done(error);
    },
  });
  local.on('data', (chunk: Buffer) => void (stream.destroyed || stream.push(chunk) || local.pause()));
  local.on('error', () => {}); // `close` follows
  local.once('close', () => {
    if (!stream.destroyed)
      void whyClosed().then((error) => (error === null ? stream.push(null) : stream.destroy(error)));
  });
  // TLS, HTTP and our HTTP/2 client need only a stream.
  return stream as Socket;
}
