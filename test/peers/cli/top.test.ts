/** Tests `bench top` in a real terminal, on a cluster with injected faults. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import type { ShownMember } from '../../../src/report/live/member-lines.ts';
import { bench, benchFunction, linesOf, start } from '../../tools/bench.ts';
import { isFullRun } from '../../tools/cases.ts';
import { discard } from '../../tools/cluster.ts';
import { type Etcd, type EtcdOptions, startEtcdCluster } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { slowSyncs } from '../../tools/slow-syncs.ts';
import { Terminal } from '../../tools/terminal.ts';

const intervalMs = 3_000;
let members: Etcd[] = [];

afterEach(() => discard(members.splice(0)));

/** A cluster with 20 small puts per second. */
async function busyCluster(size = 3, options: EtcdOptions = {}): Promise<Client> {
  members = await startEtcdCluster(size, options);
  const endpoints = members.map(({ url }) => parseEndpoint(url));
  const client = new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 5_000 });
  const timer = setInterval(() => void client.unary(KV.Put, { key: utf8('/app/jobs/1') }).catch(() => null), 50);
  onTestFinished(() => {
    clearInterval(timer);
    void client.close();
  });
  return client;
}

async function top({ url }: Etcd, env: Record<string, string> = {}): Promise<Terminal> {
  const terminal = new Terminal(env);
  onTestFinished(() => terminal.close());
  terminal.type(`bench top --endpoints ${url}`);
  await terminal.shows(/^(PASS|WARNING) [^]* ms /);
  return terminal;
}

async function memberThat(leads: boolean): Promise<Etcd> {
  const pages = await Promise.all(members.map(async ({ url }) => (await fetch(`${url}/metrics`)).text()));
  return members.find((_, i) => pages[i]!.includes(`\netcd_server_is_leader ${leads ? 1 : 0}\n`))!;
}

/** The time counts only in a full run, which has the host to itself. */
async function showsSoon(terminal: Terminal, pattern: RegExp): Promise<string> {
  return terminal.shows(pattern, isFullRun ? 2 * intervalMs : undefined);
}

/** The terminal is on its normal screen, with a cursor, and reads whole lines with an echo. */
async function expectRestored(terminal: Terminal): Promise<void> {
  await expect.poll(() => terminal.property('#{alternate_on} #{cursor_flag}'), { timeout: 10_000 }).toBe('0 1');
  terminal.type('stty -a | grep -owE -- "-?(icanon|echo)" | xargs');
  await terminal.shows(/^icanon echo$/m);
}

it('bench top shows a killed leader, its successor and its return, although only that member is in --endpoints', async () => {
  await busyCluster();
  const leader = await memberThat(true);
  const terminal = await top(leader);
  await leader.kill();
  await showsSoon(terminal, new RegExp(`No response from ${leader.name}`));
  await showsSoon(terminal, /\w+ became the leader/);
  const screen = await terminal.shows(new RegExp(`^FAIL {2}Writes still work[^]*fail {2}${leader.name} is down`));
  expect(screen).toMatch(new RegExp(`^${leader.name} +down +– `, 'm'));
  expect(screen).toMatch(new RegExp(`^${leader.name} +[\\d.]+ [KM]iB\\* `, 'm'));
  expect(screen.match(/^\w+ +leader /gm)).toHaveLength(1);
  members[members.indexOf(leader)] = await leader.restart();
  await terminal.shows(new RegExp(`^(PASS|WARNING) [^]*${leader.name} has restarted`));
  terminal.press('q');
  await expectRestored(terminal);
});

it('bench top shows a slow disk in the row of its member, and as a finding', async () => {
  await busyCluster();
  const follower = await memberThat(false);
  const terminal = await top(members[0]!);
  const mend = await slowSyncs(follower.pid, 150);
  try {
    await showsSoon(terminal, new RegExp(`^${follower.name} .* [1-9]\\d\\d(\\.\\d)? ms .*█$`, 'm'));
    await showsSoon(terminal, new RegExp(`warn {2}.*WAL fsync[^]*${follower.name}`));
    await terminal.shows(/^WARNING /);
  } finally {
    await mend();
  }
});

