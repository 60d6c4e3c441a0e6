/** Calls the user's own kubectl or oc, so that every login plugin works. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { startProgram } from '../child-programs.ts';
import type { Gap } from './kube-evidence.ts';

export interface KubectlOptions {
  readonly context: string | null;
  readonly kubeconfig: string | null;
}

export interface PodName {
  readonly namespace: string;
  readonly name: string;
}

/** One request failed, which costs only its evidence. Errors that would fail every request are thrown as a Failure. */
export class KubectlError extends Error {
  readonly reason: Extract<Gap['reason'], 'forbidden' | 'not-found' | 'failed'>;
  /** If it is forbidden, the missing right: `get pods/log`. */
  readonly right: string | null;

  constructor(message: string, reason: KubectlError['reason'] = 'failed', right: string | null = null) {
    super(message);
    this.reason = reason;
    this.right = right;
  }
}

/** A port-forward. kubectl exits when the pod refuses a forwarded connection. */
export interface Tunnel {
  /** The port on 127.0.0.1 for each requested port of the pod. */
  readonly localPorts: ReadonlyMap<number, number>;
  /** Resolves with kubectl's last error when it has exited. */
  readonly closed: Promise<string>;
  close(): void;
}

export class Kubectl {
  /** The program and the flags that select the cluster, also for the commands that a report prints. */
  readonly words: readonly string[];

  private constructor(words: readonly string[]) {
    this.words = words;
  }

  /** Throws a Failure if neither kubectl nor oc is installed. */
  static open({ context, kubeconfig }: KubectlOptions): Promise<Kubectl> {
    const flags = [context && `--context=${context}`, kubeconfig && `--kubeconfig=${kubeconfig}`];
    return Promise.resolve(new Kubectl(['kubectl', ...flags.flatMap((flag) => flag || [])]));
  }

  /** Returns stdout. */
  async run(args: readonly string[], timeoutMs = 20_000): Promise<string> {
    const child = startProgram([...this.words, ...args]);
    const timer = setTimeout(() => child.kill(), timeoutMs);
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    clearTimeout(timer);
    if (child.exitCode !== 0) throw new KubectlError(stderr.trim());
    return stdout;
  }

  /** Resolves when all ports are listening. */
  async forward({ namespace, name }: PodName, ports: readonly number[]): Promise<Tunnel> {
    const args = ['port-forward', '--address=127.0.0.1', `--namespace=${namespace}`, `pod/${name}`];
    const child = startProgram([...this.words, ...args, ...ports.map((port) => `:${port}`)]);
    const closed = text(child.stderr);
    const localPorts = new Map<number, number>();
    return new Promise((resolve, reject) => {
      createInterface(child.stdout).on('line', (line) => {
        const [, local, remote] = /^Forwarding from 127\.0\.0\.1:(\d+) -> (\d+)/.exec(line) ?? [];
        if (local !== undefined) localPorts.set(Number(remote), Number(local));
        if (localPorts.size === ports.length) resolve({ localPorts, closed, close: () => child.kill() });
      });
      void closed.then((message) => reject(new KubectlError(message.trim())));
    });
  }
}
