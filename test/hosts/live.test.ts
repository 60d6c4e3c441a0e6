/** `bench run --endpoints` protects the other clients of a real cluster, and with `--ssh` names the host at fault. */
import { expect, it, onTestFinished } from 'vitest';
import type { RoundResult, RunResult } from '../../src/bench/result/result.ts';
import { etcd37 } from '../tools/releases.ts';
import { members, on, run, startBench, startRun, useLab } from './lab.ts';
import { endpoints, etcdctl, faults, limitWrites, live, startCluster, untilKeys } from './live-cluster.ts';

useLab();

it.each([
  ['a slow disk', 'disk-bandwidth'],
  ['a CPU limit', 'cpu-quota'],
] as const)('a run names %s on the leader with --ssh, and suggests --ssh without it', async (fault, id) => {
  startCluster();
  faults[fault]('h1');
  const seeing = await run(`m ${live} --ssh h1,h2,h3`);
  expect(seeing.read('verdict.json')).toMatchObject({
    verdict: 'FAIL',
    targets: [{ causes: [{ id, hosts: ['h1'] }] }],
  });
  const blind = (await run(`m ${live}`)).read('verdict.json');
  expect(blind.targets[0]!.causes.map((cause) => cause.id)).not.toContain('member-silent');
  expect(blind.next).toContain('--ssh 192.0.2.1,192.0.2.2,192.0.2.3');
});

it.each([
  ['the leader changes', () => etcdctl(`move-leader ${/^(\w+), started, h2,/m.exec(etcdctl('member list'))![1]}`)],
  ['a follower is killed', () => on('h3', 'pkill -9 -x etcd')],
  ['a follower is paused', () => on('h3', 'pkill -STOP -x etcd')],
])('the overload guard stops the load within three seconds when %s', async (_, act) => {
  startCluster();
  const started = startRun(`s --endpoints ${endpoints.split(',')[0]} --json`);
  await untilKeys('/quorumbench/.runs/');
  await new Promise((resolve) => setTimeout(resolve, 4_000));
  act();
  const actedMs = Date.now();
  const { code, stdout } = await started.ended;
  const { directory } = JSON.parse(stdout) as { directory: string };
  const [round] = (JSON.parse(on('laptop', `cat ${directory}/result.json`)) as RunResult).rounds;
  expect([code, round!.earlyEnd?.reason, round!.cleanup.keysLeft]).toEqual([1, 'guard', 0]);
  // The start of the round precedes that of its load by the time to connect.
  const { offsetMs, scheduledMs } = round!.phases.at(-1)!;
  expect(Date.parse(round!.startedAt) + offsetMs + scheduledMs - actedMs).toBeLessThan(3_000);
});

it('the overload guard is off by default on an empty cluster, and --guard on enables it', async () => {
  startCluster({ isEmpty: true });
  members.forEach(faults['a CPU limit']);
  const endOf = async (flags: string) =>
    (await run(`m ${live} --duration 3s --guard-latency 20ms${flags}`)).read('result.json').rounds[0]!.earlyEnd?.reason;
  expect(await endOf('')).toBeUndefined();
  expect(await endOf(' --guard on')).toBe('guard');
});

it('a capacity search ends once a member has been OOM-killed', async () => {
  startCluster();
  members.forEach(faults['too little memory']);
  const { read } = await run(`capacity --max-bytes 500MB ${live} --ssh h1,h2,h3`);
  expect(read('result.json').search?.probes).toEqual([]);
  expect(read('verdict.json')).toMatchObject({ verdict: 'FAIL', targets: [{ causes: [{ id: 'no-memory' }] }] });
});

