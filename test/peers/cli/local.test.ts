/**
 * Tests `--endpoints local` on hosts that are set up as kubeadm, kubespray and k3s would leave them. Each host is
 * simulated with its own namespaces.
 */
import { execFile, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { CombinedDocument } from '../../../src/checks/evidence/document.ts';
import { troubles } from '../../../src/troubles/table.gen.ts';
import { text as diagnosis } from '../../../src/troubles/text/diagnosis.gen.ts';
import { main } from '../../tools/bench.ts';
import { TestCa } from '../../tools/certificates.ts';
import { etcd34, etcd37 } from '../../tools/releases.ts';

const execute = promisify(execFile);
const alone = ['--map-root-user', '--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
const isRefused = spawnSync('unshare', [...alone, 'mount', '--bind', '/etc', '/etc'], { stdio: 'ignore' }).status !== 0;

type Leaf = 'server' | 'client' | 'other' | 'ended' | 'early' | 'peer' | 'strange';

describe.skipIf(isRefused)(`bench check --endpoints local${isRefused ? ': unshare is refused here' : ''}`, () => {
  let folder = '';
  let pems: Readonly<Record<'ca' | Leaf, { certPem: string; keyPem?: string }>>;
  beforeAll(async () => {
    const [ca, strangers] = [await TestCa.create(), await TestCa.create()];
    pems = {
      ca,
      server: await ca.issue({ commonName: 'infra1', usage: 'server' }),
      client: await ca.issue({ commonName: 'kube-etcd-healthcheck-client', usage: 'client' }),
      ended: await ca.issue({ commonName: 'infra1', validFromDays: -400, validToDays: -35 }),
      early: await ca.issue({ commonName: 'infra1', validFromDays: 1 }),
      peer: await ca.issue({ commonName: 'peer', validToDays: 90 }),
      strange: await strangers.issue({ commonName: 'peer', validToDays: 90 }),
      other: await strangers.issue({ commonName: 'client of another cluster', usage: 'client' }),
    };
  });
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'qb-local-'));
  });
  afterEach(() => rm(folder, { recursive: true }));

  /** Below /etc or /var/lib. */
  async function leave(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [path, text] of Object.entries(files)) {
      const file = join(folder, 'machine', path);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
    }
  }

  const pair = (path: string, name: Leaf, key = `${path}.key`): Record<string, string> => ({
    [key.endsWith('-key.pem') ? `${path}.pem` : `${path}.crt`]: pems[name].certPem,
    [key]: pems[name].keyPem!,
  });

  /** What a script prints on that machine. `seen FILE WORDS` waits for a line of a log. */
  async function onMachine(script: string): Promise<string> {
    const all = `
      ip link set lo up
      mkdir -p ${folder}/machine/etc ${folder}/machine/var/lib ${folder}/machine/var/log
      cp -an /etc/. ${folder}/machine/etc/ 2>/dev/null
      for each in /etc /var/lib /var/log; do mount --bind ${folder}/machine$each $each; done
      cd ${folder}
      bench() { node ${main} "$@" 2>&1; }
      seen() { until grep -qs "$2" "$1"; do sleep 0.1; done; }
      ${script}`;
    return (await execute('unshare', [...alone, 'sh', '-c', all], { timeout: 120_000 })).stdout;
  }

  /** What `bench WORDS` prints beside an etcd that runs as the program `name`; '' for none. */
  function said(words: string, name = 'etcd', flags = ''): Promise<string> {
    return onMachine(`
      ${name && `ln -s ${etcd37.etcd} ${name}; ./${name} --data-dir ${folder}/data ${flags} >log 2>&1 & seen log 'ready to serve'`}
      bench ${words}; true`);
  }

  const flat = (text: string): string => text.replace(/\s+/g, ' ');

  it('fails for a member that lost its data directory and restarted empty', async () => {
    const start = `${etcd37.etcd} --data-dir data --heartbeat-interval 20 --election-timeout 100`;
    const printed = await onMachine(`
      ${start} >log 2>&1 & seen log 'serving client traffic'; kill $!; wait $!
      rm -r data
      ${start} >>log 2>&1 & until [ "$(grep -c 'serving client traffic' log)" -ge 2 ]; do sleep 0.1; done
      bench check --endpoints local; echo "exit $?"`);
    expect(flat(printed)).toMatch(/FAIL .* restarted as a new, empty cluster.* exit 1 $/);
  });

  const trio = [1, 2, 3].map((i) => `m${i}=http://127.0.0.1:${i}2380`).join();
  const flagsOf = (i: number): string =>
    `--name m${i} --data-dir ${folder}/m${i} --initial-cluster ${trio} --listen-peer-urls http://127.0.0.1:${i}2380 --initial-advertise-peer-urls http://127.0.0.1:${i}2380 --listen-client-urls http://127.0.0.1:${i}2379 --advertise-client-urls http://127.0.0.1:${i}2379`;
  /** `$m1` is the process id of the first, which is the one that the check chooses. */
  const startTrio = (): string =>
    `${[1, 2, 3].map((i) => `${etcd37.etcd} ${flagsOf(i)} >m${i}.log 2>&1 & m${i}=$!; sleep 0.1`).join('\n')}
     for i in 1 2 3; do seen m$i.log 'serving client traffic'; done`;

  it('asks the peers of a paused member whether writes work', async () => {
    const printed = await onMachine(`${startTrio()}; kill -STOP $m1; sleep 3; bench check --endpoints local; true`);
    expect(flat(printed)).toContain('Writes work. m2 and m3 serve clients; m1 does not. One more failure');
  });

  it('fails for members that first started without the cluster configuration, and so run separately', async () => {
    const printed = await onMachine(`
      for i in 1 2 3; do ${etcd37.etcd} --data-dir m$i >$i.log 2>&1 & seen $i.log 'serving client traffic'; kill $!; wait $!; done
      ${startTrio()}; bench check --endpoints local; true`);
    expect(flat(printed)).toMatch(
      /FAIL m1 runs as a separate cluster, although --initial-cluster also names m2 and m3/,
    );
  });

  it('does not advise adding members to one that runs with --force-new-cluster', async () => {
    const printed = await onMachine(`${startTrio()}; kill -9 $m1 $m2 $m3; wait
      ${etcd37.etcd} ${flagsOf(1)} --force-new-cluster >log 2>&1 & seen log 'serving client traffic'
      bench check --endpoints local; true`);
    expect(flat(printed)).toMatch(/WARNING m1 runs with --force-new-cluster.* Next Remove --force-new-cluster/);
  });

  it('finds data that was copied one level too deep', async () => {
    await mkdir(join(folder, 'data/etcd/member/snap'), { recursive: true });
    await writeFile(join(folder, 'data/etcd/member/snap/db'), Buffer.alloc(2 ** 25));
    expect(flat(await said('check --endpoints local'))).toMatch(/WARNING .*data\/etcd is another data directory/);
  });

  it('reports a flag that differs between the systemd unit and the running process', async () => {
    const unit = `[Service]\nExecStart=${etcd37.etcd} --data-dir ${folder}/data --snapshot-count 500\n`;
    await leave({ '/etc/systemd/system/etcd.service': unit });
    expect(flat(await said('check --endpoints local', 'etcd', '--snapshot-count 900'))).toContain(
      'etcd.service sets --snapshot-count=500, but in the running process of default it is 900',
    );
  });

  it.each(['etcd.yaml.bak', 'old.yaml'])(
    'finds %s, a copy of the manifest that the kubelet also reads',
    async (copy) => {
      const pod = 'kind: Pod\nmetadata:\n  name: etcd\nspec:\n  containers:\n  - command: [etcd, --name=m1]\n';
      await leave({ '/etc/kubernetes/manifests/etcd.yaml': pod, [`/etc/kubernetes/manifests/${copy}`]: pod });
      expect(flat(await said('check --endpoints local', ''))).toContain(`${copy} each define the etcd pod`);
    },
  );

  /** The JSON document of a check of `--endpoints local` after this script. */
  async function checkAfter(script: string, flags = '') {
    await onMachine(`${script}\nnode ${main} check --endpoints local ${flags} --json >json; true`);
    return JSON.parse(await readFile(join(folder, 'json'), 'utf8')) as CombinedDocument;
  }

  /** A member that is called `default` too, but has its own data directory and peer URL. */
  const rival = (): string =>
    `--data-dir=${folder}/rival --initial-advertise-peer-urls=http://127.0.0.2:2380 --initial-cluster=default=http://127.0.0.2:2380`;
  const startHolder = (): string => `${etcd37.etcd} --data-dir ${folder}/data >log 2>&1 & seen log 'ready to serve'`;
  const leaveRivalUnit = (): Promise<void> =>
    leave({
      '/etc/systemd/system/etcd.service': `[Service]\nExecStart=${etcd37.etcd} ${rival()}\nStandardError=append:${folder}/rival.log\n`,
    });
  const displaced = { exitCode: 1, causes: [{ id: 'displaced-member', trouble: 'port-taken' }] };

  it.each(['', '--log rival.log'])(
    'fails for a static pod whose port another etcd is using, with the extra flags "%s"',
    async (flags) => {
      const command = JSON.stringify(['etcd', ...rival().split(' ')]);
      const pod = `kind: Pod\nmetadata:\n  name: etcd\nspec:\n  containers:\n  - command: ${command}\n`;
      await leave({ '/etc/kubernetes/manifests/etcd.yaml': pod });
      const document = await checkAfter(`${startHolder()}; ${etcd37.etcd} ${rival()} 2>rival.log`, flags);
      expect({ ...document, causes: document.causes.slice(0, 1) }).toMatchObject(displaced);
    },
  );

  it('fails for a unit that could not start because another etcd is using its port', async () => {
    await leaveRivalUnit();
    const document = await checkAfter(`${startHolder()}; ${etcd37.etcd} ${rival()} 2>rival.log`);
    expect(document).toMatchObject(displaced);
    expect(document.causes[0]!.words).toContain('address already in use');
  });

  it('does not attribute the log of a crashed server to the running member with the same name', async () => {
    const { findings } = await checkAfter(`${startHolder()}; ${etcd37.etcd} ${rival()} 2>rival.log`, '--log rival.log');
    expect(findings).toContainEqual(
      expect.objectContaining({ id: 'log-of-other-server', status: 'warn', trouble: 'port-taken' }),
    );
  });

  it('ignores a unit that nobody has started', async () => {
    await leaveRivalUnit();
    const { exitCode, findings } = await checkAfter(startHolder());
    expect(exitCode).toBe(0);
    expect(findings.filter(({ id }) => id === 'displaced-member' || id === 'declared-state')).toEqual([]);
  });

  it('reports duplicate member names as the cause, not the peer URL error that results from them', async () => {
    const cluster = [1, 2, 3].map((i) => `db=http://127.0.0.${i}:2380`).join();
    const command = `${etcd37.etcd} --name db --data-dir ${folder}/db --initial-advertise-peer-urls http://127.0.0.1:2380 --initial-cluster ${cluster}`;
    await leave({ '/etc/systemd/system/etcd.service': `[Service]\nExecStart=${command}\n` });
    const { causes, findings, log } = await checkAfter(`${command} 2>db.log`, '--log db.log');
    expect(log?.causes).toMatchObject([{ trouble: 'url-not-listed' }]);
    expect(causes).toMatchObject([{ id: 'unreachable', reasons: [{ from: 'settings', id: 'initial-cluster' }] }]);
    expect(findings[0]!.remedy).toBe(troubles['equal-names'].remedy);
  });

  const secure = (ca: string, cert: string, key: string): string =>
    `--listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379 --client-cert-auth
     --trusted-ca-file ${ca} --cert-file ${cert} --key-file ${key}`.replaceAll(/\s+/g, ' ');

  const pki = '/etc/kubernetes/pki/etcd';
  const kubeadm = secure(`${pki}/ca.crt`, `${pki}/server.crt`, `${pki}/server.key`);
  const leaveKubeadm = (): Promise<void> =>
    leave({
      [`${pki}/ca.crt`]: pems.ca.certPem,
      ...pair(`${pki}/server`, 'server'),
      ...pair(`${pki}/healthcheck-client`, 'client'),
      ...pair(`${pki}/a-client`, 'other'),
      '/etc/kubernetes/manifests/etcd.yaml': `spec:\n  containers:\n  - command:\n    - etcd\n${kubeadm
        .replaceAll(/ (?=[^-])/g, '=')
        .replaceAll(/ ?(--\S+)/g, '    - $1\n')}`,
    });

  it("finds the running etcd, and uses kubeadm's healthcheck client certificate", async () => {
    await leaveKubeadm();
    const text = await said('check --endpoints local', 'etcd', kubeadm);
    expect(text).toMatch(
      /^Using https:\/\/127\.0\.0\.1:2379 with client certificate \S+healthcheck-client\.crt \(source: the etcd process on this host\)\n/,
    );
    expect(text).toMatch(/: 1 member of etcd 3\.7\.4, default leads/);
  });

  it.each([
    [
      'finds clients without TLS in /var/log/pods, although the cgroup of etcd does not identify its pod',
      '/var/log/pods/kube-system_etcd-n_8c3f/etcd',
    ],
    ['says that TLS handshakes were not checked if it cannot find the log of the member', '/var/log/elsewhere'],
  ])('%s', async (_, logs) => {
    await leaveKubeadm();
    const { verdict, meaning, causes } = await checkAfter(`
      mkdir -p ${logs}; ${etcd37.etcd} ${kubeadm} 2>&1 | cat >${logs}/0.log &
      seen ${logs}/0.log 'ready to serve'
      for i in $(seq 100); do curl -s --noproxy '*' http://127.0.0.1:2379/version >/dev/null; sleep 0.3; done &
      sleep 6`);
    const isFound = causes.some(({ trouble }) => trouble === 'no-tls');
    const isAdmitted = meaning.includes(diagnosis.unchecked.handshakes.area);
    expect({ isFound, isAdmitted }, verdict).toEqual({
      isFound: logs.includes('pods'),
      isAdmitted: !logs.includes('pods'),
    });
  });

  it('names a member that is down, using its static pod manifest', async () => {
    await leaveKubeadm();
    const text = await said('check --endpoints local', '');
    expect(text).toContain('(source: /etc/kubernetes/manifests/etcd.yaml');
    expect(text).toContain('default is not running on this host');
    expect(text).toContain('Cannot reach https://127.0.0.1:2379: connection refused');
    expect(flat(text)).toContain('The log of default was not read: /var/log/pods: no such file or directory');
  });

  it("explains from the pod's log why a member is down, also in a bundle, and exits with 6", async () => {
    await leaveKubeadm();
    const pod = '/var/log/pods/kube-system_etcd-node1_8c3f/etcd';
    const text = await onMachine(`
      mkdir -p ${pod}; start() { exec ${etcd37.etcd} --data-dir data ${kubeadm} --initial-cluster-token hunter2; }
      start >first 2>&1 & seen first 'ready to serve'; kill -9 $!; wait
      sed -i 's/127.0.0.1/127.0.0.2/' data/member/wal/*.wal
      (start) 2>&1 | sed "s/^/$(date -u +%FT%T.%NZ) stderr F /" >${pod}/1.log
      echo '    - --initial-cluster-token=hunter2' >>/etc/kubernetes/manifests/etcd.yaml
      bench check --endpoints local --bundle b.tgz; echo "ends with $?"
      bench check b.tgz --json >json; tar xzOf b.tgz | grep -c hunter2; true`);
    expect(flat(text)).toMatch(/FAIL default is down: the WAL .* is corrupt/);
    expect(flat(text)).toContain('managed by kubeadm');
    expect(text).toMatch(/\nends with 6\n0\n$/);
    expect(JSON.parse(await readFile(join(folder, 'json'), 'utf8'))).toMatchObject({
      exitCode: 6,
      causes: [{ id: 'unreachable', members: ['default'], reasons: [{ from: 'log', id: 'damaged-log' }] }],
      local: { members: [{ startedAt: null, log: { value: pod } }] },
    });
  });

  it('explains from the systemd unit why a member does not start', async () => {
    await leave({
      '/etc/systemd/system/etcd.service': `[Service]\nEnvironmentFile=/etc/etcd.env\nExecStart=${etcd37.etcd}\n`,
      '/etc/etcd.env': 'ETCD_NAME=a\nETCD_ELECTION_TIMEOUT=300\n',
    });
    const text = flat(await said('check --endpoints local', ''));
    expect(text).toContain(
      'a is down: it does not start with its configuration: /etc/etcd.env:2: ETCD_ELECTION_TIMEOUT=300',
    );
  });

  it('reports when a certificate expired, which file contains it, and how to renew it', async () => {
    await leaveKubeadm();
    await leave(pair(`${pki}/server`, 'ended'));
    const text = flat(await said('check --endpoints local --all', 'etcd', kubeadm));
    const day = new Date(new X509Certificate(pems.ended.certPem).validTo).toISOString().slice(0, 10);
    expect(text).toContain(`Clients reject default: the certificate in ${pki}/server.crt expired on ${day} at`);
    expect(text).toContain('kubeadm certs renew all');
  });

  it('names the certificate file that is not valid yet', async () => {
    await leaveKubeadm();
    await leave(pair(`${pki}/server`, 'early'));
    const { causes } = await checkAfter(
      `${etcd37.etcd} --data-dir data ${kubeadm} >log 2>&1 & seen log 'ready to serve'`,
    );
    expect(causes).toMatchObject([{ reasons: [{ from: 'certificate', id: 'certificate-time' }] }]);
    expect(causes[0]!.words).toContain(`${pki}/server.crt`);
  });

  it('names the member whose certificate is from another CA, and the etcd that belongs to another cluster', async () => {
    await leave({ '/etc/ca.crt': pems.ca.certPem, ...pair('/etc/peer', 'peer'), ...pair('/etc/strange', 'strange') });
    const text = await onMachine(`
      start() {
        ${etcd37.etcd} --name $1 --listen-client-urls http://127.0.0.1:$279 --advertise-client-urls http://127.0.0.1:$279 \\
          --listen-peer-urls https://127.0.0.1:$280 --initial-advertise-peer-urls https://127.0.0.1:$280 \\
          --peer-cert-file /etc/$3.crt --peer-key-file /etc/$3.key --peer-trusted-ca-file /etc/ca.crt --initial-cluster $4 >>$1.log 2>&1 &
      }
      all=a=https://127.0.0.1:2180,b=https://127.0.0.1:2280,c=https://127.0.0.1:2380
      start a 21 peer $all; start b 22 peer $all; start c 23 peer $all; c=$!
      for each in a b c; do seen $each.log 'ready to serve'; done
      kill -9 $c; wait $c; start c 23 strange $all; start d 24 peer d=https://127.0.0.1:2480
      seen d.log 'ready to serve'; seen a.log 'prober detected unhealthy.*x509'
      bench check --endpoints local; echo "ends with $?"`);
    expect(flat(text)).toContain('FAIL c is partitioned because its certificate was issued by a different CA');
    expect(text).toContain(`bench check --endpoints http://127.0.0.1:2479 --log ${folder}/d.log\n`);
    expect(text).toMatch(/ends with 1\n$/);
  });

  it("reads kubespray's settings for etcdctl, also for bench ctl", async () => {
    const ssl = '/etc/ssl/etcd/ssl';
    await leave({
      [`${ssl}/ca.pem`]: pems.ca.certPem,
      ...pair(`${ssl}/member-node1`, 'server', `${ssl}/member-node1-key.pem`),
      ...pair(`${ssl}/admin-node1`, 'client', `${ssl}/admin-node1-key.pem`),
      '/etc/etcd.env': `ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379\nETCD_TRUSTED_CA_FILE=${ssl}/ca.pem
ETCD_CERT_FILE=${ssl}/member-node1.pem\nETCD_KEY_FILE=${ssl}/member-node1-key.pem\nETCD_CLIENT_CERT_AUTH=true\n`,
    });
    const flags = secure(`${ssl}/ca.pem`, `${ssl}/member-node1.pem`, `${ssl}/member-node1-key.pem`);
    expect(await said('ctl put a b --endpoints local', 'etcd', flags)).toMatch(/\nOK\n$/);
  });

  it('finds the etcd inside k3s', async () => {
    const tls = '/var/lib/rancher/k3s/server/tls/etcd';
    await leave({
      [`${tls}/server-ca.crt`]: pems.ca.certPem,
      ...pair(`${tls}/server-client`, 'server'),
      ...pair(`${tls}/client`, 'client'),
      '/var/lib/rancher/k3s/server/db/etcd/config': `client-transport-security:\n  cert-file: ${tls}/server-client.crt
  client-cert-auth: true\n  key-file: ${tls}/server-client.key\n  trusted-ca-file: ${tls}/server-ca.crt
listen-client-urls: https://127.0.0.1:2379\nname: node-1\n`,
    });
    const flags = secure(`${tls}/server-ca.crt`, `${tls}/server-client.crt`, `${tls}/server-client.key`);
    const text = await said('check --endpoints local', 'k3s-server', flags);
    expect(text).toMatch(/with client certificate \S+\/client\.crt \(source: the k3s etcd configuration\)\n/);
    expect(text).toContain('1 member of etcd 3.7.4');
  });

  it('reads the connection settings that OpenShift provides for its own scripts', async () => {
    const certificates = '/etc/kubernetes/static-pod-resources/etcd-certs';
    const inPods = '/etc/kubernetes/static-pod-certs';
    await leave({
      [`${certificates}/configmaps/etcd-all-bundles/server-ca-bundle.crt`]: `${pems.other.certPem}\n${pems.ca.certPem}`,
      ...pair(`${certificates}/secrets/etcd-all-certs/etcd-serving-node1`, 'server'),
      ...pair(`${certificates}/secrets/etcd-all-certs/etcd-peer-node1`, 'client'),
      [`${certificates}/configmaps/etcd-scripts/etcd.env`]: `export ETCDCTL_API="3"
export ETCDCTL_CACERT="${inPods}/configmaps/etcd-all-bundles/server-ca-bundle.crt"
export ETCDCTL_CERT="${inPods}/secrets/etcd-all-certs/etcd-peer-node1.crt"
export ETCDCTL_ENDPOINTS="https://127.0.0.1:2379,https://10.0.0.6:2379"
export ETCDCTL_KEY="${inPods}/secrets/etcd-all-certs/etcd-peer-node1.key"\n`,
    });
    const [ca, own] = ['configmaps/etcd-all-bundles/server-ca-bundle', 'secrets/etcd-all-certs/etcd-serving-node1'];
    const flags = secure(`${certificates}/${ca}.crt`, `${certificates}/${own}.crt`, `${certificates}/${own}.key`);
    const text = await said('ctl put a b --endpoints local', 'hidden', flags);
    expect(text).toBe('Using https://127.0.0.1:2379 (source: the OpenShift etcd configuration)\nOK\n');
  });

  it('finds the number of CPUs of an etcd 3.4, which does not report it', async () => {
    const text = await onMachine(`
      GOMAXPROCS=3 ${etcd34.etcd} >log 2>&1 & seen log 'ready to serve'
      bench check --endpoints local --all; true`);
    expect(flat(text)).toMatch(/ cpu: default uses [\d.]+ of 3 CPUs/);
  });

  it('reports an error if no etcd is on this host', async () => {
    expect(await said('check --endpoints local', '')).toMatch(/^bench: --endpoints local found no etcd member/);
  });
});
