import { expect, it } from 'vitest';
import { change, limitCpu, limitDisk, members, on, run, useLab } from './lab.ts';

useLab();

const hosts = '--ssh h1,h2,h3 --target etcd';

it('a run of the workload "xl" on three equal hosts reports no weak host', async () => {
  const { read } = await run(`xl ${hosts} --dir /mnt/a --duration 4s`);
  expect(read('verdict.json').placement).toMatchObject({ weak: [], warnings: [] });
});

it('the timeouts experiment reads the elections from the logs of the remote members', async () => {
  const { text, read } = await run(`timeouts ${hosts} --dir /mnt/a --quick`);
  expect(text).toContain('tolerated stall');
  expect(text).not.toMatch(/this host|network\.rtt/);
  const { leadership, drill } = read('result.json').rounds[2]!;
  const sincePauseMs = leadership!.elections.map(({ atMs }) => atMs - drill!.events[0]!.fromMs);
  expect(sincePauseMs.filter((ms) => ms > 0 && ms < 4_000)).not.toEqual([]);
});

it('the disk-placement experiment reports that the unthrottled disk of the remote hosts is faster', async () => {
  for (const host of members) limitDisk(host, '/mnt/a', 60);
  const { text, read } = await run(`disk-placement ${hosts} --disk hdd=/mnt/a --disk ssd=/mnt/b --quick --rounds 3`);
  expect(text).toMatch(/Disk ssd: \/mnt\/b, ext4 on \/dev\/loop/);
  // The advice is to move either the WAL or everything, but the table always ends with the ratio to the first variant.
  const allOnSsd = read('verdict.json').recommendation!.rows.find(({ name }) => name === 'all on ssd')!;
  expect(parseFloat(allOnSsd.cells.at(-1)!)).toBeGreaterThan(1.5);
  expect(read('result.json').targets[0]!.endpoints).toHaveLength(3);
});

it('the shared-host experiment finds that etcd needs a slow disk to itself, and skips I/O priorities that the scheduler ignores', async () => {
  for (const host of members) limitDisk(host, '/mnt/a', 15e6, 'bps');
  const { text, stderr } = await run(`shared-host ${hosts} --disk root=/mnt/a --quick --rounds 1`);
  expect(text).toContain('misses its thresholds with a shared disk, but meets them with a dedicated disk');
  expect(stderr).toMatch(/skipped: a low-priority neighbour: .* is "none", which ignores priorities/);
});

it('the shared-host experiment runs a neighbour in the idle I/O class under mq-deadline', async () => {
  const scheduler = '/sys/dev/block/$(findmnt -rno MAJ:MIN /mnt/a)/queue/scheduler';
  for (const host of members) change(host, `echo mq-deadline >${scheduler}`, `echo none >${scheduler}`);
  const light = [0, 1].map((i) => `--set variants.${i}.neighbour.writes=2MiB/s`).join(' ');
  const ended = run(`shared-host ${hosts} --disk root=/mnt/a --quick --rounds 1 ${light}`);
  const idleThreads = () => on('h2', 'ionice -p $(ps -L -o tid= -u guest) 2>&1 | grep -c ^idle || true');
  await expect.poll(idleThreads, { timeout: 90_000, interval: 3_000 }).toBe('1');
  expect((await ended).text).toMatch(
    /^PASS The load meets its thresholds with a shared disk .* low-priority neighbour/,
  );
});

it.each([
  [50, 'The load meets its thresholds with Events in the same etcd'],
  [7_500, 'but meets them with Events in another etcd'],
])('the separate-events experiment decides whether %d Events per second need their own etcd', async (rate, advice) => {
  // The storm must exceed the limit on a fast machine, where 2,500 Events per second take 0.4 cores per member. On a
  // slow machine, the other requests take 0.13 cores, and a limit of twice that still throttles their bursts.
  for (const host of members) limitCpu(host, 0.5);
  const { text } = await run(`separate-events ${hosts} --dir /mnt/a --quick --rounds 1 --set eventsPerSec=${rate}`);
  expect(text).toContain(advice);
});

it('the capacity search runs on remote hosts', async () => {
  const { read } = await run(
    `capacity ${hosts} --dir /mnt/a --quick --set phases[0].duration=1s --set phases[1].duration=5s`,
  );
  expect(read('result.json').search!.probes).toContainEqual(expect.objectContaining({ holds: true }));
});

it('the lagging-watcher experiment makes watchers lag on a remote member', async () => {
  const times = ['events[0].at=2s', 'events[0].for=4s', 'events[1].at=8s', 'events[1].for=3s'];
  const sets = ['preload=20000', 'values.size=4KiB', ...times];
  const { read } = await run(
    `lagging-watcher --ssh h1,h2,h3 --target etcd --dir /mnt/a --duration 12s --set ${sets.join(' --set ')}`,
  );
  const lagged = { error: null, lag: { during: { rssBytes: expect.any(Number) as unknown } } };
  expect(read('result.json').rounds[0]!.drill!.events).toMatchObject([lagged, lagged]);
});

it('the leader-loss experiment kills, pauses and stops the leader of the built-in server, with the load on another host', async () => {
  const { read } = await run('leader-loss --ssh h1,h2,h3 --load-from h4 --dir /mnt/a');
  const events = ['kill', 'pause', 'stop'].map((action) => ({
    action,
    error: null,
    toMs: expect.any(Number) as unknown,
  }));
  expect(read('result.json').rounds[0]!.drill).toMatchObject({
    events,
    lost: 0,
    equalAfterMs: expect.any(Number) as unknown,
  });
});
