/**
 * Tests control runs, which repeat a failed load with one suspected cause removed, on faults that no readable limit
 * reveals. RECORD=DIR saves each result, for test/checks/controls.test.ts.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import {
  change,
  delayToPeers,
  drop,
  leftovers,
  limitCpu,
  limitDisk,
  members,
  on,
  run,
  shape,
  startRun,
  useLab,
} from './lab.ts';

useLab();

const hosts = '--ssh h1,h2,h3 --target etcd --dir /mnt/a';
const load = `s ${hosts} --duration 5s --set values.size=4KiB`;
const search = `capacity ${hosts} --clients 100 --set goal.probe=2s --duration 4s`;

function repeat(host: string, command: string, undo = ':') {
  const loop = `setsid timeout 300 sh -c 'while :; do ${command}; done' </dev/null &>/dev/null & echo $! >/run/fault`;
  change(host, loop, `kill -- -$(</run/fault); ${undo} 2>/dev/null || true`);
}

/** As in a VM, whose limits are the hypervisor's. */
const hideCgroups = (host: string) => change(host, 'mount -t tmpfs tmpfs /sys/fs/cgroup', 'umount /sys/fs/cgroup');

function slowDisk(host: string, perSecond = 10, unit?: 'bps') {
  limitDisk(host, '/mnt/a', perSecond, unit);
  hideCgroups(host);
}

const faults: { name: string; inject: () => unknown; says: string; args?: string }[] = [
  { name: 'slow-disk', inject: () => slowDisk('h2'), says: 'the disk of h2 is too slow' },
  { name: 'slow-disks', inject: () => members.map((host) => slowDisk(host)), says: 'the disk is too slow' },
  {
    name: 'freeze',
    inject: () => repeat('h3', 'sleep 2.5; fsfreeze -f /mnt/a; sleep 0.9; fsfreeze -u /mnt/a', 'fsfreeze -u /mnt/a'),
    says: 'the disk of h3 stalls',
  },
  { name: 'narrow-link', inject: () => shape('h2', '4mbit'), says: 'the network link of h2 has too little bandwidth' },
  {
    name: 'loss',
    inject: () => drop('h1', 'tcp dport != 22 iif eth0 numgen random mod 100 < 12'),
    says: 'the network link of h1 loses packets',
  },
  { name: 'delay', inject: () => delayToPeers('h3', 300), says: 'the network link of h3 has too long a round trip' },
  {
    name: 'pause',
    inject: () => repeat('h2', 'sleep 2.5; p=$(pgrep -u guest etcd); kill -STOP $p; sleep 0.7; kill -CONT $p'),
    says: 'the member on h2 was paused',
  },
  {
    name: 'cpu-limit',
    inject: () => [limitCpu('h3', 0.06), hideCgroups('h3')],
    says: 'the CPUs of h3 are throttled',
    args: `${load} --rounds 1 --rate 500`,
  },
  {
    name: 'cpu-neighbour',
    inject: () => {
      change('h1', 'taskset -p 1 $(</run/sshd.pid)', 'taskset -p ffff $(</run/sshd.pid)');
      repeat('h1', 'pgrep -u guest etcd && timeout --foreground 3 taskset 1 chrt -f 1 sha1sum /dev/zero || sleep 0.5');
    },
    says: 'other processes take the CPUs of h1',
  },
  {
    name: 'flag',
    inject: () => members.map((host) => slowDisk(host, 400)),
    says: 'the flag --backend-batch-limit=1 slows it down',
    args: `${load} --rounds 1 --set flags.backend-batch-limit=1`,
  },
  { name: 'search-disk', inject: () => slowDisk('h1', 5e5, 'bps'), says: 'the disk of h1', args: search },
  {
    name: 'search-cpu',
    inject: () => limitCpu('h2', 0.2),
    says: 'a CPU limit is the bottleneck on h2',
    args: search,
  },
];

const anonymous = new Map(Object.entries({ hostname: 'host', kernel: 'Linux' }));

it.each(faults)(
  'with the injected fault $name, the headline of a benchmark run says $says',
  { timeout: 400_000 },
  async ({ name, inject, says, args }) => {
    await inject();
    const { text, read } = await run(args ?? `${load} --rounds 1`);
    const record = JSON.stringify(
      { says, result: read('result.json') },
      (key, value: unknown) => anonymous.get(key) ?? value,
    );
    if (process.env['RECORD']) writeFileSync(join(process.env['RECORD'], `${name}.json.gz`), gzipSync(record));
    expect(text.split(' Evidence ')[0]).toContain(says);
  },
);

it('a run that misses an impossible latency threshold tries every control run to find the bottleneck, and advises no hardware purchase', async () => {
  const { code, text, read } = await run(
    `s ${hosts} --duration 3s --rounds 1 --rate 50 --set thresholds.maxP50=0.01ms`,
  );
  expect(read('verdict.json').controls!.map(({ kind }) => kind)).toEqual(['baseline', 'no-disk', 'beside']);
  expect(text).toContain('The cause was not found');
  expect(code).toBe(1);
});

it('an interrupted control run keeps the verdict, and removes its in-memory data', async () => {
  const bench = startRun(`s ${hosts} --duration 3s --rounds 1 --set thresholds.maxP50=0.01ms`);
  await bench.untilLoading(/control: without the disk/);
  expect(on('h1', 'ls /dev/shm/quorumbench-*/data')).toContain('member');
  bench.ctrlC();
  expect(await bench.ended).toMatchObject({ code: 1, stdout: expect.stringMatching(/^FAIL/) as unknown });
  expect(leftovers()).toEqual([]);
});