it('bench top shows an exceeded quota, and saves a bundle with the same finding', async () => {
  const client = await busyCluster(3, { args: ['--quota-backend-bytes=8388608'] });
  const terminal = await top(members[0]!);
  const value = Buffer.alloc(1_400_000);
  await expect(async () => {
    for (let i = 0; i < 50; i++) await client.unary(KV.Put, { key: utf8('large'), value });
  }).rejects.toThrow('database space exceeded');
  await showsSoon(terminal, /NOSPACE alarm was raised/);
  await terminal.shows(/^FAIL {2}Puts are rejected[^]*^\w+ +\w+ +0 .* [1-9][\d.]+ +\S+ ms [^]*fail {2}.*quota/m);
  terminal.press('b');
  await terminal.shows(/Saved the check/);
  const bundle = readdirSync(terminal.directory).find((name) => name.endsWith('.tgz'))!;
  const { stdout } = await bench('check', join(terminal.directory, bundle), '--json');
  expect((JSON.parse(stdout) as { causes: { id: string }[] }).causes[0]!.id).toBe('space-quota');
  terminal.press('C-c');
  terminal.type('echo "code $?"');
  await terminal.shows(/code 1/);
});

if (isFullRun) {
  it('bench top keeps updating the other rows while the leader hangs, and no longer shows PASS', async () => {
    await busyCluster();
    const leader = await memberThat(true);
    const terminal = await top(members.find((member) => member !== leader)!);
    process.kill(leader.pid, 'SIGSTOP');
    try {
      expect(await showsSoon(terminal, new RegExp(`^${leader.name} +no response +– `, 'm'))).not.toMatch(/^PASS/);
      await showsSoon(terminal, /became the leader/);
      const screen = await terminal.shows(new RegExp(`^FAIL {2}Writes still work[^]*fail {2}${leader.name} hangs`));
      expect(screen.match(/^\w+ +(leader|follower) +\d/gm)).toHaveLength(2);
    } finally {
      process.kill(leader.pid, 'SIGCONT');
    }
    await showsSoon(terminal, new RegExp(`${leader.name} responds again`));
  });

  it('bench top no longer says that writes work when the disk stalls, although the member responds', async () => {
    await busyCluster(1);
    const terminal = await top(members[0]!);
    const mend = await slowSyncs(members[0]!.pid, 60_000);
    try {
      // A stall takes two samples with pending requests.
      await terminal.shows(/^CHECKING /, 3 * intervalMs);
      await terminal.shows(/^FAIL {2}Writes (stall|fail)|fail {2}Writes fail/, 50_000);
    } finally {
      await mend();
    }
  });

  it.each(['SIGKILL', 'SIGSTOP'] as const)(
    'bench top says at once that a quorum does not respond after %s',
    async (signal) => {
      await busyCluster();
      const terminal = await top(members[0]!);
      for (const { pid } of members.slice(1)) process.kill(pid, signal);
      try {
        await showsSoon(terminal, /^(CHECKING|FAIL) {2}2 of 3 members do not respond/);
        await terminal.shows(/^FAIL {2}Writes fail/, 50_000);
      } finally {
        await Promise.all(members.slice(1).map((member) => member.kill()));
      }
    },
  );

  it('bench top reconnects after all members were down', async () => {
    await busyCluster(1);
    const terminal = await top(members[0]!);
    await members[0]!.kill();
    await terminal.shows(/^FAIL {2}Cannot reach/);
    members[0] = await members[0]!.restart();
    await terminal.shows(/^(PASS|WARNING) [^]*reachable again/);
  });

  it('bench top shows the busiest prefixes and clients on request', async () => {
    await busyCluster(1);
    const terminal = await top(members[0]!);
    terminal.press('t');
    await terminal.shows(/^\/app\/jobs\S* +\d+[^]*^127\.0\.0\.1 +node /m);
    terminal.press('t');
    await terminal.shows(/^(?![^]*\/app\/jobs)/);
  });

  it('bench top fits seven members into an 80x24 terminal, and adapts to a resize', async () => {
    await busyCluster(7);
    const terminal = await top(members[0]!);
    const small = await terminal.shows(/Widen the terminal/);
    expect(small.match(/^\w+ +(leader|follower) /gm)).toHaveLength(7);
    expect(small).toMatch(/fsync p99 .*quota +behind$[^]*^q quit/m);
    terminal.resize(140, 40);
    expect(await showsSoon(terminal, /fsync p99 .* database .* memory$/m)).not.toContain('Widen');
    terminal.resize(40, 10);
    await showsSoon(terminal, /^member +role +fsync p99$[^]*^q quit/m);
  });

  const styleCases = [
    { style: 'colours and Unicode by default', env: {}, hasColors: true, isAscii: false },
    { style: 'no colours with NO_COLOR=1', env: { NO_COLOR: '1' }, hasColors: false, isAscii: false },
    { style: 'only ASCII with LC_ALL=C', env: { LC_ALL: 'C' }, hasColors: true, isAscii: true },
  ];
  for (const { style, env, hasColors, isAscii } of styleCases)
    it(`bench top uses ${style}`, async () => {
      await busyCluster(1);
      const terminal = await top(members[0]!, env);
      expect(terminal.screen({ withColors: true }).includes('\x1b[')).toBe(hasColors);
      expect(/^[ -~\n]*$/.test(terminal.screen())).toBe(isAscii);
    });

  it('bench top shows control sequences in the name of a member as text', async () => {
    const name = 'a\x1b]2;title\x07\x9b2J';
    const peer = `http://127.0.0.1:${await freePort()}`;
    const flags = [`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`];
    await busyCluster(1, { args: [...flags, `--name=${name}`, `--initial-cluster=${name}=${peer}`] });
    const terminal = await top(members[0]!);
    expect(terminal.screen()).toMatch(/^a\?\]2;title\?\?2J +leader/m);
    expect(terminal.property('#{pane_title}')).not.toBe('title');
    for (const format of [[], ['--json']])
      expect((await bench('top', '--endpoints', members[0]!.url, '--count=1', ...format)).stdout).toMatch(
        /^(?=[^]*2;title)(\n|\P{Cc})+$/u,
      );
  });

  describe('the terminal mode that bench top changes', () => {
    it.each(['SIGTERM', 'SIGQUIT'] as const)('is restored after %s', async (signal) => {
      await busyCluster(1);
      const terminal = await top(members[0]!);
      process.kill(Number(execFileSync('pgrep', ['-P', terminal.property('#{pane_pid}')])), signal);
      await expectRestored(terminal);
    });

    it('is restored by Ctrl-Z, left alone by a background job, and used again after fg', async () => {
      await busyCluster(1);
      const terminal = await top(members[0]!);
      terminal.press('C-z');
      await expectRestored(terminal);
      terminal.type('bg; sleep 5; jobs');
      await terminal.shows(/Running +bench top/);
      expect(terminal.property('#{alternate_on}')).toBe('0');
      terminal.type('fg');
      await terminal.shows(/^(PASS|WARNING) [^]*^q quit/m);
      terminal.press('q');
      await expectRestored(terminal);
    });
  });

  describe('bench top outside a terminal', () => {
    it('prints one JSON line per interval, with correct rates, and adds nothing to the Raft log', async () => {
      const client = await busyCluster();
      const endpoints = ['--endpoints', members[0]!.url];
      const rowsIn = async (): Promise<ShownMember[][]> =>
        linesOf((await bench('top', ...endpoints, '--json', '--count=3')).stdout).map(
          (line) => (JSON.parse(line) as { members: ShownMember[] }).members,
        );
      const busy = await rowsIn();
      expect(busy.map((rows) => rows.length)).toEqual([3, 3, 3]);
      const writesPerSec = busy[2]!.reduce((sum, row) => sum + row.writesPerSec!, 0);
      expect(writesPerSec).toBeGreaterThan(15);
      expect(writesPerSec).toBeLessThan(25);
      await client.close();
      const idle = (await rowsIn()).flat();
      expect(new Set(idle.map(({ appliedIndex }) => appliedIndex)).size).toBe(1);
      expect(idle.at(-1)).toMatchObject({ writesPerSec: 0, fsyncP99Ms: null, behind: 0 });
    });

    it('prints plain tables, and exits when the reader of its pipe has exited', async () => {
      await busyCluster(1);
      const script = `${benchFunction}; bench top --endpoints ${members[0]!.url} --every 1s | head -n 12`;
      const { stdout } = await start(['-c', script], { program: ['bash'] }).ended;
      expect(stdout.match(/^member +role +writes\/s .* memory$/gm)).toHaveLength(2);
      expect(stdout).not.toContain('\x1b');
    });
  });
}
