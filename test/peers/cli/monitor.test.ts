/** `bench monitor` with real etcd and Prometheus on loopback. The listeners are in the members' flags, so no test guesses a port. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import type { MonitorResult } from '../../../src/checks/monitoring/monitor-result.ts';
import { bench, root, start } from '../../tools/bench.ts';
import { cases, isFullRun } from '../../tools/cases.ts';
import { TestCa } from '../../tools/certificates.ts';
import { type Etcd, startEtcd, startEtcdCluster } from '../../tools/etcd.ts';
import { monitorDocument, problemsIn, scriptOf, stepIds } from '../../tools/monitor.ts';
import { freePort } from '../../tools/ports.ts';
import { startPrometheusWith } from '../../tools/prometheus.ts';
import { etcd36, etcd37 } from '../../tools/releases.ts';
import { ServerProcess } from '../../tools/server-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-monitor-'));
const inFolder = (name: string) => join(folder, name);
const newFolder = () => mkdtempSync(inFolder('out-'));
const tls = { certFile: inFolder('own.crt'), keyFile: inFolder('own.key'), caFile: inFolder('ca.crt') };
const tlsFlags = ['--cacert', tls.caFile, '--cert', tls.certFile, '--key', tls.keyFile];
const tlsConfig = { ca_file: tls.caFile, cert_file: tls.certFile, key_file: tls.keyFile };
const hostOf = ({ url }: { url: string }) => new URL(url).host;
const shippedRules = join(root, 'grafana/rules.yml');

let secure: Etcd[];
let split: Etcd;
let splitHttp: string;
let plain: Etcd;

beforeAll(async () => {
  const [ca, otherCa] = [await TestCa.create(), await TestCa.create('another CA')];
  const pairs = { own: await ca.issue({ usage: 'any' }), other: await otherCa.issue({ usage: 'any' }) };
  writeFileSync(tls.caFile, ca.certPem);
  for (const [name, { certPem, keyPem }] of Object.entries(pairs)) {
    writeFileSync(inFolder(`${name}.crt`), certPem);
    writeFileSync(inFolder(`${name}.key`), keyPem);
  }
  splitHttp = `https://127.0.0.1:${await freePort()}`;
  [secure, split, plain] = await Promise.all([
    startEtcdCluster(3, { binary: etcd36.etcd, tls }),
    startEtcd({ binary: etcd37.etcd, tls, args: [`--listen-client-http-urls=${splitHttp}`] }),
    startEtcd(),
  ]);
});
afterAll(async () => {
  await Promise.all([...secure, split, plain].map((etcd) => etcd.stop()));
  rmSync(folder, { recursive: true });
});

const accessTo = ({ url }: { url: string }) => ['--endpoints', url, ...(url.startsWith('https') ? tlsFlags : [])];

async function monitor(args: readonly string[], out = newFolder()) {
  return monitorDocument(await bench('monitor', ...args, '--out', out, '--json'));
}

describe.concurrent('following the printed steps of bench monitor gives a Prometheus that', () => {
  /** Runs the printed command that starts Prometheus, on a free port, and then verifies it. */
  async function follow(prepared: MonitorResult, args: readonly string[], { onTestFinished }: TestContext) {
    const address = `127.0.0.1:${await freePort()}`;
    const script = scriptOf(prepared, 'add-job').replace('127.0.0.1:9090', address);
    const prometheus = new ServerProcess(['sh', '-c', `exec ${script}`]);
    onTestFinished(async () => void (await prometheus.stop()));
    await prometheus.ready(/Server is ready/);
    const verified = await monitor([...args, '--prometheus', `http://${address}`], prepared.files.folder);
    expect([verified.verdict, problemsIn(verified), verified.files.kept]).toEqual(['PASS', [], []]);
    expect(verified.members.map(({ scrapedBy }) => scrapedBy?.length)).toEqual(prepared.members.map(() => 1));
  }

  it('scrapes three members with mutual TLS, without any private key being copied', async (context) => {
    const prepared = await monitor(accessTo(secure[0]!));
    expect(prepared.members.map(({ target }) => target)).toEqual(secure.map(({ url }) => url));
    expect(stepIds(prepared)).toEqual(['certificates', 'add-job', 'dashboards', 'verify']);
    for (const path of prepared.files.current) expect(readFileSync(path, 'utf8')).not.toContain('PRIVATE KEY');
    await follow(prepared, accessTo(secure[0]!), context);
  });

  if (isFullRun)
    it('scrapes the HTTP port of a member whose client port serves only gRPC', async (context) => {
      const prepared = await monitor(accessTo(split));
      expect(prepared.members).toMatchObject([{ target: splitHttp, state: 'local' }]);
      await follow(prepared, accessTo(split), context);
    });

  if (isFullRun)
    it('scrapes bench cluster', async (context) => {
      const { child, ended } = start(['cluster', '--port', String(await freePort())]);
      context.onTestFinished(async () => void (child.kill('SIGINT'), await ended));
      let output = '';
      child.stdout!.on('data', (chunk) => (output += chunk));
      await context.expect.poll(() => output, { timeout: 30_000 }).toContain('Ctrl-C stops');
      const args = ['--endpoints', /ETCDCTL_ENDPOINTS=([^,]+)/.exec(output)![1]!, '--name', 'backup'];
      const prepared = await monitor(args);
      expect([prepared.verdict, prepared.members.length]).toEqual(['READY', 3]);
      await follow(prepared, args, context);
    });
});

