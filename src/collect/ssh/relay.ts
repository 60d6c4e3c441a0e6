/**
 * Connects with bash or busybox nc in the remote shell, where sshd does not forward or ssh has no control socket (Windows).
 * Neither program can half-close a connection, so the server does not notice `end()`, only `destroy()`.
 */
import type { Socket } from 'node:net';
import { quote, type RemoteShell } from './remote-shell.ts';
import { codeIn, systemError } from './system-errors.ts';
import { tunnelSocket } from './tunnel-socket.ts';

/**
 * Runs with the connection as stdin and stdout. Its first output is a null byte, which no error message contains.
 * The cat of busybox would lock the pipe while it waits in sendfile.
 */
const copy = String.raw`exec 2>/dev/null; printf '\0' >&5; dd bs=65536 <&4 & dd bs=65536 >&5; kill $!`;
/** The remote shell cannot be paused, so a reader that falls this far behind loses the connection. */
const unreadBytesMax = 64 * 2 ** 20;

/** Rejects with the code of `connect`, or with EPROHIBITED if the host has no program for this. */
export function relay(shell: RemoteShell, host: string, port: number, signal: AbortSignal): Promise<Socket> {
  const script = `set -- ${quote(copy)} ${quote(host)} ${port}; exec 5>&1
    if command -v bash >/dev/null; then exec bash -c 'exec <>"/dev/tcp/$1/$2" >&0 && eval "$0"' "$@"; fi
    command -v busybox >/dev/null && set -- "$@" busybox
    exec $4 nc "$2" "$3" -e sh -c "$1"`;
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    let socket: Socket | null = null;
    let errors = '';
    const job = shell.interact(script, {
      onData: (chunk) => {
        if (socket === null && chunk.includes(0)) {
          signal.removeEventListener('abort', abort);
          resolve((socket = connected()));
          chunk = chunk.subarray(chunk.indexOf(0) + 1);
        }
        if (socket === null) errors = (errors + String(chunk)).slice(0, 4_096);
        else if (socket.readableLength > unreadBytesMax) socket.destroy(systemError('ENOBUFS', 'too much unread data'));
        else socket.push(chunk);
      },
      onEnd: (failure) => {
        signal.removeEventListener('abort', abort);
        socket?.push(null);
        const code = errors.includes('bad address') ? 'ENOTFOUND' : errors.split('\n').map(codeIn).find(Boolean);
        reject(failure ?? systemError(code ?? 'EPROHIBITED', `cannot connect to ${host}:${port}`));
      },
    });
    const connected = (): Socket =>
      tunnelSocket({
        send: (bytes, done) => void job.write(bytes).then(() => done(), done),
        read: () => {},
        destroy: (error, done) => {
          job.stop();
          done(error);
        },
      });
    const abort = (): void => job.stop();
    signal.addEventListener('abort', abort, { once: true });
  });
}
