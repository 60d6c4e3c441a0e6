/** Starts the user's own kubectl and ssh, and makes sure that they do not outlive this process. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';

const running = new Set<ChildProcessWithoutNullStreams>();

/** Emits `error` with the code ENOENT if the program is not in PATH. */
export function startProgram([program, ...args]: readonly string[]): ChildProcessWithoutNullStreams {
  const child = spawn(program!, args, { windowsHide: true });
  if (running.size === 0) process.once('exit', stopPrograms);
  running.add(child);
  child.stdin.on('error', () => {}); // the exit code says more than EPIPE
  child.once('close', () => {
    running.delete(child);
    if (running.size === 0) process.off('exit', stopPrograms);
  });
  return child;
}

export function stopPrograms(): void {
  for (const child of running) child.kill();
}
