// `npm run verify`: everything that must hold before a change lands. Shows the output of each part as it comes, and ends
// with the sum over all of them: `N passed, N failed`.
//
// Silence is no success. It fails when no suite runs a test file, when a suite passes nothing, and when a test is skipped
// for another reason than `mayBeSkipped`.
import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';

/** Scripts of package.json that pass or fail as a whole. They compute at the lowest priority while others wait. */
const checks = ['format:check', 'lint', 'arch']; // lint also checks the types
/** Projects of vitest.config.ts. What times a machine, takes all of it, or says who does, has it for itself. */
const alone = ['accuracy', 'machine', 'causes', 'kubernetes'];
/** They wait for timers, elections, signals and slow disks. */
const waiting = ['unit', 'e2e', 'peers'];
/** Side by side at the end: at a low priority their tests would run out of time. */
const computing = ['fuzz', 'mutations'];
/**
 * They time real processes and disks, which a busy machine disturbs. A test of theirs that fails runs once more, at once and then
 * with its file alone, and is named at the end with its first error. Tests that look for lost data refuse this by `retry: 0`.
 */
const disturbed = new Set(['e2e', 'accuracy', 'machine', 'peers', 'causes']);
/** Half of the time they wait, so three share two cores. */
const workers = new Map([...['causes', 'e2e', 'peers'].map((suite) => [suite, 3]), ['fuzz', 1]]);
/** What a container may forbid, and what only an idle machine can tell. Each is named at the end all the same. */
const mayBeSkipped = /(unshare|mount|blkio|strace) is refused here|too busy to tell/;

/** Resolves when nothing computes behind the tests that wait. */
let checked = Promise.resolve();
const reports = mkdtempSync(join(tmpdir(), 'quorumbench-reports-'));
const sum = { passed: 0, failed: 0 };
/** For the end, which is all that is kept of many a log. */
const closing = [];
/** Seconds of each part, and of each test file. */
const times = [];
const fileTimes = [];
const filesSeen = new Set();

/** For each part of the run. A test has a limit too, but one that never yields does not see it. */
const minutesMax = 50;
const limit = { timeout: minutesMax * 60e3, killSignal: 'SIGKILL' };
const env = {
  ...process.env,
  KUBERNETES_TESTS: 'subset', // test/kubernetes/lab.ts
};
/** Files that only `npm run test:kubernetes` runs. */
const fullRunOnly = /^test\/kubernetes\/.*\.full\.test\.ts$/;
/** The time budget of the Kubernetes subset, including start-up. Exceeding it is reported, but fails nothing. */
const kubernetesSecondsMax = 360;

/** Resolves with the exit code; null when it was killed, as it is after `minutesMax`. */
function run(what, program, ...args) {
  console.log(`\n== ${program} ${args.join(' ')}`);
  return ended(what, spawn(program, args, { env, stdio: ['ignore', 'inherit', 'inherit'], ...limit }));
}

/** What it prints is shown at its end, because others run beside it. `nice` 19 is the lowest priority. */
async function runBeside(what, nice, program, ...args) {
  const options = { env, stdio: ['ignore', 'pipe', 'pipe'], ...limit };
  const child = spawn('nice', ['-n', `${nice}`, program, ...args], options);
  const printed = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => printed.push(chunk));
  const code = await ended(what, child);
  console.log(`\n== ${program} ${args.join(' ')}\n${Buffer.concat(printed).toString()}`);
  return code;
}

let countedCpu = 0;

function ended(what, child) {
  const startedMs = performance.now();
  child.on('exit', () => {
    const cpu = childrenCpuSeconds();
    times.push({ what, seconds: (performance.now() - startedMs) / 1e3, cpu: cpu - countedCpu });
    countedCpu = cpu;
  });
  return new Promise((resolve) => child.on('close', resolve));
}