const job = (targets: readonly string[], more = {}) => ({ job_name: 'etcd', static_configs: [{ targets }], ...more });
const overTls = (config: object = tlsConfig) => ({ scheme: 'https', tls_config: config });

async function verify(etcd: Etcd, jobs: readonly object[], { onTestFinished }: TestContext, rules = [shippedRules]) {
  const global = { scrape_interval: '1s', evaluation_interval: '1s' };
  const prometheus = await startPrometheusWith({ global, rule_files: rules, scrape_configs: jobs });
  onTestFinished(() => prometheus.stop());
  await expect.poll(() => prometheus.query('count(up)'), { timeout: 90_000 }).not.toBeNull();
  return monitor([...accessTo(etcd), '--prometheus', prometheus.url]);
}

describe.concurrent('the reported cause of a failing scrape', () => {
  const foreign = { cert_file: inFolder('other.crt'), key_file: inFolder('other.key') };
  const mistakes = [
    { mistake: 'the gRPC port', cause: 'scrape-grpc-only', isGrpc: true, fields: overTls() },
    { mistake: 'the gRPC port without TLS', cause: 'scrape-grpc-only', isGrpc: true, fields: {} },
    { mistake: 'a wrong metrics_path', cause: 'scrape-not-found', fields: { ...overTls(), metrics_path: '/metric' } },
    { mistake: 'a low sample_limit', cause: 'scrape-limit', fields: { ...overTls(), sample_limit: 10 } },
    { mistake: 'plain HTTP', cause: 'scrape-scheme', fields: {} },
    { mistake: 'no CA', cause: 'scrape-server-certificate', fields: overTls({}) },
    {
      mistake: 'a wrong server_name',
      cause: 'scrape-server-certificate',
      fields: overTls({ ...tlsConfig, server_name: 'x' }),
    },
    { mistake: 'no client certificate', cause: 'scrape-client-certificate', fields: overTls({ ca_file: tls.caFile }) },
    {
      mistake: 'an untrusted client certificate',
      cause: 'scrape-client-certificate',
      fields: overTls({ ...tlsConfig, ...foreign }),
    },
  ];
  it.for(cases(mistakes.slice(0, 1), mistakes))(
    'is $cause for $mistake',
    async ({ cause, isGrpc = false, fields }, context) => {
      const result = await verify(split, [job([hostOf(isGrpc ? split : { url: splitHttp })], fields)], context);
      expect([result.verdict, problemsIn(result)]).toEqual(['FAIL', [`scraped ${cause} ${split.name}`]]);
      expect(stepIds(result)).toEqual(['fix-scrape']);
    },
  );
});

