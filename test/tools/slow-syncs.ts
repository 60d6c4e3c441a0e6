/** Makes the disk of a running process slow, by delaying its syncs with strace. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** Resolves once the delay applies, with a function that removes it. */
export async function slowSyncs(pid: number, delayMs: number): Promise<() => Promise<void>> {
  const injection = ['-e', 'trace=fdatasync', '-e', `inject=fdatasync:delay_enter=${delayMs * 1e3}`];
  const strace = spawn('strace', ['-f', '-p', String(pid), ...injection], { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(strace, 'close');
  await once(strace.stderr, 'data'); // "attached"
  strace.stderr.resume();
  return async () => {
    strace.kill();
    await ended;
  };
}