/** Of all children that have ended, and theirs: `cutime` and `cstime` of proc(5), in hundredths. */
function childrenCpuSeconds() {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

function fail(what, why = '') {
  sum.failed++;
  tell(`FAILED ${what}`, why);
}

function tell(what, why) {
  closing.push(what);
  const told = why.split('\n').filter((line) => line !== '' && !line.includes('/node_modules/'));
  for (const line of told.slice(0, 6)) closing.push(`  ${line.slice(0, 400)}`);
}

async function check(script) {
  if ((await runBeside(script, 19, 'npm', 'run', '-s', script)) === 0) sum.passed++;
  else fail(script);
}

async function test(suite) {
  let { code, files } = await runSuite(suite, workers.get(suite) ?? 2);
  const disturbedFiles = disturbed.has(suite) ? files.filter(mayRunAlone) : [];
  if (disturbedFiles.length > 0) {
    await checked;
    for (const file of disturbedFiles)
      for (const { fullName, failureMessages } of file.assertionResults.filter(isFailed))
        tell(`ran again alone: ${suite} ${relative('.', file.name)}: ${fullName}`, failureMessages.join('\n'));
    const alone = await runSuite(suite, 1, ...disturbedFiles.map(({ name }) => relative('.', name)));
    files = files.map((file) => alone.files.find(({ name }) => name === file.name) ?? file);
    code = alone.code;
  }
  const [passedBefore, failedBefore] = [sum.passed, sum.failed];
  for (const file of files) note(suite, file);
  if (sum.passed === passedBefore) fail(`${suite}: no test passed`);
  if (code !== 0 && sum.failed === failedBefore) fail(`${suite}: vitest ended with ${code}`); // an error outside of all tests, or killed
  closing.push(`${suite}: ${sum.passed - passedBefore} passed, ${sum.failed - failedBefore} failed`);
}

async function runSuite(suite, workersMax, ...paths) {
  const report = join(reports, `${suite}.json`);
  rmSync(report, { force: true });
  const reporters = ['--reporter=default', '--reporter=json', `--outputFile.json=${report}`];
  const options = [`--retry=${disturbed.has(suite) ? 1 : 0}`, `--maxWorkers=${workersMax}`, ...reporters];
  const vitest = ['node', 'node_modules/vitest/vitest.mjs', 'run', '--project', suite, ...options, ...paths];
  const what = paths.length === 0 ? suite : `${suite} again`;
  const code = await (computing.includes(suite) ? runBeside(what, 0, ...vitest) : run(what, ...vitest));
  const files = resultsIn(report);
  for (const { name, startTime, endTime } of files)
    fileTimes.push({ what: relative('.', name), seconds: (endTime - startTime) / 1e3 });
  return { code, files };
}

const isFailed = ({ status }) => status === 'failed';

/** A test with `retry: 0` has failed once, the others twice. */
function mayRunAlone({ assertionResults: tests }) {
  const failed = tests.filter(isFailed);
  return failed.length > 0 && failed.every(({ failureMessages }) => failureMessages.length > 1);
}

/** vitest's JSON reporter writes one entry for each file; nothing when it broke. */
function resultsIn(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8')).testResults;
  } catch {
    return [];
  }
}

function note(suite, { name, status, message, assertionResults: tests }) {
  const file = relative('.', name);
  if (tests.length > 0) filesSeen.add(file);
  for (const { status, fullName, failureMessages, meta } of tests) {
    const what = `${suite} ${file}: ${fullName}`;
    if (status === 'passed') {
      sum.passed++;
      if (failureMessages.length > 0) tell(`passed when it ran again: ${what}`, failureMessages.join('\n'));
    } else if (status === 'failed') fail(what, failureMessages.join('\n'));
    else if (mayBeSkipped.test(`${fullName} ${meta.whySkipped}`))
      closing.push(`skipped ${what} ${meta.whySkipped ?? ''}`);
    else fail(`${what} was skipped`);
  }
  if (status === 'failed' && !tests.some((each) => each.status === 'failed')) fail(`${suite} ${file}`, message); // could not be loaded
}

/** Whole clusters in simulated time, on both cores. */
async function simulate(seeds) {
  const half = Math.ceil(seeds / 2);
  const from = (first) => {
    const words = ['simulate', '--', '--seeds', `${half}`, '--first-seed', `${first}`];
    return runBeside(`simulate ${half} seeds`, 19, 'npm', 'run', '-s', ...words);
  };
  const codes = await Promise.all([from(1), from(1 + half)]);
  if (codes.every((code) => code === 0)) sum.passed++;
  else fail('simulate');
}

async function checkBehind() {
  for (const script of checks) await check(script);
  await simulate(process.env.CASES === 'full' ? 500 : 100); // test/tools/cases.ts
}

/** The longest first. */
function table(title, rows) {
  const sorted = rows.sort((a, b) => b.seconds - a.seconds);
  const lines = sorted.map(({ what, seconds, cpu }) => {
    const ofCpu = cpu === undefined ? '' : `  ${`${Math.round(cpu)}`.padStart(5)} s of CPU`;
    return `  ${`${Math.round(seconds)}`.padStart(5)} s${ofCpu}  ${what}`;
  });
  return [title, ...lines].join('\n');
}

await check('build:modules');
for (const suite of alone) await test(suite);
checked = checkBehind();
for (const suite of waiting) await test(suite);
await Promise.all([checked, ...computing.map(test)]);
for (const file of readdirSync('test', { recursive: true }).map((path) => join('test', path)))
  if (fullRunOnly.test(file)) closing.push(`not run here, only by npm run test:kubernetes: ${file}`);
  else if (file.endsWith('.test.ts') && !filesSeen.has(file)) fail(`${file}: no suite runs it`);
if (times.some(({ what, seconds }) => what === 'kubernetes' && seconds > kubernetesSecondsMax))
  closing.push(`kubernetes took more than ${kubernetesSecondsMax} s: move a test to the full run`);
rmSync(reports, { recursive: true });
const minutes = Math.round(performance.now() / 60e3);
console.log(`\n${table(`What took how long, of ${minutes} minutes:`, times)}`);
console.log(table('The slowest files:', fileTimes).split('\n').slice(0, 11).join('\n'));
console.log(`\n${closing.join('\n')}\n\n${sum.passed} passed, ${sum.failed} failed`);
process.exitCode = sum.failed === 0 ? 0 : 1;
