/** Tests the measurement of a member's resources, on a simulated host with cgroup v2, and on real files. */
import { mkdir, mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Host, localHost } from '../../src/collect/host.ts';
import { cgroupsOf, ownerOf } from '../../src/collect/resources/cgroups.ts';
import { meterCpu, scheduling } from '../../src/collect/resources/cpu.ts';
import { meterDisk } from '../../src/collect/resources/disk-time.ts';
import { processesOf, processOf } from '../../src/collect/resources/member-process.ts';
import { meterMemory, oomKillsIn } from '../../src/collect/resources/memory.ts';
import type { Meter, Target } from '../../src/collect/resources/meter.ts';
import { type ProcessSample, ratesBetween } from '../../src/collect/resources/neighbours.ts';
import { exitOf } from '../../src/collect/resources/oom-kills.ts';
import { meterPressure } from '../../src/collect/resources/pressure.ts';
import { findConsumers } from '../../src/collect/resources/space-consumers.ts';
import { meterThreads } from '../../src/collect/resources/threads.ts';
import { deviceId } from '../../src/metrics/block-devices.ts';
import { parseMounts } from '../../src/metrics/proc-texts.ts';

type Files = Record<string, string>;

function hostWith(files: Files): Host {
  const list = async (path: string) => {
    const below = Object.keys(files).filter((name) => name.startsWith(`${path}/`));
    return [...new Set(below.map((name) => name.slice(path.length + 1).split('/')[0]!))];
  };
  const stat = async () => ({
    isFile: () => true,
    size: 0,
    mtimeMs: 0,
    dev: 0x801,
    uid: 0,
    gid: 0,
    mode: 0,
    ino: 1,
    blocks: 0,
  });
  const link = async () => 'net:[1]';
  return { ...localHost, read: async (path) => files[path] ?? '', files: { ...localHost.files, list, stat, link } };
}

const uid = '0a1b2c3d-0000-4000-8000-123456789abc';
const podPath = `/kubepods.slice/kubepods-pod${uid.replaceAll('-', '_')}.slice`;
const pod = `/sys/fs/cgroup${podPath}`;
const container = `${pod}/cri-containerd-1.scope`;
const v2Mount = '30 1 0:26 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw\n';
const node: Files = {
  '/proc/7/cgroup': `0::${podPath}/cri-containerd-1.scope\n`,
  '/proc/self/mountinfo': v2Mount,
  [`${container}/cgroup.procs`]: '7\n',
  '/proc/meminfo': 'MemTotal: 8000000 kB\nMemAvailable: 4000000 kB\n',
};

/** Two samples, two seconds apart. */
async function measure<T>(start: (target: Target) => Promise<Meter<T>>, before: Files, after: Files = {}): Promise<T> {
  const files = { ...node, ...before };
  const host = hostWith(files);
  const meter = await start({ host, pid: 7, cgroups: await cgroupsOf(host, 7) });
  Object.assign(files, after);
  return meter({ seconds: 2, neighbours: async () => [] });
}

