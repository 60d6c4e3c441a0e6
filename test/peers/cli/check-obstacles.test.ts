/**
 * `bench check --endpoints local` must name what keeps a real etcd from starting, from completing TLS handshakes, or
 * from joining its cluster.
 */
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

/** Runs a script on a host of its own, and returns the first cause of each `check` in it. */
async function causesIn(script: string): Promise<(CheckVerdict['causes'][number] | undefined)[]> {
  const cwd = await mkdtemp(join(tmpdir(), 'qb-obstacles-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const all = `
    ip link set lo up; mount -t tmpfs log /var/log; mount -t tmpfs units /etc/systemd
    member() {
      n=$1; shift; c=\${scheme:-http}://127.0.0.$n:2379; p=http://127.0.0.$n:2380
      ${etcd37.etcd} --name m$n --data-dir $PWD/m$n --initial-cluster $cluster --unsafe-no-fsync "$@" \\
        --listen-client-urls $c --advertise-client-urls $c --listen-peer-urls $p --initial-advertise-peer-urls $p >m$n.log 2>&1 &
    }
    ready() { until grep -qs 'ready to serve' m$1.log; do sleep 0.1; done; }
    unit() { mkdir -p /etc/systemd/system; printf '[Service]\\nExecStart=%s\\n' "$*" >/etc/systemd/system/etcd.service; }
    check() { node ${main} check --endpoints local --json | tr -d '\\n'; echo; }
    pair() {
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -out $1.crt -days 900 \\
        -subj /CN=$(basename $1) -addext subjectAltName=IP:127.0.0.1 $2
    }
    ${script}`;
  const { stdout } = await promisify(execFile)('unshare', [...namespaces, 'sh', '-c', all], { cwd, timeout: 60_000 });
  const lines = stdout.trim().split('\n');
  return lines.map((line) => (JSON.parse(line) as CheckVerdict).causes[0]);
}

it('bench check predicts why a stopped member would not start, and prefers a fatal error in syslog', async () => {
  const causes = await causesIn(`
    etcd="${etcd37.etcd} --name m1 --data-dir $PWD/m1"
    unit $etcd; check
    unit $etcd --initial-cluster-state existing; check
    touch etcd; unit $PWD/etcd --name m1; check
    urls=https://127.0.0.1:2379; tls="--listen-client-urls $urls --advertise-client-urls $urls"
    unit $etcd $tls --cert-file $PWD/a.crt --key-file $PWD/a.key --trusted-ca-file $PWD/ca.crt; check
    unit $etcd --listen-peer-urls http://192.0.2.9:2380; check
    node -e 'net.createServer().listen(2380, () => fs.writeFileSync("held", ""))' >/dev/null &
    until [ -e held ]; do sleep 0.1; done; unit $etcd; check
    $etcd --listen-peer-urls http://192.0.2.9:2380 2>&1 | sed "s/^/$(date '+%b %e %T') node etcd[7]: /" >/var/log/syslog; check`);
  expect(causes.map((cause) => cause!.reasons?.map(({ from, id }) => `${from} ${id}`).join())).toEqual([
    undefined,
    'host lost-data',
    'host no-program',
    'host certificate-file',
    'host no-such-address',
    'host port-taken',
    'log no-such-address',
  ]);
});

it('bench check names the TLS file that a running member cannot load', async () => {
  const [intact, noClient, mismatched, missing] = await causesIn(`
    mkdir own; pair own/a; pair b '-CA own/a.crt -CAkey own/a.key -addext basicConstraints=CA:FALSE'
    cp own/a.crt ca.crt; mv own/a.key own/secret; scheme=https; cluster=m1=http://127.0.0.1:2380
    member 1 --cert-file own/a.crt --key-file own/secret --trusted-ca-file ca.crt; ready 1; check
    mv b.key other; check
    cp other own/secret; check
    rm own/a.crt; check`);
  expect(intact!.id).toBe('quorum-margin');
  expect(noClient!.reasons).toMatchObject([{ id: 'no-client-certificate' }]);
  expect(mismatched!.words).toContain('own/secret does not match');
  expect(missing!.words).toContain('own/a.crt does not exist');
});

it('bench check fails a member that runs separately from its configured peers, but not one whose peers are gone', async () => {
  const [alone, apart] = await causesIn(`
    cluster=m1=http://127.0.0.1:2380; member 1; ready 1; kill -9 $!; wait; rm m1.log
    cluster=$cluster,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380; member 1; ready 1; check
    member 2; member 3; ready 2; check`);
  expect(alone!.id).toBe('declared-state');
  expect(apart).toMatchObject({ id: 'separate-cluster', members: ['m1'] });
});

it('bench check contacts the peers of a member that is down, and ignores peers that do not list it', async () => {
  const [configured, stored, unlisted, withoutQuorum] = await causesIn(`
    cluster=m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380
    member 1; first=$!; member 2; second=$!; member 3; ready 1; ready 2; ready 3; kill $first; wait $first
    node() { unshare --pid --fork --mount-proc node "$@"; } # hides the peers' processes
    stopped() {
      unit ${etcd37.etcd} --name m1 --data-dir $PWD/$1 --initial-advertise-peer-urls http://127.0.0.1:$2 --initial-cluster $3 \\
        --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
    }
    stopped empty 2380 $cluster; check
    stopped m1 2380 m1=http://127.0.0.1:2380; check
    stopped empty 2390 m1=http://127.0.0.1:2390,m2=http://127.0.0.2:2380; check
    kill -9 $second; stopped m1 2380 $cluster; check`);
  expect(configured).toMatchObject({ id: 'members', members: ['m1'] });
  expect(stored).toMatchObject({ id: 'members', members: ['m1'] });
  expect(unlisted!.id).toBe('unreachable');
  expect(withoutQuorum).toMatchObject({ id: 'members', members: ['m1', 'm2'] });
});

it('bench check reports a member that exits after it has sent its status', async () => {
  const proxy = `net.createServer((client) => {
    const server = net.connect(2379, "127.0.0.1").on("error", () => client.destroy());
    client.on("error", () => {}).on("data", (data) => data.includes("GET /metrics") && child_process.exec("kill -9 $!"));
    client.pipe(server).pipe(client);
  }).listen(3379, () => fs.writeFileSync("held", ""))`;
  const [cause] = await causesIn(`
    cluster=m1=http://127.0.0.1:2380; member 1; ready 1
    node -e "${proxy.replaceAll('"', "'")}" >/dev/null &
    until [ -e held ]; do sleep 0.1; done
    node ${main} check --endpoints 127.0.0.1:3379 --log m1.log --json | tr -d '\\n'`);
  expect(cause).toMatchObject({ id: 'unreachable' });
});
