/** Does what bench prints, on the node that it names, and checks afterwards that no key is gone. */
import { expect } from 'vitest';
import { etcdctl, eventually, kubectl, mustRun, type NodeName, nodes, on, type Running, start } from './lab.ts';

/** The lines that `bench check --endpoints local --all` prints under a finding, as they appear in the terminal. */
export function advice(node: NodeName, finding: string, expected: RegExp): Promise<readonly string[]> {
  return eventually(async () => {
    const { stdout } = await on(node, 'bench check --endpoints local --all');
    const section = stdout.split('\n\n').find((each) => new RegExp(`^(fail|warn) +${finding}:`).test(each)) ?? '';
    expect(section, stdout).toMatch(expected);
    return section.split('\n').flatMap((line) => /^ {8}(\S.*)$/.exec(line)?.[1] ?? []);
  }, 60_000);
}

/** Like a pasted block, the script runs without `set -e`. Rejects if it fails. */
export async function paste(node: NodeName, script: string, input = ''): Promise<string> {
  const { code, stdout, stderr } = await on(node, script, { input });
  if (code !== 0) throw new Error(`exit code ${code} on ${node}: ${script}\n${stdout}${stderr}`);
  return stdout;
}

export interface ManualStep {
  readonly hosts: readonly NodeName[];
  /** A chain of commands, or a sentence. */
  readonly text: string;
}

export function manualStep(line: string): ManualStep | null {
  const [, hosts, text] = /^# on (cp.*?): (.*)$/.exec(line) ?? [];
  return hosts === undefined ? null : { hosts: hosts.split(/, | and /) as NodeName[], text: text! };
}

/** bench asks this if the other members have restarted, as they do in a restore and in earlier tests. */
const rollbackQuestion = 'Type no-newer-data';

export class Operator {
  #joinCommand = '';

  /** Follows the lines of `bench check` that ran on `node`. `answer` is typed at a prompt. */
  async follow(node: NodeName, lines: readonly string[], answer = ''): Promise<void> {
    let block: string[] = [];
    for (const line of lines) {
      const step = manualStep(line);
      if (step !== null) await this.carryOut(step, answer);
      if (line.startsWith('#')) continue;
      block.push(line);
      if (line.endsWith(' &&')) continue;
      const script = block.join('\n');
      const routine = [...script.matchAll(/Type (yes|no-newer-data) /g)].map(([, word]) => word);
      await paste(node, script, [...routine, answer, ''].join('\n'));
      block = [];
    }
  }

  async carryOut({ hosts, text }: ManualStep, answer = ''): Promise<void> {
    const script = text.includes('run the kubeadm join command') ? this.#joinCommand : text;
    if (script === text && !text.includes(' &&')) return;
    const outputs = await Promise.all(hosts.map((host) => paste(host, script, `${answer}\n`)));
    this.#joinCommand = /^kubeadm join .*--control-plane.*$/m.exec(outputs.join())?.[0] ?? this.#joinCommand;
  }

  /** Runs `bench fix replace` in a terminal, and does each manual step when its turn has come. */
  async replace(node: NodeName, command: string): Promise<Running> {
    const fix = start(node, command, { terminal: true, timeoutMs: 480_000 });
    await fix.waitFor(/\[y\/N\]/);
    const steps = fix
      .output()
      .split(/^(?=\d+\. )/m)
      .slice(1);
    fix.stdin.write('y\n');
    let answered = 0;
    const answering = setInterval(() => {
      for (; answered < fix.output().split(rollbackQuestion).length - 1; answered++) fix.stdin.write('no-newer-data\n');
    }, 200);
    void fix.exited.finally(() => clearInterval(answering));
    for (const step of steps) {
      const [, host] = /^\d+\. By hand, on (\w+):\n/.exec(step) ?? [];
      const lines = step.split('\n').flatMap((line) => /^ {3}(\S.*)$/.exec(line)?.[1] ?? []);
      if (host !== undefined) await this.carryOut({ hosts: [host as NodeName], text: lines.join('\n') });
      if (!/^\d+\. Remove /.test(step)) continue;
      await fix.waitFor(/Type copy if/);
      fix.stdin.write('copy\n');
      await fix.waitFor(/\d\. removed/);
    }
    expect((await fix.exited).code, fix.output()).toBe(0);
    return fix;
  }
}

/** Kubernetes itself deletes these in the normal course of a restart or a rejoin. */
const transient =
  /^\/registry\/(events|leases|masterleases|pods\/kube-system|secrets\/kube-system|certificatesigningrequests)\//;

/** The keys that the member on `node` has, also without a quorum. */
export async function keysOn(node: NodeName): Promise<readonly string[]> {
  const keys = await etcdctl(node, ['get', '--prefix', '--keys-only', '--consistency=s', '/']);
  return keys.split('\n').filter((key) => key !== '' && !transient.test(key));
}

/** Every key must be in the cluster, or in a database that the repair has kept on some node. kubectl must work through every node. */
export async function expectNothingLost(keys: readonly string[]): Promise<void> {
  expect(keys.length).toBeGreaterThan(100);
  const found = new Set(await keysOn('cp1'));
  const keptKeys = `find /var/lib/etcd-copy-* /var/lib/etcd/before-* -path '*/member/snap/db' -exec bench ctl get --prefix --keys-only / --from {} ';'`;
  for (const node of nodes) {
    if (keys.some((key) => !found.has(key)))
      for (const key of (await on(node, keptKeys)).stdout.split('\n')) found.add(key);
    await createConfigMap(node, `after-${node}`);
  }
  expect(keys.filter((key) => !found.has(key))).toEqual([]);
}

/** Returns its key. The name is made unique, so that tests can run again in a lab that is kept. */
export async function createConfigMap(node: NodeName, name: string): Promise<string> {
  const unique = `${name}-${Date.now()}`;
  await kubectl(node, ['create', 'configmap', unique]);
  return `/registry/configmaps/default/${unique}`;
}

/** A kubelet that has not yet reached an API server ignores the removal of a manifest. */
export const waitForEtcdToStop = `
  timeout 20 sh -c 'while pgrep -x etcd; do sleep 0.2; done' || systemctl restart kubelet
  while pkill -KILL --ns 1 --nslist net -x etcd; do sleep 0.2; done`;

/** Changes a node's etcd while it is stopped. */
export function withEtcdStopped(node: NodeName, script: string): Promise<string> {
  return mustRun(
    node,
    `mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml
     ${waitForEtcdToStop}
     ${script}
     mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests`,
  );
}
