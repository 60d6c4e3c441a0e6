/** Drives the ssh hosts of lab.sh. A fault lasts until the end of its test. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import type { RunResult } from '../../src/bench/result/result.ts';
import type { SuiteDocument } from '../../src/bench/result/suite.ts';
import type { SuiteVerdict } from '../../src/checks/suite/suite-answer.ts';
import type { VerdictDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { main, start } from '../tools/bench.ts';
import { Cgroup } from '../tools/cgroup.ts';
import { mirrorVariables } from '../tools/mirror.ts';
import { etcd37 } from '../tools/releases.ts';

export const members = ['h1', 'h2', 'h3'];
const script = join(import.meta.dirname, 'lab.sh');
let lab = '';

type Options = { systemd?: boolean; h3?: 'vm' | 'arm64'; diskGib?: number };

export function useLab({ systemd = false, h3, diskGib = 4 }: Options = {}) {
  let stop = async () => {};
  beforeAll(async () => {
    // All hosts see this directory. Anywhere else, a restore would take the files of the laptop for copies on the hosts.
    lab = mkdtempSync('/tmp/hosts-');
    const features = [...(systemd ? ['systemd'] : []), ...(h3 ? [h3] : [])];
    stop = await startUntilStopped(['up', lab, ...features], { LAB_DISK_GIB: String(diskGib) });
    if (systemd && !h3) for (const host of [...members, 'h4']) hideUserFiles(host);
  });
  afterAll(() => stop());
}

/** For a command that prints "ready", and exits when its stdin closes. */
async function startUntilStopped(args: string[], env: NodeJS.ProcessEnv = {}) {
  const child = spawn(script, args, { detached: true, env: { ...process.env, ...env } });
  const exited = once(child, 'exit');
  let stderr = '';
  child.stderr.on('data', (chunk) => (stderr += chunk));
  const line: unknown = await Promise.race([once(child.stdout, 'data'), exited]);
  expect(String(line), stderr).toContain('ready');
  return async () => {
    child.stdin.end();
    await exited;
  };
}

export function on(host: string, command: string) {
  return execFileSync(script, ['on', lab, host, 'bash', '-ec', command], { encoding: 'utf8' }).trim();
}

/** The laptop downloads from `mirror`, into `cache`. */
export const inLab = (name: string) => join(lab, name);

type Laptop = { node?: string; env?: NodeJS.ProcessEnv };

export function startRun(args: string, laptop?: Laptop) {
  return startBench(`run ${args}`, laptop);
}

/** Starts `bench` on the laptop, in a process group of its own. Only the laptop has etcd. */
export function startBench(args: string | readonly string[], { node = process.execPath, env: more }: Laptop = {}) {
  const program = [script, 'on', lab, 'laptop', 'setsid', 'sh', '-c', 'echo $$ >bench; exec "$@"', 'sh'];
  const env = {
    ...process.env,
    XDG_STATE_HOME: join(lab, 'state'),
    PATH: `${dirname(etcd37.etcd)}:${process.env['PATH']}`,
    ...mirrorVariables(inLab('mirror'), inLab('cache')),
    ...more,
  };
  const words = typeof args === 'string' ? args.split(' ') : args;
  const { child, ended } = start([node, main, ...words], { program, env });
  let [stdout, stderr] = ['', ''];
  child.stdout!.on('data', (chunk) => (stdout += chunk));
  child.stderr!.on('data', (chunk) => (stderr += chunk));
  /** Sends the signal as soon as stdout matches. */
  const signalAt = (signal: NodeJS.Signals) => (pattern: RegExp) => {
    let pid = 0;
    child.stdout!.on('data', function onData() {
      // lab.sh starts nsenter, which starts bench. A command in the lab would arrive a step too late.
      pid ||= childOf(childOf(child.pid!));
      if (!pattern.test(stdout)) return;
      child.stdout!.off('data', onData);
      process.kill(-pid, signal);
    });
    return ended;
  };
  return {
    ended,
    untilPrinted: (pattern: RegExp) => expect.poll(() => stdout, { timeout: 120_000 }).toMatch(pattern),
    untilLoading: (phase = /warm-up/) => expect.poll(() => stderr, { timeout: 60_000 }).toMatch(phase),
    ctrlCAt: signalAt('SIGINT'),
    killAt: signalAt('SIGKILL'),
    /** Suspends bench while `act` runs. */
    meanwhileAt: async (pattern: RegExp, act: () => void) => {
      void signalAt('SIGSTOP')(pattern);
      await expect.poll(() => stdout, { timeout: 120_000 }).toMatch(pattern);
      try {
        act();
      } finally {
        // nsenter stops together with its child.
        const nsenter = childOf(child.pid!);
        for (const pid of [-childOf(nsenter), nsenter]) process.kill(pid, 'SIGCONT');
      }
      return ended;
    },
    ctrlC: () => on('laptop', 'kill -INT -- -$(<bench)'),
    kill: () => on('laptop', 'kill -KILL $(<bench)'),
  };
}

