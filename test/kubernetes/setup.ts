/** Starts the lab before the suite and tears it down afterwards. If KUBERNETES_LAB is set, uses that running lab instead. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { dumpLogs, labScript, on } from './lab.ts';

export default async function setup(): Promise<(() => Promise<void>) | undefined> {
  if (process.env['KUBERNETES_LAB'] !== undefined) {
    const { code, stderr } = await on('cp1', 'true');
    if (code !== 0) throw plainError(`${stderr.trim()}: run test/kubernetes/lab.sh up, or unset KUBERNETES_LAB`);
    return undefined;
  }

  const install = spawnSync(`${import.meta.dirname}/install.sh`, { encoding: 'utf8' });
  if (install.status !== 0) throw plainError(install.stderr.trim());

  process.env['KUBERNETES_LAB'] = `test-${process.pid}`; // the workers inherit it
  // Detached, so that Ctrl-C does not reach the supervisor. It tears the lab down when this process closes its stdin or exits.
  const supervisor = spawn(labScript, ['supervise'], { detached: true });
  const exited = once(supervisor, 'exit');
  let messages = '';
  supervisor.stderr.setEncoding('utf8').on('data', (text: string) => (messages += text));

  async function teardown(): Promise<void> {
    supervisor.stdin.end();
    await exited;
    if (supervisor.exitCode !== 0) throw plainError(`the lab was not torn down:\n${messages}`);
  }

  const [status] = (await Promise.race([once(supervisor.stdout, 'data'), exited])) as unknown[];
  if (String(status).trim() === 'ready') {
    process.stdout.write(messages);
    return teardown;
  }
  const logs = await dumpLogs();
  await teardown();
  throw plainError(`${messages}${logs}`.trim());
}

/** An error without a stack trace, so that vitest shows only the message. */
function plainError(message: string): Error {
  return Object.assign(new Error(message), { stack: message });
}
