/**
 * Drives the three-node kubeadm cluster that lab.sh starts. All test files share one lab and run one after the other,
 * so every test must leave the lab healthy: end it with `waitUntilHealthy()`.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { stripVTControlCharacters } from 'node:util';
import { shellLine } from '../../src/base/shell-line.ts';

export const nodes = ['cp1', 'cp2', 'cp3'] as const;
export type NodeName = (typeof nodes)[number];
/** The laptop has an administrator's kubeconfig and an ssh login on the nodes, but cannot reach etcd's ports. */
export type Machine = NodeName | 'laptop';
export const addresses = { cp1: '192.0.2.11', cp2: '192.0.2.12', cp3: '192.0.2.13' } as const;
export const labScript = join(import.meta.dirname, 'lab.sh');
/** The only image for test pods. Its default command sleeps. Pods must tolerate the control-plane taint. */
export const podImage = 'docker.io/library/busybox:lab';

const defaultTimeoutMs = 180_000;

export interface Result {
  /** Null if the script was killed by a signal. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  /** The script's whole stdin. */
  readonly input?: string | Uint8Array;
  /** After this time (default: 3 minutes) the script is killed, and the promise rejects with its output. */
  readonly timeoutMs?: number;
}

export interface StartOptions extends Pick<RunOptions, 'timeoutMs'> {
  /** Run in a pseudo-terminal, which `bench fix` needs to ask questions. stderr and echoed input then go to stdout. */
  readonly terminal?: boolean;
  readonly onOutput?: (text: string) => void;
}

export interface Running {
  readonly stdin: Writable;
  /** stdout and stderr so far, interleaved. */
  output(): string;
  /** Waits for a match after the previous match. Rejects with the output if the script exits or times out first. */
  waitFor(pattern: RegExp): Promise<RegExpExecArray>;
  /** Signals the script's process group. For Ctrl-C in a terminal, write '\x03' to stdin instead. */
  kill(signal?: NodeJS.Signals): void;
  readonly exited: Promise<Result>;
}

const runningScripts = new Set<Running>();

/** Starts a bash script as root on a node. Like a pasted one, it does not run with `set -e`. */
export function start(node: Machine, script: string, options: StartOptions = {}): Running {
  const { terminal = false, timeoutMs = defaultTimeoutMs, onOutput } = options;
  const inTerminal = ['env', 'SHELL=/bin/bash', 'TERM=dumb', 'script', '-qec', `stty cols 120\n${script}`, '/dev/null'];
  const command = terminal ? inTerminal : ['bash', '-c', script];
  const child = spawn(labScript, ['on', node, ...command], { detached: true });
  child.stdin.on('error', () => {}); // the script need not read its input

  const raw = { stdout: '', stderr: '', both: '' };
  const plain = (text: string): string => (terminal ? stripVTControlCharacters(text).replaceAll('\r', '') : text);
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      raw[stream] += text;
      raw.both += text;
      onOutput?.(plain(text));
    });
  const failure = (what: string): Error => new Error(`${what} on ${node}: ${script}\n${plain(raw.both)}`);

  const exited = new Promise<Result>((resolve, reject) => {
    const timer = setTimeout(() => {
      running.kill();
      reject(failure(`timed out after ${timeoutMs} ms`));
    }, timeoutMs);
    child.once('error', reject).once('close', (code) => {
      clearTimeout(timer);
      runningScripts.delete(running);
      resolve({ code, stdout: plain(raw.stdout), stderr: raw.stderr });
    });
  });
  let isOver = false;
  void exited.catch(() => {}).then(() => (isOver = true));

  let matchedUpTo = 0;
  const running: Running = {
    stdin: child.stdin,
    exited,
    output: () => plain(raw.both),
    async waitFor(pattern) {
      for (; ; await sleep(50)) {
        const match = pattern.exec(running.output().slice(matchedUpTo));
        if (match !== null) {
          matchedUpTo += match.index + match[0].length;
          return match;
        }
        if (isOver) throw failure(`exited or timed out without printing ${String(pattern)}`);
      }
    },
    kill(signal = 'SIGKILL') {
      try {
        if (runningScripts.has(running)) process.kill(-child.pid!, signal);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    },
  };
  runningScripts.add(running);
  return running;
}

