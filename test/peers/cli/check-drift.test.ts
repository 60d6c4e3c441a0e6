/** `bench check --endpoints local` notices what changed around a real etcd, and how its members differ. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { main } from '../../tools/bench.ts';
import { etcd37 } from '../../tools/releases.ts';

const namespaces = ['--map-root-user', '--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** Runs a script on a host of its own, and returns the result of each `check` in it. `member N FLAGS` starts one of `$cluster`. */
async function checksIn(script: string): Promise<CheckVerdict[]> {
  const cwd = await mkdtemp(join(tmpdir(), 'qb-drift-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const all = `
    ip link set lo up; ip addr add 192.0.2.1/24 dev lo
    member() {
      n=$1; shift; c=http://192.0.2.$n:2379; p=http://192.0.2.$n:2380
      ${etcd37.etcd} --name m$n --data-dir $PWD/m$n --initial-cluster $cluster --unsafe-no-fsync "$@" \\
        --listen-client-urls $c --advertise-client-urls $c --listen-peer-urls $p --initial-advertise-peer-urls $p >m$n.log 2>&1 &
    }
    ready() { until grep -qs 'ready to serve' m$1.log; do sleep 0.1; done; }
    check() { node ${main} check --endpoints local --json | tr -d '\\n'; echo; }
    ${script}`;
  const { stdout } = await promisify(execFile)('unshare', [...namespaces, 'sh', '-c', all], { cwd, timeout: 60_000 });
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as CheckVerdict);
}

it('bench check fails when the data directory is deleted or replaced under a running member', async () => {
  const [intact, replaced, deleted] = await checksIn(`
    cluster=m1=http://192.0.2.1:2380; member 1; ready 1; check
    mv m1 old; cp -a old m1; check
    rm -r m1 old; check`);
  expect(intact!.causes.map(({ id }) => id)).not.toContain('detached-data');
  expect(replaced!.causes[0]).toMatchObject({
    id: 'detached-data',
    words: expect.stringContaining('was replaced') as string,
  });
  expect(deleted!.causes[0]).toMatchObject({
    id: 'detached-data',
    words: expect.stringContaining('was deleted') as string,
  });
  expect(deleted!.verdict).toBe('FAIL');
});

const three = 'cluster=m1=http://192.0.2.1:2380,m2=http://192.0.2.2:2380,m3=http://192.0.2.3:2380';

it('bench check names the flag in which one member differs', async () => {
  const [result] = await checksIn(`${three}; member 1; member 2; member 3 --max-txn-ops 1000; ready 1; ready 3; check`);
  expect(result!.causes).toContainEqual(expect.objectContaining({ id: 'unequal-flags', members: ['m3'] }));
});

it('bench check names the HTTP proxy that keeps members from forming a cluster', async () => {
  const [result] = await checksIn(`${three}; (export HTTP_PROXY=http://192.0.2.1:3128; member 1); sleep 2; check`);
  expect(result!.causes[0]!.words).toMatch(/^m1 connects to 192.0.2.2 and 192.0.2.3 through a proxy/);
});

it('bench check names the stale peer URLs of a member that waits for a quorum', async () => {
  const [result] = await checksIn(`
    cluster=m1=http://192.0.2.1:2380,m2=http://192.0.2.2:2380
    member 1; first=$!; member 2; ready 1; ready 2; kill -9 $first $!; wait
    cluster=m1=http://192.0.2.3:2380,m2=http://192.0.2.4:2380
    mv m1 m3; mv m2 m4; member 3 --name m1; member 4 --name m2; sleep 2; check`);
  expect(result!.causes[0]).toMatchObject({ id: 'unreachable', reasons: [{ from: 'probe', id: 'peer-url' }] });
});

it('bench check reports that another process holds the lock on the database', async () => {
  const [result] = await checksIn(`
    cluster=m1=http://192.0.2.1:2380; member 1; ready 1; kill -9 $!; wait
    flock m1/member/snap/db sleep 60 >/dev/null &
    sleep 0.3; member 1; sleep 2; check`);
  expect(result!.causes[0]).toMatchObject({ id: 'unreachable', reasons: [{ from: 'probe', id: 'data-locked' }] });
});

it('bench check fails for a member that skipped writes, even while clients keep writing', async () => {
  // The bug of etcd 3.5.0 to 3.5.2: the database has a newer consistent index than its data.
  const forge = `const db = fs.readFileSync('old.db'), key = 'consistent_index';
    for (let i = 0; (i = db.indexOf(key, i)) >= 0; i += key.length) db.writeBigUInt64BE(BigInt(process.argv[1]), i + key.length);
    fs.writeFileSync('m3/member/snap/db', db)`;
  const [result] = await checksIn(`${three}; member 1; member 2; ready 1; member 3; third=$!; ready 3
    ctl() { n=$1; shift; ${etcd37.etcdctl} --endpoints 192.0.2.$n:2379 "$@"; }
    ctl 3 put first v >/dev/null; sleep 0.5; cp m3/member/snap/db old.db
    for i in 1 2 3 4 5; do ctl 3 put lost$i v >/dev/null; done
    index=$(ctl 3 endpoint status -w fields | sed -n 's/"RaftAppliedIndex" : //p'); sleep 0.5; kill -9 $third; wait $third
    node -e "${forge}" $index; rm m3.log; member 3; ready 3
    for i in $(seq 200); do ctl 1 put busy $i >/dev/null; sleep 0.1; done 2>&1 >/dev/null & sleep 1; check`);
  expect(result!.findings.find(({ id }) => id === 'corruption')).toMatchObject({ status: 'fail' });
});