if (isFullRun)
  describe.concurrent('the verification of a Prometheus does not pass', () => {
    it('if it does not scrape one of the members', async (context) => {
      const result = await verify(secure[0]!, [job(secure.slice(0, 2).map(hostOf), overTls())], context);
      expect([result.verdict, problemsIn(result)]).toEqual(['FAIL', [`scraped ${secure[2]!.name}`]]);
      expect(stepIds(result)).toContain('add-job');
    });

    it('if it scrapes only another cluster', async (context) => {
      const result = await verify(split, [job([hostOf(plain)])], context);
      expect([result.verdict, problemsIn(result)]).toEqual(['FAIL', [`scraped ${split.name}`]]);
    });

    it('if another cluster has the same labels', async (context) => {
      const result = await verify(split, [job([splitHttp.slice(8), hostOf(secure[0]!)], overTls())], context);
      expect([result.verdict, problemsIn(result)]).toEqual(['WARNING', ['scraped-once']]);
    });

    it('if the job has a target that is not a member', async (context) => {
      const result = await verify(plain, [job([hostOf(plain), new URL(plain.peerUrl).host])], context);
      expect([result.verdict, problemsIn(result)]).toEqual(['WARNING', ['other-targets']]);
    });

    it('if the alert rules are missing', async (context) => {
      const result = await verify(plain, [job([hostOf(plain)])], context, []);
      expect([result.verdict, problemsIn(result), stepIds(result)]).toEqual(['FAIL', ['rules'], ['add-rules']]);
    });

    it('if the alert rules are outdated', async (context) => {
      const older = inFolder('older-rules.yml');
      writeFileSync(older, readFileSync(shippedRules, 'utf8').replace('alert: EtcdNoLeader', 'alert: Renamed'));
      const result = await verify(plain, [job([hostOf(plain)])], context, [older]);
      expect([result.verdict, problemsIn(result), stepIds(result)]).toEqual(['FAIL', ['rules'], ['add-rules']]);
    });

    it('if it drops a metric of one member', async (context) => {
      const dropped = `etcd_disk_wal_fsync.*;${hostOf(secure[1]!)}`;
      const drop = { action: 'drop', source_labels: ['__name__', 'instance'], regex: dropped };
      const result = await verify(
        secure[0]!,
        [job(secure.map(hostOf), { ...overTls(), metric_relabel_configs: [drop] })],
        context,
      );
      expect([result.verdict, problemsIn(result)]).toEqual(['FAIL', [`dashboard ${secure[1]!.name}`]]);
      expect(stepIds(result)).toEqual(['keep-metrics']);
    });

    it('if it scrapes less often than the rules need', async (context) => {
      const result = await verify(plain, [job([hostOf(plain)], { scrape_interval: '61s' })], context);
      expect([result.verdict, problemsIn(result)]).toEqual(['FAIL', ['scrape-interval']]);
    });

    it('if it scrapes through a load balancer', async (context) => {
      let turn = 0;
      const balancer = createServer((request, response) => {
        const { url } = secure[turn++ % secure.length]!;
        const files = {
          rejectUnauthorized: false,
          cert: readFileSync(tls.certFile),
          key: readFileSync(tls.keyFile),
        };
        get(`${url}${request.url}`, files, (upstream) => upstream.pipe(response.writeHead(200, upstream.headers)));
      }).listen(await freePort(), '127.0.0.1');
      context.onTestFinished(() => void balancer.close());
      await once(balancer, 'listening');
      const target = `127.0.0.1:${(balancer.address() as AddressInfo).port}`;
      const result = await verify(secure[0]!, [job([target])], context);
      expect(result.members.map(({ scrapedBy }) => scrapedBy)).toEqual([[], [], []]);
      expect(stepIds(result)).toContain('fix-scrape');
    });
  });

describe('the output directory of bench monitor', () => {
  it('keeps a file that the user has edited', async () => {
    const { files } = await monitor(accessTo(plain));
    const config = join(files.folder, 'prometheus.yml');
    const written = readFileSync(config, 'utf8');
    writeFileSync(config, '# mine\n');
    const again = await monitor(accessTo(plain), files.folder);
    expect([again.verdict, again.files.kept]).toEqual(['WARNING', [config]]);
    expect([readFileSync(config, 'utf8'), readFileSync(`${config}.new`, 'utf8')]).toEqual(['# mine\n', written]);
  });

  it.each([
    { what: 'no arguments', code: 2, args: () => [] },
    { what: 'a positional URL', code: 2, args: () => [plain.url] },
    { what: 'an invalid --name', code: 2, args: () => [...accessTo(plain), '--name', 'Prod EU'] },
    {
      what: 'a --prometheus URL without a scheme',
      code: 2,
      args: () => [...accessTo(plain), '--prometheus', 'localhost:9090'],
    },
    { what: 'an --out that is a file', code: 2, args: () => [...accessTo(plain), '--out', tls.caFile] },
    {
      what: 'a --prometheus URL that points to etcd',
      code: 6,
      args: () => [...accessTo(plain), '--prometheus', plain.url],
    },
    { what: 'a TLS endpoint without --cacert', code: 6, args: () => ['--endpoints', split.url] },
  ])('is not written for $what, and the command exits with $code and a one-line error', async ({ code, args }) => {
    const cwd = newFolder();
    const ended = await start(['monitor', ...args()], { cwd }).ended;
    expect(ended).toMatchObject({ code, stdout: '' });
    expect(ended.stderr).toMatch(/^bench: .*\n$/);
    expect(readdirSync(cwd)).toEqual([]);
  });
});

it('bench monitor adds nothing to the Raft log', async () => {
  const committed = async () =>
    /^etcd_server_proposals_committed_total .*/m.exec(await (await fetch(`${plain.url}/metrics`)).text())![0];
  const before = await committed();
  await monitor(accessTo(plain));
  expect(await committed()).toBe(before);
});
