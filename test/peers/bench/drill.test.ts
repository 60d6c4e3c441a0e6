/**
 * End-to-end tests of failure drills, on a real etcd and on the built-in server. They check what happens to the
 * members, and that no process or data is left behind.
 */
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { judged, onlyRun, resultsFolder, serversBelow, start } from '../../tools/bench.ts';

let results: Awaited<ReturnType<typeof resultsFolder>>;
beforeEach(async () => void (results = await resultsFolder()));
afterEach(() => results.remove());

function drill(target: string, seconds: number, ...events: readonly string[]) {
  return drillWith([], target, seconds, ...events);
}

function drillWith(flags: readonly string[], target: string, seconds: number, ...events: readonly string[]) {
  const phase = `{name: drill, arrival: {model: open, rate: 50}, duration: ${seconds}s}`;
  const input = `{clients: 20, connections: 6, keys: {size: 20B}, phases: [${phase}], events: [${events.join()}]}`;
  return start(['run', '-', '--target', target, '--out', results.path, ...flags], { input });
}

async function leftBehind(): Promise<readonly (string | number)[]> {
  const data = (await readdir(await onlyRun(results.path))).filter((name) => name.endsWith('.data'));
  return [...data, ...serversBelow(results.path)];
}

it('no acknowledged write is lost when the leader is partitioned and a follower loses its disk', async () => {
  const cut = '{at: 300ms, do: cut, member: leader, for: 2s, reset: true}';
  const wipe = '{after: stable, do: wipe, member: follower, for: 500ms}';
  const { code, stdout, stderr } = await drill('etcd:3', 15, cut, wipe).ended;
  expect([...judged.values()], stderr).toContain(code);
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/no acknowledged write was lost/i);
  const { rounds } = JSON.parse(await readFile(join(await onlyRun(results.path), 'result.json'), 'utf8')) as RunResult;
  const { events, lost, equalAfterMs, history } = rounds[0]!.drill!;
  expect(events).toMatchObject([
    { action: 'cut', error: null },
    { action: 'wipe', error: null },
  ]);
  expect(events[0]!.writesStoppedMs).toBeGreaterThan(500);
  expect([lost, typeof equalAfterMs]).toEqual([0, 'number']);
  expect(history!.filter(({ returnedUs }) => returnedUs !== null).length).toBeGreaterThan(30);
  expect(await leftBehind()).toEqual([]);
});

it.each(['etcd:3', 'embedded:3'])(
  'in a drill with --target %s, a leader that is partitioned in one direction is replaced, with TLS between members',
  async (target) => {
    const cut = (when: string, direction: string) =>
      `{${when}, do: cut, member: leader, direction: ${direction}, for: 2500ms}`;
    const events = [cut('at: 300ms', 'outgoing'), cut('after: stable', 'incoming')];
    const { code, stderr } = await drillWith(['--set', 'tls=true'], target, 20, ...events).ended;
    expect([...judged.values()], stderr).toContain(code);
    const { rounds } = JSON.parse(
      await readFile(join(await onlyRun(results.path), 'result.json'), 'utf8'),
    ) as RunResult;
    const [first, second] = rounds[0]!.drill!.events;
    expect(first).toMatchObject({ words: 'leader partitioned, outgoing only', error: null });
    expect(second).toMatchObject({ words: 'leader partitioned, incoming only', error: null });
    expect(second!.fromMs).toBeGreaterThan(first!.toMs!);
    expect(Math.min(first!.writesStoppedMs!, second!.writesStoppedMs!)).toBeGreaterThan(500);
  },
);

it('a drill reports an event that never ran because the cluster did not stabilize', async () => {
  const { stdout } = await drill('embedded:3', 1, '{after: stable, do: kill, member: leader, for: 1s}').ended;
  expect(stdout.replace(/\s+/g, ' ')).toMatch(
    /the drill hit an error while killing the leader: the cluster did not stabilize before the load finished/i,
  );
});

it('a drill that is interrupted while members are down leaves no process and no data', async () => {
  const away = ['kill', 'pause'].map((action) => `{at: 100ms, do: ${action}, member: follower, for: 20s}`);
  const { child, ended } = drill('embedded:3', 30, ...away, '{at: 100ms, do: slow, member: leader, by: 5ms, for: 20s}');
  let told = '';
  while (!/killed[\s\S]*paused|paused[\s\S]*killed/.test(told)) told += String(await once(child.stderr!, 'data'));
  child.kill('SIGINT');
  expect((await ended).code).toBe(130);
  expect(await leftBehind()).toEqual([]);
});