describe('cgroups', () => {
  const v1Mount = (root: string) => `31 1 0:27 ${root} /sys/fs/cgroup/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct\n`;

  it.each([
    ['found with cgroup v2', '0::/a/b', v2Mount, '', ['/sys/fs/cgroup/a/b', '/sys/fs/cgroup/a', '/sys/fs/cgroup']],
    [
      'found with hybrid cgroup v1 and v2',
      '3:cpu,cpuacct:/a\n0::/b',
      v2Mount + v1Mount('/'),
      '',
      ['/sys/fs/cgroup/cpu,cpuacct/a', '/sys/fs/cgroup/cpu,cpuacct'],
    ],
    [
      'found with cgroup v1 inside Docker',
      '3:cpu,cpuacct:/docker/1',
      v1Mount('/docker/1'),
      '',
      ['/sys/fs/cgroup/cpu,cpuacct'],
    ],
    [
      'found from another cgroup namespace',
      '0::/../b',
      v2Mount,
      v2Mount.replace(' / ', ' /../b '),
      [join('/proc/7/root', 'sys/fs/cgroup')],
    ],
    [
      'found for a host service, from a container in the same slice',
      '0::/../etcd',
      v2Mount,
      v2Mount.replace(' / ', ' /../.. '),
      ['/slice/etcd', '/slice', ''].map((path) => join('/proc/7/root', 'sys/fs/cgroup', path)),
    ],
    ['not found if they cannot be read', '0::/../b', v2Mount, v2Mount.replace(' / ', ' /../b '), []],
    ['not found if no cgroup file system is mounted', '0::/a', '', '', []],
  ])("the directories of a process's cgroup are %s", async (_, cgroup, ours, theirs, directories) => {
    const host = hostWith({
      '/proc/7/cgroup': cgroup,
      '/proc/self/mountinfo': ours,
      '/proc/7/mountinfo': theirs,
      [join('/proc/7/root', 'sys/fs/cgroup/other/etcd/cgroup.procs')]: '77\n',
      [`${directories[0]}/cgroup.procs`]: '7\n',
    });
    expect((await cgroupsOf(host, 7))('cpu').map(({ directory }) => directory)).toEqual(directories);
  });

  it.each([
    [`0::${podPath}/x`, { kind: 'pod', name: 'batch/report-1' }],
    [`4:cpu:/kubepods/burstable/pod${uid}/1`, { kind: 'pod', name: 'batch/report-1' }],
    ['0::/system.slice/docker-0123456789abcdef.scope', { kind: 'container', name: '0123456789ab' }],
    ['0::/system.slice/backup.service', { kind: 'unit', name: 'backup.service' }],
    ['0::/user.slice/user-0.slice/session-1.scope', null],
  ])('the owner of the cgroup %s is identified as %j', async (cgroup, owner) => {
    expect(await ownerOf(hostWith({ [`/var/log/pods/batch_report-1_${uid}/0.log`]: '' }), cgroup)).toEqual(owner);
  });
});