/** Called after each test, so that a failed test's scripts do not run into the next test. */
export function killRunningScripts(): void {
  for (const running of runningScripts) running.kill();
}

/** Runs a bash script as root on a node, and resolves whatever its exit code. Redirect the output of background jobs. */
export function on(node: Machine, script: string, { input, ...options }: RunOptions = {}): Promise<Result> {
  const running = start(node, script, options);
  running.stdin.end(input);
  return running.exited;
}

/** Like `on`, but stops at the first failing command and rejects. Resolves with stdout, without the final newline. */
export async function mustRun(node: Machine, script: string, options?: RunOptions): Promise<string> {
  const { code, stdout, stderr } = await on(node, `set -eo pipefail\n${script}`, options);
  if (code !== 0) throw new Error(`exit code ${code} on ${node}: ${script}\n${stdout}${stderr}`);
  return stdout.trimEnd();
}

/** Uses the node's admin.conf, which points to the load balancer. Add `ownApiServer(node)` to bypass it. */
export function kubectl(node: Machine, args: readonly string[], options?: RunOptions): Promise<string> {
  return mustRun(node, shellLine(['kubectl', ...args]), options);
}

export function ownApiServer(node: NodeName): string {
  return `--server=https://${addresses[node]}:6443`;
}

/** Talks to the node's own member, with kubeadm's health check certificate. */
export function etcdctl(node: NodeName, args: readonly string[], options?: RunOptions): Promise<string> {
  const pki = '/etc/kubernetes/pki/etcd';
  const tls = `--cacert=${pki}/ca.crt --cert=${pki}/healthcheck-client.crt --key=${pki}/healthcheck-client.key`;
  return mustRun(node, `etcdctl ${tls} ${shellLine(args)}`, options);
}

/** Stands in for scp: copies a file or directory to the same absolute path on another node. */
export async function copy(path: string, from: NodeName, to: NodeName): Promise<void> {
  const archive = await mustRun(from, `${shellLine(['tar', '-cPf', '-', path])} | base64`);
  await mustRun(to, 'base64 -d | tar -xPf -', { input: archive });
}

/** Retries `attempt` until it does not throw. After the timeout, rejects with its last error. */
export async function eventually<T>(attempt: () => Promise<T>, timeoutMs = defaultTimeoutMs): Promise<T> {
  const deadlineMs = performance.now() + timeoutMs;
  for (; ; await sleep(500)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}

/** Waits until each node's etcd lists three voting members, its own API server is ready, and the node is Ready. */
export function waitUntilHealthy(timeoutMs = defaultTimeoutMs): Promise<void> {
  const quickly = '--request-timeout=5s';
  return eventually(async () => {
    for (const node of nodes) {
      const { members } = JSON.parse(await etcdctl(node, ['member', 'list', '-w', 'json'])) as {
        members: { name?: string; isLearner?: boolean }[];
      };
      const names = members.map(({ name, isLearner }) => `${name ?? 'unstarted'}${isLearner ? ' (learner)' : ''}`);
      if (names.sort().join() !== nodes.join()) throw new Error(`etcd on ${node} has the members ${names.join(', ')}`);
      await kubectl(node, [ownApiServer(node), quickly, 'get', '--raw=/readyz']);
    }
    const nodeObjects = nodes.map((node) => `node/${node}`);
    await kubectl('cp1', [quickly, 'wait', '--for=condition=Ready', '--timeout=0', ...nodeObjects]);
  }, timeoutMs);
}

/** Where lab.sh mounts this checkout. Its own path may be hidden, because machines have a private /home, /srv and /tmp. */
export function checkoutOn(machine: NodeName | 'laptop'): string {
  return `/var/cache/quorumbench/labs/${process.env['KUBERNETES_LAB']}/${machine}/bench/checkout`;
}

/** The manifests, processes and latest logs of all nodes. Printed automatically when a test fails. */
export async function dumpLogs(): Promise<string> {
  const child = spawn(labScript, ['logs'], { stdio: ['ignore', 'pipe', 'ignore'], timeout: 30_000 });
  return (await child.stdout.setEncoding('utf8').toArray()).join('');
}
