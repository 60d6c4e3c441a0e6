// Runs commands on the nodes of the lab (../lab.sh), for the calibration.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';

const labScript = fileURLToPath(new URL('../lab.sh', import.meta.url));
const patienceMs = 600_000;

export const nodes = ['cp1', 'cp2', 'cp3'];

/** Uses the lab that KUBERNETES_LAB names, or starts one that is torn down when this process exits. */
export async function useLab() {
  if (process.env.KUBERNETES_LAB !== undefined) return;
  process.env.KUBERNETES_LAB = `calibration-${process.pid}`;
  const supervisor = spawn(labScript, ['supervise'], { detached: true, stdio: ['pipe', 'pipe', 'inherit'] });
  const [status] = await Promise.race([once(supervisor.stdout, 'data'), once(supervisor, 'exit')]);
  if (String(status).trim() !== 'ready') throw new Error('the lab did not start');
}

/** Runs a bash script as root on a node. Resolves with its stdout, and rejects unless it exits with 0. */
export async function on(node, script) {
  const options = { maxBuffer: 2 ** 26, timeout: patienceMs };
  return (await promisify(execFile)(labScript, ['on', node, 'bash', '-ec', script], options)).stdout;
}

export const onAll = (script) => Promise.all(nodes.map((node) => on(node, script)));

/** Starts a program of this directory on the laptop, which sees the checkout and Node.js where lab.sh has mounted them. */
export function startOnLaptop(file) {
  const mounts = `/var/cache/quorumbench/labs/${process.env.KUBERNETES_LAB}/laptop/bench`;
  const command = [`${mounts}/node`, `${mounts}/checkout/test/kubernetes/calibration/${file}`];
  return spawn(labScript, ['on', 'laptop', ...command], { stdio: ['pipe', 'pipe', 'inherit'] });
}

/** Keeps every core of this host busy while `measure` runs. */
export async function onBusyHost(measure) {
  const spinners = Array.from({ length: availableParallelism() }, () => new Worker('for (;;);', { eval: true }));
  try {
    return await measure();
  } finally {
    await Promise.all(spinners.map((spinner) => spinner.terminate()));
  }
}

/** Waits until `holds` resolves with a truthy value. A rejection means "not yet". */
export async function until(what, holds) {
  const deadlineMs = performance.now() + patienceMs;
  while (!(await holds().catch(() => false))) {
    if (performance.now() > deadlineMs) throw new Error(`timed out waiting until ${what}`);
    await sleep(1_000);
  }
}