describe('on cgroup v2, the resource measurement of an etcd process', () => {
  it('reports the CPU quota that throttles, even if it is not the smallest', async () => {
    const limits = { [`${container}/cpu.max`]: '20000 100000', [`${pod}/cpu.max`]: '50000 100000' };
    const cpu = await measure(
      meterCpu,
      { ...limits, [`${pod}/cpu.weight`]: '1', [`${pod}/cpu.stat`]: 'nr_periods 100\nnr_throttled 10\n' },
      { [`${pod}/cpu.stat`]: 'nr_periods 120\nnr_throttled 28\n' },
    );
    expect(cpu).toMatchObject({
      weightShare: 0.01,
      quota: { cores: 0.5, periods: 20, throttled: 18, file: `${pod}/cpu.max` },
    });
  });

  it('measures only the CPUs on which the process may run', async () => {
    const cpu = await measure(
      meterCpu,
      { '/proc/7/status': 'Cpus_allowed_list:\t1\n', '/proc/stat': 'cpu0 0 0 0 0 0 0 0 0\ncpu1 0 0 0 0 0 0 0 0\n' },
      { '/proc/stat': 'cpu0 0 0 0 200 0 0 0 0\ncpu1 150 0 0 0 0 0 0 50\n' },
    );
    expect(cpu).toMatchObject({ cpus: 1, busyShare: 0.75, stealShare: 0.25, waitingThreads: null, quota: null });
  });

  it("reads the memory limit, and the OOM kills of the pod's earlier containers", async () => {
    const limited = (directory: string, kills: number) => ({
      [`${directory}/memory.max`]: '1000\n',
      [`${directory}/memory.high`]: 'max\n',
      [`${directory}/memory.stat`]: 'anon 900\nfile 80\nanon_thp 5\n',
      [`${directory}/memory.events`]: `high 0\nmax 4\noom 9\noom_kill ${kills}\n`,
    });
    const { limit } = await measure(
      meterMemory,
      { ...limited(container, 0), ...limited(pod, 2) },
      { [`${container}/memory.events`]: 'max 10\n' },
    );
    expect(limit).toMatchObject({ bytes: 1000, anonymousBytes: 900, hits: 6, oomKills: 2 });
  });

  it.each([
    ['its pod', pod, undefined, 3],
    ['all pods', '/sys/fs/cgroup/kubepods.slice', true, 0],
  ])('does not count the events of descendants against the memory limit of %s', async (_, at, isShared, oomKills) => {
    const before = { [`${at}/memory.max`]: '1000\n', [`${at}/memory.events.local`]: 'max 0\noom 0\noom_kill 0\n' };
    const { limit } = await measure(meterMemory, before, { [`${at}/memory.events`]: 'max 50\noom 3\noom_kill 3\n' });
    expect([limit!.isShared, limit!.hits, limit!.oomKills]).toEqual([isShared, 0, oomKills]);
  });

  it('reads io.max, and the load of the whole disk', async () => {
    const diskstats = (sectors: number, busyMs: number) => `8 0 sda 0 0 0 0 0 0 ${sectors} 0 0 ${busyMs} 0\n`;
    const disk = await measure(
      (target) => meterDisk(target, '/wal'),
      {
        '/sys/dev/block/8:1/partition': '1\n',
        '/sys/dev/block/8:1/../dev': '8:0\n',
        '/proc/diskstats': diskstats(0, 0),
        [`${pod}/io.max`]: '8:0 rbps=max wbps=1000000 riops=max wiops=50\n',
        [`${pod}/io.stat`]: '8:0 rbytes=0 wbytes=0 rios=0 wios=10 dbytes=0 dios=0\n',
      },
      { '/proc/diskstats': diskstats(4, 500), [`${pod}/io.stat`]: '8:0 rbytes=0 wbytes=2048 rios=0 wios=108\n' },
    );
    expect(disk).toMatchObject({
      device: 'sda',
      busyShare: 0.25,
      bytesPerSec: 1024,
      throttle: { kind: 'wiops', max: 50, used: 49 },
    });
  });

  it.concurrent.each([
    [
      'a frozen cgroup',
      'S',
      { [`${pod}/cgroup.freeze`]: '1\n' },
      { halt: { kind: 'frozen', file: `${pod}/cgroup.freeze` } },
    ],
    ['a stopped process (state T)', 'T', {}, { halt: { kind: 'stopped' } }],
    [
      'a thread that is blocked on disk I/O',
      'D',
      { '/proc/7/task/7/wchan': 'io_schedule' },
      { halt: null, stuck: { on: 'disk' }, blockedShare: 1 },
    ],
    [
      'a thread that is blocked on a pipe',
      'S',
      { '/proc/7/task/7/wchan': 'anon_pipe_write' },
      { stuck: { on: 'pipe' } },
    ],
    [
      'the use of 19 of the 20 PIDs in pids.max',
      'S',
      { [`${pod}/pids.max`]: '20\n', [`${pod}/pids.current`]: '19\n' },
      { stuck: null, limit: { used: 19, max: 20 } },
    ],
  ])('reports %s', async (_, state, files, expected) => {
    expect(await measure(meterThreads, { '/proc/7/task/7/stat': `7 (a) b) ${state} 1`, ...files })).toMatchObject(
      expected,
    );
  });
});

it('the wait time of a thread that never got a CPU is counted', () => {
  const threads = new Map([['1', { state: 'R', runNs: 5, waitNs: 5, slices: 1 }]]);
  expect(scheduling(threads, threads, 2)).toEqual({ usedCores: 0, waitingThreads: 1, delayMs: 2_000 });
});

it('a parent process is charged only with what its child used during the check', () => {
  const sample = (pid: number, cpuSeconds: number): [string, ProcessSample] => [
    String(pid),
    { pid, parent: pid - 1, name: 'sh', lastCpu: 0, residentPages: 0, cpuSeconds, childSeconds: 0, ioBytes: 0 },
  ];
  const rates = ratesBetween(new Map([sample(2, 1), sample(3, 500)]), new Map([sample(2, 503)]), 2);
  expect(rates).toMatchObject([{ pid: 2, cpuSeconds: 1 }]);
});

