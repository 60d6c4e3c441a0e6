/** Tests `bench gateway` in front of real members, and compares its errors with those of `etcd gateway`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { bench, start, type Started } from '../../tools/bench.ts';
import { type Etcd, startEtcdCluster } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { etcd37 } from '../../tools/releases.ts';

const execute = promisify(execFile);

describe('bench gateway', () => {
  let members: readonly Etcd[] = [];
  let gateway: Started;
  let address = '';
  beforeAll(async () => {
    members = await startEtcdCluster(3, { binary: etcd37.etcd });
    address = `127.0.0.1:${await freePort()}`;
    const endpoints = members.map(({ url }) => url).join();
    const flags = [`--endpoints=${endpoints}`, '--retry-delay=5s'];
    gateway = start(['gateway', `--listen-addr=${address}`, 'start', ...flags]); // etcd takes flags on both sides
    await new Promise((resolve) => gateway.child.stderr!.once('data', resolve));
  });
  afterAll(async () => {
    gateway.child.kill();
    expect((await gateway.ended).code).toBe(0);
    await Promise.all(members.map((member) => member.kill()));
  });

  /** Each is a new connection, so that all members have their turn. */
  const ask = async (): Promise<string> => {
    const { stdout } = await execute(etcd37.etcdctl, [
      '--endpoints',
      address,
      '--command-timeout=20s',
      'put',
      'a',
      'b',
    ]);
    return stdout;
  };

  it('uses the members in turn, and skips one that is paused and one that has exited', async () => {
    for (let i = 0; i < 3; i++) expect(await ask()).toBe('OK\n');
    const { stdout } = await execute(etcd37.etcdctl, [
      '--endpoints',
      members[0]!.url,
      'endpoint',
      'status',
      '--cluster',
    ]);
    const isFollower = (member: Etcd): boolean =>
      stdout.split('\n').some((line) => line.startsWith(member.url) && /, false, false, /.test(line));
    const [paused, ended] = members.filter(isFollower);
    process.kill(paused!.pid, 'SIGSTOP');
    for (let i = 0; i < 4; i++) expect(await ask()).toBe('OK\n');
    process.kill(paused!.pid, 'SIGCONT');
    await ended!.kill();
    for (let i = 0; i < 4; i++) expect(await ask()).toBe('OK\n');
  });
});

it.each([
  ['--endpoints=x'],
  ['--listen-addr=bad'],
  ['--endpoints='],
  ['--endpoints=127.0.0.1:2399', '--listen-addr=127.0.0.1:2399'],
])(
  'bench gateway start fails with the same error as etcd gateway for arguments that begin with %s',
  async (...words) => {
    const ours = await bench('gateway', 'start', ...words);
    const real = await execute(etcd37.etcd, ['gateway', 'start', ...words]).catch((thrown: unknown) => thrown);
    const { code, stdout } = real as { readonly code: number; readonly stdout: string };
    expect({ code: ours.code, stdout: ours.stdout.trim() }).toEqual({ code, stdout: stdout.trim() });
  },
);
