/** Progress on a real terminal, which tmux or script(1) provides. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { shellLine } from '../../../src/base/shell-line.ts';
import type { RunFrame } from '../../../src/report/live/run-frame.ts';
import { bench, linesOf, main, onlyRun, resultsFolder, root, start } from '../../tools/bench.ts';
import { Terminal } from '../../tools/terminal.ts';

let out: Awaited<ReturnType<typeof resultsFolder>>;
beforeEach(async () => {
  out = await resultsFolder();
});
afterEach(() => out.remove());

/** All that a run writes to a terminal that does not know its size. */
async function screenOf(env: NodeJS.ProcessEnv): Promise<string> {
  const run = [process.execPath, main, 'run', join(root, 'workloads/s.yaml'), '--duration', '1s', '--out', out.path];
  return (await start(['-qec', shellLine(run), '/dev/null'], { program: ['script'], env }).ended).stdout;
}

const nameless = Object.fromEntries(Object.entries(process.env).filter(([name]) => name !== 'TERM'));

it('the live view shows the load, members and events of a drill, and leaves only messages and the summary', async () => {
  const terminal = new Terminal();
  onTestFinished(() => terminal.close());
  const events = `--set 'events=[{at: 3s, do: kill, member: leader, for: 4s}]'`;
  terminal.type(`bench run leader-loss --target etcd:3 --duration 12s ${events}; echo "code $?"`);
  const running = await terminal.shows(/^(\S+ +(leader|follower) +\d.*\n){3}/m);
  expect(running).toMatch(/^\[█*·+\] +\d+ % +\d+ s left\n\nrate +[\d.]+\/s of 300\/s offered .*\np99 +\d/m);
  await terminal.shows(/^\S+ +no response +– [^]*leader killed/m);
  terminal.resize(60, 20);
  terminal.press('Enter');
  await terminal.shows(/^code \d/m);
  const left = terminal.screen({ withScrollback: true });
  expect(left).toMatch(/^leader killed[^]*^[A-Z]+ {2}[^]*^report: /m);
  expect(left).not.toMatch(/offered|writes\/s|█/);
  expect(terminal.property('#{alternate_on} #{cursor_flag}')).toBe('0 1');
});

it('the live view restores the terminal after Ctrl-Z and after Ctrl-C', async () => {
  const terminal = new Terminal();
  onTestFinished(() => terminal.close());
  terminal.type('bench run s');
  await terminal.shows(/offered/);
  terminal.press('C-z');
  await terminal.shows(/Stopped +bench run/);
  expect(terminal.property('#{alternate_on} #{cursor_flag}')).toBe('0 1');
  terminal.type('fg');
  await terminal.shows(/offered/);
  terminal.press('C-c');
  await terminal.shows(/^INTERRUPTED/m);
  expect(terminal.property('#{alternate_on} #{cursor_flag}')).toBe('0 1');
});

it('--json-lines prints progress as one JSON line per second, followed by the summary', async () => {
  const { stdout, stderr } = await bench('run', 's', '--duration=4s', '--json-lines', '--out', out.path);
  const lines = linesOf(stdout).map((line) => JSON.parse(line) as Partial<RunFrame>);
  expect(lines.pop()).toHaveProperty('verdict');
  const [earlier, later] = lines.slice(-3);
  expect(later!.leftMs).toBeLessThan(earlier!.leftMs!);
  expect(later!.load).toMatchObject({ offeredPerSec: 150, achievedPerSec: expect.closeTo(150, -2) as number });
  expect(later!.members).toMatchObject([{ role: 'leader', writesPerSec: expect.closeTo(150, -2) as number }]);
  expect(stderr).toBe('');
});

it.each([
  { what: 'dumb', env: { ...nameless, TERM: 'dumb' } },
  { what: 'unset', env: nameless },
])('progress is printed as plain lines, without control sequences, if TERM is $what', async ({ env }) => {
  const screen = await screenOf(env);
  expect(screen).toMatch(/^embedded {2} +\d+ % {2}/m);
  expect(screen.replaceAll('\r\n', '\n')).not.toMatch(/[^\P{Cc}\n]/u);
});

it('closing the terminal interrupts the run, which exits with 130', async () => {
  const run = [process.execPath, main, 'run', join(root, 'workloads/s.yaml'), '--duration', '60s', '--out', out.path];
  const status = `${out.path}.status`; // of the run, from a shell that outlives the terminal
  // Like an interactive shell, it passes SIGHUP on. The signal ends the first `wait`.
  const shell = `trap 'kill -HUP $!' HUP; ${shellLine(run)} </dev/tty & wait; wait $!; echo $? > ${status}`;
  const terminal = start(['-qec', shell, '/dev/null'], { program: ['script'], env: { ...nameless, TERM: 'xterm' } });
  await new Promise<void>((resolve) => {
    terminal.child.stdout!.on('data', (chunk: Buffer) => chunk.includes(' % ') && resolve());
  });
  terminal.child.kill('SIGKILL');
  try {
    await expect.poll(() => readFile(status, 'utf8').catch(() => ''), { timeout: 30_000 }).toBe('130\n');
    expect(await readFile(join(await onlyRun(out.path), 'verdict.json'), 'utf8')).toContain('"INTERRUPTED"');
  } finally {
    await rm(status, { force: true });
  }
});

const stdinCommands = [
  { args: ['check', '--log', '-'], what: 'the log' },
  { args: ['run', '-'], what: 'the workload' },
];
for (const { args, what } of stdinCommands)
  it(`bench ${args.join(' ')} says that it reads ${what} from the terminal, instead of seeming to hang`, async () => {
    const terminal = start(['-qec', shellLine([process.execPath, main, ...args]), '/dev/null'], {
      program: ['script'],
      env: { ...nameless, TERM: 'xterm' },
    });
    const told = new Promise<string>((resolve) =>
      terminal.child.stdout!.once('data', (chunk: Buffer) => resolve(String(chunk))),
    );
    expect(await told).toContain(`reading ${what} from this terminal: paste it, then press Enter and Ctrl-D`);
    terminal.child.kill();
    await terminal.ended;
  });
