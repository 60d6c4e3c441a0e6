// `npm run bench:drawing -- WORKLOAD [PAIRS]`: what the screen of a run costs. Runs in a pseudo-terminal alternate between TERM=xterm,
// which draws, and TERM=dumb, which does not. Only the main thread draws, so its CPU time shows the cost without the noise of the load.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { shellLine } from '../../build/base/shell-line.js';
import { median, pairedRatio } from '../../build/bench/measure/statistics.js';

const [workload = 's', pairs = 8] = process.argv.slice(2);
const bench = [process.execPath, fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url))];
/** The window of the CPU time lies inside the load. */
const [settleMs, windowMs, duration] = [4_000, 10_000, '15s'];

async function run(TERM) {
  const folder = mkdtempSync(join(tmpdir(), 'bench-drawing-'));
  const [out, pidFile] = [join(folder, 'out'), join(folder, 'pid')];
  const words = [...bench, 'run', workload, '--duration', duration, '--rounds', '1', '--out', out];
  const line = `echo $$ > ${shellLine([pidFile])}; exec ${shellLine(words)}`;
  const terminal = spawn('script', ['-qec', line, '/dev/null'], { env: { ...process.env, TERM }, stdio: 'ignore' });
  const ended = once(terminal, 'close');
  await sleep(settleMs);
  const pid = Number(readFileSync(pidFile, 'utf8'));
  const cpuMs = () => Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6;
  const beforeMs = cpuMs();
  await sleep(windowMs);
  const cores = (cpuMs() - beforeMs) / windowMs;
  await ended;
  const report = `${shellLine([...bench, 'report', join(out, readdirSync(out)[0]), '--json'])} || true`;
  const [{ latencyMs, generator }] = JSON.parse(execFileSync('sh', ['-c', report], { encoding: 'utf8' })).targets;
  rmSync(folder, { recursive: true });
  return { cores, p50: latencyMs.p50, p99: latencyMs.p99, 'schedule slip p99': generator.scheduleSlipMsP99 };
}

const results = [];
for (let pair = 0; pair < Number(pairs); pair++) {
  const sides = {};
  for (const TERM of pair % 2 === 0 ? ['dumb', 'xterm'] : ['xterm', 'dumb']) sides[TERM] = await run(TERM);
  results.push(sides);
}
const added = results.map(({ dumb, xterm }) => xterm.cores - dumb.cores);
console.log(`added cores: median ${median(added).toFixed(4)}, at most ${Math.max(...added).toFixed(4)}`);
for (const figure of ['p50', 'p99', 'schedule slip p99'])
  console.log(figure, pairedRatio(results.map(({ dumb, xterm }) => [xterm[figure], dumb[figure]])));
