/**
 * Tests `bench top --ssh` and `bench check --ssh --every`, both when members fail and when only the ssh connections
 * fail.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { shellLine } from '../../src/base/shell-line.ts';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import type { Entry, TopFrame } from '../../src/report/live/top-frame.ts';
import { main, start } from '../tools/bench.ts';
import { etcd37 } from '../tools/releases.ts';
import { Terminal } from '../tools/terminal.ts';
import { change, inLab, members, on, startBench, useLab } from './lab.ts';
import { endpoints, startCluster } from './live-cluster.ts';

useLab();
beforeEach(() => startCluster());

const ssh = `--ssh ${members.join()}`;
const timeout = 45_000;
const onLaptop = () => [join(import.meta.dirname, 'lab.sh'), 'on', inLab(''), 'laptop'];
const sshProcesses = () => on('laptop', 'pgrep -ax ssh || true');

/** Writes about ten keys per second from h4. */
function startWriter() {
  const put = `${etcd37.etcdctl} --endpoints ${endpoints} put /app/counter 1`;
  change(
    'h4',
    `while :; do ${put} || true; sleep 0.1; done &>/dev/null & echo $! >/run/writer`,
    'kill $(</run/writer)',
  );
}

/** Drops the packets to the hosts' sshd. Returns a function that ends the fault. */
function silenceSsh(hosts: readonly string[], action = 'drop') {
  const table = `table inet test { chain input { type filter hook input priority 0; tcp dport 22 ${action}; }; }`;
  const restore = () => hosts.forEach((host) => on(host, 'nft flush ruleset'));
  for (const host of hosts) on(host, `nft '${table}'`);
  onTestFinished(restore);
  return restore;
}

const killSession = (host: string) => on(host, 'kill -KILL $(pgrep -x -u ops sshd)');
const hasSession = (host: string) => on(host, 'ss -Htn state established sport 22') !== '';

/** Starts a command that prints JSON lines. `next` resolves with the first matching line that is printed after the call. */
function follow<Line>(command: string) {
  const program = [...onLaptop(), 'setsid', 'sh', '-c', 'echo $$ >bench; exec "$@"', 'sh', process.execPath, main];
  const { child, ended } = start(`${command} --json --every 1s`.split(' '), { program });
  let [printed, isRunning] = ['', true];
  child.stdout!.on('data', (chunk) => (printed += chunk));
  void ended.then(() => (isRunning = false));
  const lines = () => (printed.match(/.*\n/g) ?? []).map((line) => JSON.parse(line) as Line);
  const stop = async () => {
    if (isRunning) on('laptop', 'kill -INT -- -$(<bench)');
    return ended;
  };
  onTestFinished(async () => void (await stop()));
  const next = async (matches: (line: Line) => boolean) => {
    const from = lines().length;
    for (const endMs = Date.now() + timeout; Date.now() < endMs && isRunning; await sleep(100)) {
      const found = lines().slice(from).find(matches);
      if (found !== undefined) return found;
    }
    const { stdout, stderr } = await stop();
    return expect.fail(`no line matches ${String(matches)}:\n${stdout.slice(-4_000)}${stderr}`);
  };
  return { lines, next, stop };
}

const startTop = () => follow<TopFrame>(`top ${ssh}`);
const rowOf = (frame: TopFrame, member: string) => frame.members.find(({ name }) => name === member);
const isComplete = ({ impact, members: rows }: TopFrame) =>
  impact?.failuresTolerated === 1 && rows.every(({ cpuCores }) => cpuCores !== null);

function expectNoBlame(frames: readonly TopFrame[]) {
  for (const frame of frames) {
    const context = JSON.stringify(frame);
    expect(frame.verdict, context).not.toBe('FAIL');
    expect(frame.impact?.failuresTolerated ?? 1, context).toBe(1);
    for (const { role } of frame.members) expect(['leader', 'follower', null], context).toContain(role);
  }
}

