/** `bench check --ssh` from the laptop, which reaches the nodes only through their sshd. */
import { describe, expect, it } from 'vitest';
import type { CombinedDocument } from '../../src/checks/evidence/document.ts';
import { eventually, mustRun, nodes, on, start } from './lab.ts';

const all = 'bench check --ssh cp1,cp2,cp3';

async function check(command: string): Promise<CombinedDocument> {
  const { stdout, stderr } = await on('laptop', `${command} --json`);
  expect(stderr).toBe('');
  expect(stdout).not.toMatch(/this host/i);
  return JSON.parse(stdout) as CombinedDocument;
}

function checkedHosts({ local }: CombinedDocument): readonly string[] {
  return local?.members.map(({ name, host }) => `${name} on ${host}`).sort() ?? [];
}

/** Neither ssh on the laptop, nor a process of its user on a node. */
function expectNoProcesses(): Promise<void> {
  return eventually(async () => {
    expect((await on('laptop', 'pgrep -ax ssh')).stdout).toBe('');
    for (const node of nodes) expect((await on(node, 'pgrep -au ops; pgrep -ax sudo')).stdout).toBe('');
  }, 20_000);
}

describe('bench check --ssh on a healthy cluster', () => {
  it('passes, and reads the log of every member', async () => {
    const result = await check(all);
    expect(checkedHosts(result)).toEqual(['cp1 on cp1', 'cp2 on cp2', 'cp3 on cp3']);
    expect(result.local!.members.map(({ log }) => log?.missing)).toEqual([null, null, null]);
    expect(result.verdict).toBe('PASS');
    await expectNoProcesses();
  });

  it('names the hosts that it could not check, and prints a command that includes the remaining member', async () => {
    const { stdout } = await on('laptop', 'bench check --ssh cp1,guest@cp2');
    expect(stdout).toContain('guest@cp2 was not checked');
    expect(stdout).toContain('bench check --ssh cp1,guest@cp2,cp3\n');
  });

  it('writes a bundle without private keys, which gets the same diagnosis', async () => {
    const live = await check(`${all} --contents --bundle /tmp/ssh.tgz --html /tmp/ssh.html`);
    const files = await mustRun('laptop', 'tar -xOzf /tmp/ssh.tgz; cat /tmp/ssh.html');
    const keyLines = await mustRun('cp1', 'for key in /etc/kubernetes/pki/{,etcd/}*.key; do sed -n 3p $key; done');
    for (const secret of ['PRIVATE KEY', ...keyLines.split('\n')]) expect(files.includes(secret)).toBe(false);
    const saved = await check('bench check /tmp/ssh.tgz');
    expect([saved.verdict, checkedHosts(saved)]).toEqual([live.verdict, checkedHosts(live)]);
  });
});

describe('the check prints one line and leaves no process', () => {
  /** A check that lasts long enough to be interrupted. */
  const slow = `${all} --traffic=60s`;
  const untilConnected = (): Promise<string> => eventually(() => mustRun('cp2', 'pgrep -u ops sshd && pgrep -x sudo'));

  it('after an unknown host key', async () => {
    // known_hosts has only the names of the nodes.
    const { code, stdout, stderr } = await on('laptop', 'bench check --ssh 192.0.2.11');
    expect([code === 0, stdout]).toEqual([false, '']);
    expect(stderr).toMatch(/^bench: .*host key.*\n$/i);
    await expectNoProcesses();
  });

  it('after a dropped ssh connection', async () => {
    // The time limit drops the connection to cp2 in the middle of the check.
    const dropping = String.raw`#!/bin/sh
      case " $* " in *' cp2 '*) exec timeout --foreground -s KILL 15 /usr/bin/ssh "$@" ;; esac
      exec /usr/bin/ssh "$@"`;
    await mustRun('laptop', 'mkdir -p /tmp/dropping && cd /tmp/dropping && cat >ssh && chmod +x ssh', {
      input: dropping,
    });
    const { code, stdout, stderr } = await on('laptop', `PATH=/tmp/dropping:$PATH ${all} --traffic=20s`);
    expect([code === 0, stdout]).toEqual([false, '']);
    expect(stderr).toMatch(/^bench: .*cp2.*\n$/m);
    await expectNoProcesses();
  });

  it('after Ctrl-C', async () => {
    const running = start('laptop', `exec ${slow}`, { terminal: true });
    await untilConnected();
    running.stdin.write('\x03');
    const { code, stdout } = await running.exited;
    expect(code).toBe(130);
    expect(stdout.trim()).toMatch(/^[^\n]*bench: interrupted$/);
    await expectNoProcesses();
  });
});