it('the short-lived children of a loop are attributed to the process that runs the loop', () => {
  const sample = (pid: number, name: string, ioBytes: number, childSeconds = 0): [string, ProcessSample] => [
    String(pid),
    {
      pid,
      parent: pid === 2 ? 1 : 2,
      name,
      lastCpu: 0,
      residentPages: 0,
      cpuSeconds: childSeconds,
      childSeconds,
      ioBytes,
    },
  ];
  const before = new Map([sample(2, 'sh', 0), sample(3, 'dd', 10)]);
  const after = new Map([sample(2, 'sh', 100, 1), sample(9, 'dd', 30)]);
  expect(ratesBetween(before, after, 2)).toMatchObject([{ pid: 2, ioBytes: 60, child: 'dd' }]);
});

it('pressure stalls are measured in the cgroup, and omitted if the kernel does not report them', async () => {
  const stalls = (us: number) => ({ [`${container}/io.pressure`]: `some avg10=0.00 total=${us}\nfull total=0\n` });
  expect(await measure(meterPressure, stalls(1e6), stalls(2e6))).toEqual({ io: { of: 'cgroup', share: 0.5 } });
});

describe('OOM kills', () => {
  const report = (at: number, name: string, limitKb: number | null) =>
    [
      `${name} invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=0`,
      ...(limitKb === null ? [] : [`memory: usage ${limitKb}kB, limit ${limitKb}kB, failcnt 9`]),
      `oom-kill:constraint=CONSTRAINT_NONE,task_memcg=/etcd,task=${name},pid=9,uid=0`,
      `${limitKb === null ? 'Out' : 'Memory cgroup out'} of memory: Killed process 9 (${name}) anon-rss:2kB`,
    ]
      .map((line) => `[  ${at}.000000] ${line}\n`)
      .join('');
  const limit = { bytes: 2 ** 27, file: 'etcd.yaml' };

  /** The host booted 1,000 s ago, and the member last wrote 100 s ago. */
  async function killsIn(log: string | null, dataDirectory = '/d') {
    const base = hostWith({ '/proc/uptime': '1000.00 5.00' });
    const stat = async (path: string) => ({ ...(await base.files.stat(path)), mtimeMs: Date.now() - 100_000 });
    const run = async () => (log === null ? Promise.reject(new Error('not permitted')) : Buffer.from(log));
    const member = { dataDirectory, walDirectory: '/w', limit, isStaticPod: false };
    return (await exitOf({ ...base, run, files: { ...base.files, stat } }, member)).kills;
  }

  it.each([
    [
      'two kills at the cgroup limit',
      report(800, 'etcd', 131_072) + report(990, 'etcd', 131_072),
      2,
      { of: 'cgroup', limitBytes: 2 ** 27 },
    ],
    [
      'one kill on a host without free memory',
      report(980, 'java', 64) + report(990, 'etcd', null),
      1,
      { of: 'host', limitBytes: null, anonymousBytes: 2_048 },
    ],
  ])('are read from the kernel log: %s', async (_, log, count, last) => {
    expect(await killsIn(log)).toMatchObject({ count, last: { ...last, ageSeconds: 10 } });
  });

  it.each([131_072, null])('count once if the kernel kills the whole cgroup (limit: %s)', async (limitKb) => {
    const group = `[  990.000000] Tasks in /etcd are going to be killed due to memory.oom.group set
${report(990, 'etcd', limitKb).split('\n').at(-2)}`;
    for (const victim of ['etcd', 'sh'])
      expect(await killsIn(report(990, victim, limitKb) + group)).toMatchObject({
        count: 1,
        last: { limitBytes: limitKb && 2 ** 27 },
      });
    expect(oomKillsIn('oom 1\noom_kill 2\noom_group_kill 1\n')).toBe(1);
  });

  it('are attributed to one pod across the containers of crun', async () => {
    const kills = [980, 990].map((at) =>
      report(at, 'etcd', null).replace('=/etcd', `=${podPath}/crio-${at}.scope/container`),
    );
    expect(await killsIn(kills.join(''))).toMatchObject({ count: 2 });
  });

  it('of k3s count only for the etcd that is embedded in k3s', async () => {
    const log = report(990, 'k3s-server', null);
    expect([await killsIn(log, '/var/lib/rancher/k3s/server/db/etcd'), await killsIn(log)]).toMatchObject([
      { count: 1 },
      null,
    ]);
  });

  it.each([
    ['a kill of another program', report(990, 'etcdctl', 131_072)],
    ['a kill of an etcd with a larger memory limit', report(990, 'etcd', 999_999)],
    ["a kill before the member's last write", report(800, 'etcd', null)],
    ['an unreadable kernel log', null],
  ])('are not inferred from %s', async (_, log) => {
    expect(await killsIn(log)).toBeNull();
  });
});