async function openScreen() {
  const terminal = new Terminal({ HISTFILE: '' }, { columns: 120, rows: 30 });
  onTestFinished(() => terminal.close());
  terminal.type(shellLine([...onLaptop(), 'env', 'PS1=laptop$ ', 'bash', '--norc']));
  await terminal.shows(/^laptop\$$/m);
  terminal.type(`bench top ${ssh} --every 1s`);
  await terminal.shows(healthyScreen);
  return terminal;
}

const healthyScreen = /1 more[^]*^h1 +leader +\d[^]*^h2 +follower +\d[^]*^h3 +follower +\d/m;

async function quit(terminal: Terminal) {
  terminal.press('q');
  await terminal.shows(/^laptop\$$/m, 5_000);
  expect(sshProcesses()).toBe('');
}

it('bench top shows the rates, CPU and memory of all members, and a killed leader', async () => {
  startWriter();
  const top = startTop();
  const healthy = await top.next((frame) => isComplete(frame) && frame.members.some((row) => row.writesPerSec! > 0));
  const figures = ['writesPerSec', 'readsPerSec', 'errorsPerSec', 'fsyncP99Ms', 'cpuCores', 'memoryBytes'];
  for (const name of members)
    expect(rowOf(healthy, name)).toMatchObject({
      role: name === 'h1' ? 'leader' : 'follower',
      ...Object.fromEntries(figures.map((figure) => [figure, expect.any(Number)])),
    });

  on('h1', 'kill -STOP $(</run/restarter); kill -KILL $(pgrep -x etcd)');
  const degraded = await top.next(({ impact }) => impact?.failuresTolerated === 0);
  expect(rowOf(degraded, 'h1')).toMatchObject({ role: 'down', isStale: true, writesPerSec: null });
  expect(degraded.members.filter(({ role }) => role === 'leader')).toHaveLength(1);
  expect(degraded.findings[0]!.members).toEqual(['h1']);

  on('h1', 'kill -CONT $(</run/restarter)');
  await top.next(isComplete);
  const events = top.lines().flatMap((frame) => frame.events.map(({ id }) => id));
  expect(events).toEqual(expect.arrayContaining(['silent', 'leader', 'restart']));
});

it.each([
  ['is killed', 'h1'],
  ['goes silent', 'h1'],
  ['goes silent', 'h3'],
])('bench top blames no member if ssh %s on %s, and reconnects', async (fault, host) => {
  const top = startTop();
  await top.next(isComplete);
  const from = top.lines().length;
  const restore = silenceSsh([host], fault === 'is killed' ? 'ct state new reject' : 'drop');
  if (fault === 'is killed') killSession(host);
  await top.next((frame) => !isComplete(frame));
  // The member is now reached from another host.
  await top.next(isComplete);
  if (fault !== 'is killed') killSession(host);
  restore();
  await expect.poll(() => on(host, 'pgrep -x sh || true'), { timeout }).not.toBe('');
  await sleep(3_000);
  await top.next(isComplete);

  const frames = top.lines().slice(from);
  expectNoBlame(frames);
  const others = frames.flatMap((frame) => frame.members.filter(({ name }) => name !== host));
  expect(others.filter(({ isStale }) => isStale)).toEqual([]);
});

it('bench top is inconclusive while all hosts are silent, and recovers', async () => {
  const top = startTop();
  await top.next(isComplete);
  const restore = silenceSsh(members);
  await top.next(({ verdict }) => verdict === 'INCONCLUSIVE');
  restore();
  await top.next(isComplete);
  expectNoBlame(top.lines());
});

it('bench top reports a host that has lost its network as a member that is down, and keeps sampling the others', async () => {
  const top = startTop();
  await top.next(isComplete);
  const from = top.lines().length;
  change('laptop', 'ip link set h3 nomaster', 'ip link set h3 master switch');
  const { findings } = await top.next(({ impact }) => impact?.failuresTolerated === 0);
  expect(findings[0]!.members).toEqual(['h3']);
  const frames = top.lines().slice(from);
  expect(frames.flatMap((frame) => frame.members.filter(({ name, isStale }) => isStale && name !== 'h3'))).toEqual([]);
});

