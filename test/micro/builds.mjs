// `npm run bench:builds -- OTHER PAIRS WORDS...`: runs `bench run WORDS...` with this build and with the built checkout OTHER, in
// alternating order, and prints this build's figures relative to the other's. NODE_OTHER is another Node binary for OTHER.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median, pairedRatio } from '../../build/bench/measure/statistics.js';

function fail(message) {
  console.error(message);
  process.exit(2);
}

function build(checkout, node) {
  const main = join(checkout, 'dist/cli/main.js');
  if (!existsSync(main)) fail(`${main} does not exist: name a checkout, and run npm ci in it`);
  const { stdout, error } = spawnSync(node, ['--version'], { encoding: 'utf8' });
  if (error) fail(`NODE_OTHER: cannot run ${node} (${error.code})`);
  return { node, main, name: `${checkout} (Node ${stdout.trim()})` };
}

const [other, pairs, ...words] = process.argv.slice(2);
if (!(pairs >= 2 && pairs <= 100) || words.length === 0) {
  fail('usage: [NODE_OTHER=BINARY] npm run bench:builds -- CHECKOUT PAIRS WORKLOAD [FLAG...], with 2 to 100 pairs');
}
const sides = [
  build(join(import.meta.dirname, '../..'), process.execPath),
  build(other, process.env.NODE_OTHER ?? process.execPath),
];
console.log(`${sides[0].name}, relative to ${sides[1].name}`);

const measures = {
  'requests/s': (target) => target.achievedPerSec,
  'p99, ms': (target) => target.latencyMs.p99,
  'p99 of the schedule slip, ms': (target) => target.generator.scheduleSlipMsP99,
  "generator's CPU per request, µs": (target) => target.generator.cpuUsPerOp,
  "server's CPU per request, µs": (target) => target.server.cpuUsPerOp,
  "server's memory, MiB": (target) => target.server.rssBytes / 2 ** 20,
};

function measure({ node, main, name }) {
  const out = mkdtempSync(join(tmpdir(), 'bench-builds-'));
  const { stdout, stderr } = spawnSync(node, [main, 'run', ...words, '--json', '--out', out], { encoding: 'utf8' });
  rmSync(out, { recursive: true, force: true });
  const target = stdout && JSON.parse(stdout).targets?.[0];
  if (!target) fail(`${name} measured nothing: ${stderr.trim()}`);
  return target;
}

const results = Array.from({ length: Number(pairs) }, (_, i) =>
  i % 2 === 0 ? sides.map(measure) : sides.toReversed().map(measure).reverse(),
);
for (const [name, read] of Object.entries(measures)) {
  const values = results.map((pair) => pair.map(read));
  const ratio = pairedRatio(values);
  if (ratio === null) continue;
  const [value, low, high] = [ratio.value, ratio.low, ratio.high].map((each) => each.toFixed(2));
  const [own, theirs] = [0, 1].map((side) => Number(median(values.map((pair) => pair[side])).toPrecision(3)));
  console.log(`${name.padEnd(32)} ${value} (${low} to ${high})  medians: ${own} and ${theirs}`);
}