it('deviceId decodes a device number into major:minor', () => {
  expect([0x801, 0x10301, 0x100700].map(deviceId)).toEqual(['8:1', '259:1', '7:256']);
});

it.each([
  ['matched to the process that listens on its peer URL', 'http://10.0.0.5:2380', false, 7],
  ['matched to the process that advertises its peer URL', 'https://etcd-1:2380', false, 7],
  ['not matched to a process with the same port on another address', 'http://10.0.0.6:2380', true, null],
  ['matched by a loopback URL if the cluster is local', 'http://127.0.0.1:2380', true, 7],
  ['not matched by a loopback URL if the cluster is remote', 'http://127.0.0.1:2380', false, null],
])('a member without metrics is %s', async (_, url, isClusterHere, pid) => {
  const listener = (address: string) => `0: ${address}:094C 00000000:0000 0A 0:0 0:0 0 0 0 42\n`;
  const host = hostWith({
    '/proc/7/net/tcp': listener('0500000A') + listener('0100007F'),
    '/proc/7/environ': 'ETCD_INITIAL_ADVERTISE_PEER_URLS=https://etcd-1:2380\0',
  });
  const etcd = { pid: 7, name: 'etcd', files: { database: '', log: '', sockets: new Set(['42']) } };
  const found = await processOf(host, { startedAtSeconds: null, peerUrls: [url], isClusterHere }, [etcd]);
  expect(found?.pid ?? null).toBe(pid);
});

it('a local process is not assigned to a remote member that started in the same clock tick', async () => {
  const host = hostWith({
    '/proc/stat': 'btime 1000\n',
    '/proc/7/stat': `7 (etcd) S${' 0'.repeat(18)} 250${' 0'.repeat(30)}`,
    '/proc/7/environ': 'ETCD_INITIAL_ADVERTISE_PEER_URLS=https://etcd-1:2380\0',
  });
  const etcds = [{ pid: 7, name: 'etcd', files: null }];
  const marks = (name: string) => ({
    startedAtSeconds: 1002.5,
    peerUrls: [`https://${name}:2380`],
    isClusterHere: true,
  });
  expect(await processesOf(host, [marks('etcd-2')], etcds)).toEqual(etcds);
  expect(await processesOf(host, [marks('etcd-2'), marks('etcd-1')], etcds)).toEqual([null, etcds[0]]);
});

it('loopback members that started in the same clock tick are distinguished only if their namespaces are readable', async () => {
  const pids = [7, 8];
  const url = (pid: number) => `http://127.0.0.1:238${pid}`;
  const files = pids.flatMap(
    (pid) =>
      [
        [`/proc/${pid}/stat`, `${pid} (etcd) S${' 0'.repeat(18)} 250${' 0'.repeat(30)}`],
        [`/proc/${pid}/environ`, `ETCD_INITIAL_ADVERTISE_PEER_URLS=${url(pid)}\0`],
      ] as const,
  );
  const host = hostWith({ '/proc/stat': 'btime 1000\n', ...Object.fromEntries(files) });
  const etcds = pids.map((pid) => ({ pid, name: 'etcd', files: null }));
  const marks = pids.map((pid) => ({ startedAtSeconds: 1002.5, peerUrls: [url(pid)], isClusterHere: true }));
  expect(await processesOf(host, marks, etcds)).toEqual(etcds);
  const link = (path: string) => (path.includes('self') ? host.files.link(path) : Promise.reject(new Error('EACCES')));
  expect(await processesOf({ ...host, files: { ...host.files, link } }, marks, etcds)).toEqual([null, null]);
});