it('bench top starts without an unreachable host, and uses it once it is back', async () => {
  const restore = silenceSsh(['h1'], 'reject');
  const top = startTop();
  await top.next(isComplete);
  restore();
  await expect.poll(() => hasSession('h1'), { timeout }).toBe(true);
  silenceSsh(['h2', 'h3'], 'reject with tcp reset');
  await top.next((frame) => !isComplete(frame));
  await top.next(isComplete);
  expectNoBlame(top.lines());
});

it('bench top exits with one line if no host is usable at the start', async () => {
  const { code, stdout, stderr } = await startBench('top --ssh h4').ended;
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toMatch(/^bench: .*h4.*\n$/);
  expect(sshProcesses()).toBe('');
});

it('bench top does not retry a login that was rejected', async () => {
  const top = follow<TopFrame>('top --ssh h1,h2,nobody-here@h3');
  const connections = () => on('h3', 'nft list ruleset').match(/packets (\d+)/)![1];
  await top.next(isComplete);
  silenceSsh(['h3'], 'ct state new counter');
  await sleep(8_000);
  expect(connections()).toBe('0');
});

it('bench top shows the clients of remote members, saves a bundle, and leaves no ssh process', async () => {
  startWriter();
  // Only a client that stays connected is listed. This one is not on the first host.
  const watch = `${etcd37.etcdctl} --endpoints http://192.0.2.3:2379 watch /app/counter`;
  change('h4', `${watch} &>/dev/null & echo $! >/run/watcher`, 'kill $(</run/watcher)');
  const terminal = await openScreen();
  terminal.press('t');
  await terminal.shows(/^\/app\/[^]*^192\.0\.2\.4( at h3)? +– +[1-9]/m);
  terminal.press('b');
  const [path] = /bench-check-\S+\.tgz/.exec(await terminal.shows(/bench-check-\S+\.tgz/))!;
  await quit(terminal);
  const { stdout, stderr } = await startBench(`check ${path} --json`).ended;
  expect(stderr).toBe('');
  const passed = (JSON.parse(stdout) as CheckVerdict).findings.filter(({ status }) => status === 'pass');
  expect(passed.map(({ id }) => id)).toEqual(expect.arrayContaining(['members', 'leader']));
});

it('bench top quits at once during a login to a silent host', async () => {
  const terminal = await openScreen();
  silenceSsh(['h3'], 'ct state new drop');
  killSession('h3');
  await expect.poll(sshProcesses, { timeout }).toContain('BatchMode=yes');
  await quit(terminal);
});

it('bench top keeps its connections through Ctrl-Z and fg', async () => {
  const terminal = await openScreen();
  const before = sshProcesses();
  terminal.press('C-z');
  await terminal.shows(/Stopped/);
  expect(terminal.property('#{alternate_on}')).toBe('0');
  // This is longer than ssh waits for a silent host.
  await sleep(10_000);
  terminal.type('fg');
  await terminal.shows(healthyScreen);
  await sleep(3_000);
  expect(await terminal.shows(healthyScreen)).not.toMatch(/\bh\d (is|stopped)/);
  expect(sshProcesses()).toBe(before);
  await quit(terminal);
});

it('bench check --every reports only changes of etcd, not failures of ssh', async () => {
  type Change = Record<'began' | 'ended', readonly Pick<Entry, 'id' | 'members'>[]> & { readonly verdict: string };
  const namesH3 = (causes: Change['began']) => causes.some((cause) => cause.members.includes('h3'));
  const watch = follow<Change>(`check ${ssh}`);
  await watch.next(() => true);
  killSession('h2');
  on('h3', 'kill -STOP $(</run/restarter); kill -KILL $(pgrep -x etcd)');
  await watch.next(({ began }) => namesH3(began));
  on('h3', 'kill -CONT $(</run/restarter)');
  await watch.next(({ ended }) => namesH3(ended));
  expect((await watch.stop()).stderr).toBe('');
  expect(watch.lines().flatMap(({ began }) => began.flatMap((cause) => cause.members))).not.toContain('h2');
  await expect.poll(sshProcesses).toBe('');
});
