// A fresh `bench node`, and a minimal client for it, for benchmarks that time single requests.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { nowMs } from '../../build/base/clock.js';
import { Http2ClientConnection } from '../../build/wire/client-connection.js';
import { dial } from '../../build/wire/socket.js';

const limits = { messageBytesMax: 2 ** 31, connectionBytesMax: 2 ** 31, streamWindowBytes: 2 ** 23 };
const ownMain = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

export async function startNode(dataDir, { main = ownMain, nodeFlags = [], flags = [] } = {}) {
  const port = 20_000 + Math.floor(Math.random() * 10_000);
  const url = `http://127.0.0.1:${port}`;
  const own = ['--data-dir', dataDir, '--listen-client-urls', url, '--advertise-client-urls', url];
  const child = spawn(process.execPath, [...nodeFlags, main, 'node', ...own, ...flags], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (text) => (log += text));
  while (!log.includes('ready to serve')) {
    if (child.exitCode !== null) throw new Error(`bench node has exited: ${log}`);
    await Promise.race([once(child.stderr, 'data'), closed]);
  }
  return { port, pid: child.pid, log: () => log, stop: () => (child.kill('SIGTERM'), closed) };
}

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

/** Resolves with the size of the response. */
export function call(connection, method, request) {
  return new Promise((done, fail) => {
    const onReply = (_token, code, message, { length }) => (code === 0 ? done(length) : fail(new Error(message)));
    connection.unary(method.path, request, { timeoutMs: 0, metadata: [] }, 0, { onReply }, nowMs());
  });
}