it('a run reports how much the database grew, with a command that reclaims the space', async () => {
  startCluster();
  const { read, code } = await run(`s ${live} --duration 20s --set values.size=32KiB --set thresholds.maxLatency=2s`);
  const [{ server, cleanup, guard }] = read('result.json').rounds as [RoundResult];
  expect([code, guard?.leasesLost]).toEqual([0, 0]);
  expect(cleanup.dbSizeBytes! - server.dbSizeBytesBefore!).toBeGreaterThan(100 * 2 ** 20);
  expect((await startBench(`${read('verdict.json').next!.replace(/^bench /, '')} --yes`).ended).code).toBe(0);
  const sizes = etcdctl('endpoint status -w fields').match(/(?<="DBSize" : )\d+/g)!;
  expect(sizes.map((size) => Number(size) < 1e6)).toEqual([true, true, true]);
  expect(etcdctl('get --prefix "" --keys-only')).toBe('/app/config');
});

it.each([live, '--ssh h1,h2,h3'])(
  'bench fix leftovers removes only the keys and leases of a killed run, with %s',
  async (route) => {
    startCluster();
    const leased = `s ${live} --guard-lease 3s --set phases[1].mix=[{"op":"put","lease":{"ttl":"300s","keys":5}}]`;
    const killed = startRun(leased);
    await expect.poll(() => etcdctl('lease list').split('\n').length, { timeout: 30_000 }).toBeGreaterThan(20);
    killed.kill();
    const stem = /\/quorumbench\/\w+/.exec((await killed.ended).stderr)![0];
    const alive = startRun(`s ${live} --duration 10m`);
    await expect
      .poll(() => etcdctl(`get --prefix ${stem.replace(/\w+$/, '.runs/$&')} --keys-only`), { timeout: 20_000 })
      .not.toContain('alive');
    await alive.untilLoading();
    const alivePid = on('laptop', 'cat bench');
    const { stdout } = await startBench(`check ${route} --json`).ended;
    const { findings } = JSON.parse(stdout) as { findings: { id: string; status: string }[] };
    expect(findings).toContainEqual(expect.objectContaining({ id: 'dead-runs', status: 'warn' }));
    const next = await run(`s ${live} --duration 1s`);
    expect(next.stderr).toContain(`bench fix leftovers ${live}`);

    expect((await startBench(`fix leftovers ${route} --yes`).ended).code).toBe(0);
    expect(etcdctl(`get --prefix ${stem} --keys-only`)).toBe('');
    expect(etcdctl('lease list')).toMatch(/^found 1 leases/);
    expect(etcdctl('get /quorumbench/0 /quorumbench/g --keys-only --limit 1')).not.toBe('');
    on('laptop', `kill -INT -- -${alivePid}`);
    await alive.ended;
    expect(etcdctl('get --prefix "" --keys-only')).toBe('/app/config');
  },
);

it('a run cleans up after Ctrl-C, and keeps its verdict if an ssh connection is lost', async () => {
  startCluster();
  const interrupted = startRun(`s ${live} --ssh h1,h2,h3`);
  await interrupted.untilLoading();
  interrupted.ctrlC();
  expect((await interrupted.ended).code).toBe(130);
  expect(etcdctl('get --prefix "" --keys-only')).toBe('/app/config');

  const cut = startRun(`s ${live} --ssh h1,h2,h3 --duration 5s --set thresholds.maxLatency=2s`);
  await cut.untilLoading();
  on('h2', 'pkill -9 -u ops sshd');
  const { code, stderr } = await cut.ended;
  expect(code, stderr).toBe(0);
});

it('both a run and a check point to another client that floods the disks', async () => {
  startCluster();
  for (const host of members) limitWrites(host, 20e6);
  const put = `head -c 750000 /dev/urandom | base64 -w0 | ${etcd37.etcdctl} ${live} put /reports/$i`;
  on('h4', `for i in {1..8}; do (for _ in {1..40}; do ${put}; done) &>/dev/null & echo $! >>/run/writers; done`);
  onTestFinished(() => void on('h4', 'kill $(</run/writers) 2>/dev/null || true'));
  const checking = startBench(`check ${live} --json`).ended;
  const { targets } = (await run(`s ${live} --duration 10s`)).read('verdict.json');
  expect(targets[0]!.causes[0]?.id).toBe('other-clients');
  const { findings } = JSON.parse((await checking).stdout) as { findings: { id: string; remedy: string | null }[] };
  expect(findings.find(({ id }) => id === 'wal-fsync-latency')?.remedy).toContain('--traffic');
});