it('findConsumers finds the files that use up the space or the inodes', async () => {
  const top = await mkdtemp(join(tmpdir(), 'qb-space-'));
  onTestFinished(() => rm(top, { recursive: true }));
  const first = join(top, 'etcd');
  await Promise.all([join(first, 'member/snap'), join(top, 'logs')].map((path) => mkdir(path, { recursive: true })));
  const write = (path: string, kib: number) => writeFile(join(top, path), Buffer.alloc(kib * 1024, 1));
  await Promise.all([write('etcd/member/snap/db.tmp.1', 400), write('etcd/member/snap/db', 4)]);
  await Promise.all(Array.from({ length: 20 }, (_, i) => write(`logs/${i}`, 16)));
  const search = { prefix: '', top, first, mounts: parseMounts(await localHost.read('/proc/self/mountinfo')) };
  // Other processes of this host may have deleted files too.
  const list: Host['files']['list'] = async (path) =>
    path === '/proc' ? [String(process.pid)] : localHost.files.list(path);
  const host = { ...localHost, files: { ...localHost.files, list } };
  expect(await findConsumers(host, { ...search, of: 'inodes', used: 60 })).toMatchObject([
    { path: `${top}/logs`, amount: 20 },
  ]);

  await write('old\x1b.log', 200);
  const deleted = await open(join(top, 'old\x1b.log'));
  onTestFinished(() => deleted.close());
  await rm(join(top, 'old\x1b.log'));
  expect(await findConsumers(host, { ...search, of: 'bytes', used: 2 ** 20 })).toMatchObject([
    { kind: 'temporary', path: `${first}/member/snap/db.tmp.1` },
    { kind: 'other', path: `${top}/logs` },
    ...(process.platform === 'linux'
      ? [{ kind: 'deleted', path: `${top}/old?.log`, holder: { pid: process.pid } }]
      : []),
  ]);
});

describe('a dead network mount', () => {
  const mountinfo = '1 0 8:16 / / rw - ext4 /dev/sdb rw\n2 1 0:50 / /var rw - nfs server:/ rw\n';
  const hang = new Promise<never>(() => {});

  it('does not hang the search for processes that use a disk', async () => {
    const base = hostWith({
      ...{ '/proc/diskstats': '8 1 sda1 0 0 0 0 0 0 0 0 0 0 0', '/proc/9/mountinfo': mountinfo },
      ...{
        '/proc/9/fd/3': '',
        '/proc/9/fdinfo/3': 'mnt_id:\t2\n',
        '/proc/9/fd/4': '',
        '/proc/9/fdinfo/4': 'mnt_id:\t1\n',
      },
    });
    const stat = async (path: string) =>
      path === '/proc/9/fd/3' ? hang : { ...(await base.files.stat(path)), size: 2 ** 30 };
    const meter = await meterDisk(
      { host: { ...base, files: { ...base.files, stat } }, pid: 7, cgroups: () => [] },
      '/wal',
    );
    let mayUse: boolean | undefined;
    await meter({
      seconds: 1,
      neighbours: async (_, query) => {
        mayUse = await query?.where?.({ pid: 9 } as ProcessSample);
        return [];
      },
    });
    expect(mayUse).toBe(false);
  });

  it('does not hang the search for large files, which only samples a large directory', async () => {
    let lstats = 0;
    const base = hostWith({});
    const files: Host['files'] = {
      ...base.files,
      async *names(path) {
        if (path === '/') yield* ['var', 'spool'];
        if (path === '/spool') for (let i = 0; i < 64_000; i++) yield String(i);
      },
      lstat: async (path) => {
        lstats++;
        return path.startsWith('/var') ? hang : { isDirectory: () => !/\d$/.test(path), blocks: 1, dev: 1 };
      },
    };
    const search = { prefix: '', top: '/', first: '/etcd', mounts: parseMounts(mountinfo), used: 64_000 };
    for (const [of, amount] of [
      ['inodes', 64_000],
      ['bytes', 512 * 64_000],
    ] as const)
      expect(await findConsumers({ ...base, files }, { ...search, of })).toMatchObject([{ path: '/spool', amount }]);
    expect(lstats).toBeLessThan(2_100);
  });
});
