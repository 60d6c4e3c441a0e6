/**
 * Tests `bench check --every` on a cluster with TLS and injected faults. Each change must be reported once: as text, as
 * JSON and as an alert.
 */
import { execFileSync } from 'node:child_process';
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { bench, linesOf, root, start, type Started } from '../../tools/bench.ts';
import { TestCa } from '../../tools/certificates.ts';
import { startEtcdCluster, type Etcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { type Prometheus, startPrometheusWith } from '../../tools/prometheus.ts';

const patient = { timeout: 60_000, interval: 100 };
let folder: string;
let ca: TestCa;
let members: Etcd[];
let prometheus: Prometheus;
let metrics: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-watch-'));
  ca = await TestCa.create('watch', { validToDays: 300 });
  await writeFile(place('ca.crt'), ca.certPem);
  await renew('server', 300);
  await renew('client', 5);
  metrics = `127.0.0.1:${await freePort()}`;
  const tls = { certFile: place('server.crt'), keyFile: place('server.key'), caFile: place('ca.crt') };
  [members, prometheus] = await Promise.all([
    startEtcdCluster(3, { tls, args: ['--quota-backend-bytes=16777216'] }),
    startPrometheusWith({
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: [join(root, 'grafana/rules.yml')],
      scrape_configs: [{ job_name: 'check', static_configs: [{ targets: [metrics] }] }],
    }),
  ]);
});
afterAll(async () => {
  await Promise.all([...members, prometheus].map((each) => each.stop()));
  await rm(folder, { recursive: true });
});

const place = (name: string): string => join(folder, name);

async function renew(name: string, validToDays: number): Promise<void> {
  const { certPem, keyPem } = await ca.issue({ validToDays });
  for (const [file, text] of [
    [`${name}.crt`, certPem],
    [`${name}.key`, keyPem],
  ] as const) {
    await writeFile(place('new'), text);
    await rename(place('new'), place(file));
  }
}

const access = (): readonly string[] => [
  ...['--endpoints', members.map(({ url }) => url).join()],
  ...['--cacert', place('ca.crt'), '--cert', place('client.crt'), '--key', place('client.key')],
];

function watch(...flags: readonly string[]): { readonly run: Started; readonly lines: () => string[] } {
  const run = start(['check', ...access(), '--every', '1s', ...flags]);
  let text = '';
  run.child.stdout!.on('data', (chunk: Buffer) => (text += chunk.toString()));
  return { run, lines: () => linesOf(text) };
}

it('bench check --every keeps running while all members are down, and is rejected without --endpoints', async () => {
  const { run, lines } = watch();
  await vi.waitFor(() => expect(lines()).not.toHaveLength(0), patient);
  await Promise.all(members.map((member) => member.stop(true)));
  await vi.waitFor(() => expect(lines().join('\n')).toMatch(/Cannot reach/), patient);
  members = await Promise.all(members.map((member) => member.restart()));
  await vi.waitFor(() => expect(lines().join('\n')).toMatch(/The cluster is reachable again/), patient);
  run.child.kill('SIGINT');
  await run.ended;
  const refused = await start(['check', '--every', '1s']).ended;
  expect([refused.code, refused.stderr]).toEqual([
    2,
    'bench: --every needs --endpoints; add --endpoints, or omit --every\n',
  ]);
});

it('bench check --every reports each change in the health of a cluster once', { timeout: 300_000 }, async () => {
  const text = watch();
  const json = watch('--json', '--metrics-listen', metrics);
  let seen = 0;
  /** The next lines, without their times. There are no others before. */
  const told = async (...patterns: readonly RegExp[]): Promise<void> => {
    await vi.waitFor(() => expect(text.lines().length).toBeGreaterThanOrEqual(seen + patterns.length), patient);
    const lines = text.lines().slice(seen);
    seen += lines.length;
    expect(lines.map((line) => line.replace(/^\d\d:\d\d:\d\d {2}/, ''))).toEqual(
      patterns.map((pattern) => expect.stringMatching(pattern) as string),
    );
  };
  /** The other one looks at other times. */
  const jsonTells = (verdict: 'FAIL' | 'PASS'): Promise<void> =>
    vi.waitFor(() => expect(json.lines().at(-1)).toContain(`"verdict":"${verdict}"`), patient);
  const alert = (labels: string): Promise<void> =>
    vi.waitFor(async () => expect(await prometheus.query(`ALERTS{${labels}}`)).toBe(1), patient);

  await told(/^The certificate of .*client\.crt expires on .* in 4 days$/);
  await alert('alertname="BenchCheckCause",cause="certificates"');
  await renew('client', 300);
  await told(/^Resolved: the certificate of .*client\.crt expires/, /^Healthy: 3 members of etcd 3\.4\.23, \w+ leads$/);

  const i = members.findIndex(({ name }) => text.lines().at(-1)!.includes(`${name} leads`));
  const leader = members[i]!;
  await leader.kill();
  await told(new RegExp(`^${leader.name} is down: `));
  await alert(`alertname="BenchCheckCause",cause="members",member="${leader.name}"`);
  members[i] = await leader.restart();
  await told(new RegExp(`^${leader.name} is back$`), /^Healthy/);
  await jsonTells('PASS');

  process.kill(members[i].pid, 'SIGSTOP');
  await told(new RegExp(`^${leader.name} (hangs|is down): `));
  await jsonTells('FAIL');
  process.kill(members[i].pid, 'SIGCONT');
  await told(new RegExp(`^${leader.name} is back$`), /^Healthy/);
  await jsonTells('PASS');

  const put = (): Buffer =>
    execFileSync('etcdctl', [...access(), 'put', 'key'], { input: Buffer.alloc(1_400_000, 'x'), stdio: 'pipe' });
  expect(() => Array.from({ length: 20 }, put)).toThrow('database space exceeded');
  // Before that it may tell that the quota is nearly full, and after it that so large values made commits slow.
  await vi.waitFor(
    () => expect(text.lines().join('\n')).toMatch(/All puts are rejected because the database/),
    patient,
  );
  expect((await bench('fix', 'space', ...access(), '--yes')).code).toBe(0);
  await vi.waitFor(() => expect(text.lines().at(-1)).toMatch(/Healthy/), patient);

  await jsonTells('PASS');
  const changes = json.lines().map((line) => JSON.parse(line) as Record<'began' | 'ended', { readonly id: string }[]>);
  const began = changes.flatMap((each) => each.began.map(({ id }) => id));
  expect(began.slice(0, 4)).toEqual(['certificates', 'members', 'members', 'space-quota']);
  for (const { run } of [text, json]) run.child.kill('SIGINT');
  const ended = await text.run.ended;
  expect(ended.stdout).toMatch(/ {2}watched for \d+:\d\d: \d+ changes; now healthy: 3 members .*\n$/);
  expect([ended.code, (await json.run.ended).code]).toEqual([0, 0]);
});