const childOf = (pid: number) => Number(execFileSync('pgrep', ['-oP', String(pid)]));

type Files = {
  'summary.json': Pick<SuiteVerdict, 'verdict' | 'criteria' | 'specification' | 'purchase' | 'ceiling'>;
  'suite.json': SuiteDocument;
  'result.json': RunResult;
  'verdict.json': VerdictDocument;
};

/** Runs to the end, and checks that nothing is left. `text` is stdout without line breaks. */
export async function run(args: string, laptop?: Laptop) {
  const ended = await startRun(args, laptop).ended;
  expect(leftovers(), ended.stderr).toEqual([]);
  if (process.env['SHOW']) console.log(args, `\n${ended.stdout || ended.stderr}`);
  const read = <Name extends keyof Files>(name: Name) => {
    const report = /^report: (.*)/m.exec(ended.stdout)?.[1] ?? expect.fail(ended.stderr);
    return JSON.parse(readFileSync(join(lab, dirname(report), name), 'utf8')) as Files[Name];
  };
  return { ...ended, text: ended.stdout.replace(/\s+/g, ' '), read };
}

/** The files and processes of the lab's users. sshd keeps its own process until TCP notices a cut connection, and logind its user manager for 10 s. */
export function leftovers() {
  const list =
    'find /var/tmp /mnt /dev/shm -name "quorumbench*" -prune; ps -o comm= -u guest,ops | grep -Ev "sshd|systemd|sd-pam" || true';
  return [...members, 'h4'].flatMap((host) => (on(host, list).match(/.+/g) ?? []).map((each) => `${host}: ${each}`));
}

export function change(host: string, command: string, undo: string) {
  on(host, command);
  onTestFinished(() => void on(host, undo));
}

/**
 * Hides the top-level directories of this machine that a host does not need, such as /home. Every repair would search them for copies of
 * the data, which is slow, and would find the databases in test/golden.
 */
function hideUserFiles(host: string) {
  const isNeeded = (name: string) =>
    /^(s?bin|dev|etc|lib.*|mnt|proc|run|sys|tmp|usr|var)$/.test(name) || etcd37.etcd.startsWith(`/${name}/`);
  const hidden = readdirSync('/', { withFileTypes: true }).filter((each) => each.isDirectory() && !isNeeded(each.name));
  on(host, hidden.map(({ name }) => `mount -t tmpfs none '/${name}'`).join('\n'));
}

/** The name of the cgroup that contains all processes of a host. */
export const groupOf = (host: string) => `${basename(lab)}-${host}`;

export function limitCpu(host: string, cores: number) {
  const group = new Cgroup(groupOf(host));
  group.limitCpu(cores);
  onTestFinished(() => group.limitCpu('max'));
}

/** Limits the memory of later logins. Files in the host's /var/tmp count too. */
export function limitMemory(host: string, bytes: number) {
  const group = new Cgroup(groupOf(host));
  on(host, `cgroup.sh create ${groupOf(host)} memory; cgroup.sh add ${groupOf(host)} $(</run/sshd.pid)`);
  group.limitMemory(bytes);
  onTestFinished(() => group.limitMemory('max'));
}

export function limitDisk(host: string, directory: string, perSecond: number, unit: 'iops' | 'bps' = 'iops') {
  const group = new Cgroup(groupOf(host));
  const device = on(host, `findmnt --noheadings --output MAJ:MIN ${directory}`);
  group.limitWrites(device, perSecond, unit);
  onTestFinished(() => group.limitWrites(device, 'max', unit));
}

/** Adds latency without limiting the rate, which a cgroup cannot do. */
export function delayFsyncs(host: string, ms: number) {
  // The host may not see the repository.
  for (const name of ['lab.sh', 'delay-fsyncs.py']) copyFileSync(join(import.meta.dirname, name), inLab(name));
  const restart = `${inLab('lab.sh')} restart_sshd ${lab}`;
  change(host, `${restart} /usr/bin/python3 ${inLab('delay-fsyncs.py')} ${ms}`, restart);
}

export const shape = (host: string, rate: string) =>
  change(host, `tc qdisc add dev eth0 root tbf rate ${rate} burst 32k latency 50ms`, 'tc qdisc del dev eth0 root');

/** Drops the incoming packets that match an nftables expression. */
export function drop(host: string, match: string) {
  const table = `table inet test { chain input { type filter hook input priority 0; ${match} drop; }; }`;
  change(host, `nft '${table}'`, 'nft delete table inet test');
}

export function delayToPeers(host: string, ms: number) {
  return delay(
    host,
    ms,
    members.filter((each) => each !== host).map((each) => `192.0.2.${each.slice(1)}`),
  );
}

export async function delay(host: string, ms: number, peers: readonly string[]) {
  const source = readFileSync(join(import.meta.dirname, 'delay-packets.py'), 'utf8');
  onTestFinished(await startUntilStopped(['on', lab, host, '/usr/bin/python3', '-c', source, String(ms), ...peers]));
}
