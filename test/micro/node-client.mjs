// A minimal client, for benchmarks that time single requests.
import { nowMs } from '../../build/base/clock.js';
import { Http2ClientConnection } from '../../build/wire/client-connection.js';
import { dial } from '../../build/wire/socket.js';

const limits = { messageBytesMax: 2 ** 31, connectionBytesMax: 2 ** 31, streamWindowBytes: 2 ** 23 };

export async function connect(port) {
  const { connection } = await dial({
    target: { host: '127.0.0.1', port },
    tls: null,
    timeoutMs: 5_000,
    signal: new AbortController().signal,
    makeConnection: (atMs, onOutput) =>
      new Http2ClientConnection({ nowMs: atMs, onOutput, authority: 'localhost', secure: false, limits }),
    onGoingAway: () => {},
    onClosed: () => {},
  });
  return connection;
}

/** Resolves with what `read` makes of the response; by default, its size. */
export function call(connection, method, request, read = ({ length }) => length) {
  return new Promise((done, fail) => {
    const onReply = (_token, code, message, bytes) => (code === 0 ? done(read(bytes)) : fail(new Error(message)));
    connection.unary(method.path, request, { timeoutMs: 0, metadata: [] }, 0, { onReply }, nowMs());
  });
}
