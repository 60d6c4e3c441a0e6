/** What `bench check FILE` concludes from one short file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import { parseClientErrors } from '../../../src/outputs/client-errors.ts';
import { collectFrom } from '../../tools/recorded-cases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-named-'));
afterAll(() => rmSync(folder, { recursive: true }));

function fileWith(name: string, ...lines: string[]): string {
  writeFileSync(join(folder, name), `${lines.join('\n')}\n`);
  return join(folder, name);
}

async function causesOf(...lines: string[]) {
  return judgeEvidence(await collectFrom(fileWith('paste.txt', ...lines))).causes;
}

const errorsIn = (...lines: string[]) => parseClientErrors(lines.join('\n'), 'paste.txt').items;

describe('a startup error in a saved Talos or k3s log', () => {
  const talos = (message: string, node = '192.0.2.33') => `${node}: [talos] ${message}`;
  const waits = talos('etcd is waiting to join the cluster, if this node is the first node in the cluster, please run');
  const start = 'service[etcd](Running): Started task etcd (PID 3100) for container etcd';
  const behind = talos('retrying error: etcdserver: can only promote a learner member which is in sync with leader');
  const k3s = (second: number, message: string) => `Mar 01 10:00:0${second} cp1 k3s[7]: level=info msg="${message}"`;
  const [fails, connects] = ['Failed to test data store connection: EOF', 'etcd data store connection OK'];

  it('on Talos is reported as an unpromoted learner if the log shows one', async () => {
    expect(await causesOf(waits, behind, talos(start))).toMatchObject([{ trouble: 'learner-not-promoted' }]);
  });

  it.each([
    ['is resolved once etcd runs', [waits, talos(start)], []],
    ['is resolved once the learner is promoted', [behind, talos('successfully promoted etcd member')], []],
    ['counts again after a reset', [waits, talos(start), waits], ['talos-bootstrap']],
    ['persists if etcd starts only on another node', [waits, talos(start, '192.0.2.34')], ['talos-bootstrap']],
    ['of k3s is resolved once k3s connects', [k3s(1, fails), k3s(2, connects)], []],
    ['counts in a journal with the newest line first', [k3s(2, fails), k3s(1, connects)], ['k3s-own-etcd']],
  ])('%s', (_, lines, expected) => {
    expect(errorsIn(...lines).map(({ trouble }) => trouble)).toEqual(expected);
  });

  it('that has been resolved is not quoted from the log either', async () => {
    const { story } = await collectFrom('--log', fileWith('dmesg.log', waits, talos(start)));
    expect(story?.otherTold).toBeUndefined();
  });
});

describe('slow-request traces of the API server', () => {
  const own = (call: string, took: string) =>
    `I0314 08:10:21.100200 1 trace.go:116] Trace[17]: "${call}" type:*coordination.Lease (started: 2025-03-14 08:10:12.6 +0000 UTC m=+410.1) (total time: ${took}):`;
  const update = (took: string) => own('GuaranteedUpdate etcd3', took);
  const step = 'Trace[17]: ["Create etcd3" key:/events/a,type:*core.Event,resource:events 6500ms (10:06:14.900)';
  const routine = Array.from({ length: 400 }, () => 'I0314 08:10:22.000000 1 a.go:1] synced');

  it('are reported as a symptom of slow storage', async () => {
    expect(await causesOf(update('8.5s'))).toMatchObject([{ id: 'client-apiserver-slow-storage' }]);
  });

  it.each([
    ['give the duration of the slowest etcd call', [update('7.5s'), update('8.500100200s'), update('3s')], ['8.5 s']],
    ['give the duration of a slow step of a request', [step], ['6.5 s']],
    ['are found in a long log', [update('8500ms'), ...routine], ['8.5 s']],
    ['are ignored if the call is only a little slow', [update('612ms')], []],
    ['are ignored for a recursive list', [own('List(recursive=true) etcd3', '3s')], []],
    ['are ignored for a slow webhook', [own('Call validating webhook', '9s')], []],
  ])('%s', (_, lines, expected) => {
    expect(errorsIn(...lines).map(({ what }) => what)).toEqual(expected);
  });
});

it.each([
  ['removed-member.txt', 'etcd'],
  ['3-wont-start.log', 'etcd'],
  ['infra2.log', 'infra2'],
  ['node-b.log', 'node-b'],
  ['etcd-controlplane.log', 'etcd-controlplane'],
])('the member in a log file called %s gets the name %s', async (file, name) => {
  const line = '2025-05-06 07:08:09.200300 E | etcdserver: the member has been permanently removed from the cluster';
  expect((await collectFrom(fileWith(file, line))).story?.members).toMatchObject([{ name }]);
});

it.each([
  [
    ">==> Creating data dir...\nmkdir: cannot create directory '/bitnami/etcd/data': Permission denied",
    'bitnami-volume-permission',
  ],
  ["mkdir: cannot create directory '/bitnami/etcd/data': Permission denied", 'bitnami-volume-permission'],
  ["chmod: changing permissions of '/bitnami/etcd/data': Operation not permitted", 'bitnami-volume-permission'],
  ["mkdir: cannot create directory '/bitnami/etcd/data': Read-only file system", 'read-only-disk'],
])('a crash loop is explained by the container output %j', async (output, trouble) => {
  const pods = 'NAME     READY   STATUS             RESTARTS   AGE\netcd-0   0/1     CrashLoopBackOff   4          2m';
  const causes = await causesOf(pods, '', output);
  expect(causes.map((cause) => [cause.members, cause.reasons?.[0]?.id ?? cause.trouble])).toEqual([
    [['etcd-0'], trouble],
  ]);
});

describe('an etcd configuration passed as a file argument', () => {
  const talos = 'cluster:\n  etcd:\n    extraArgs:\n      listen-metrics-urls: http://127.0.0.1:2381';

  it.each([
    ['patch.yaml', talos],
    ['patch.txt', talos],
    ['controlplane.yaml', `version: v1alpha1\nmachine:\n  type: controlplane\n${talos}`],
    ['all.yml', 'etcd_deployment_type: host\netcd_log_level: error\netcd_snapshot_count: 10000'],
    ['etcd.conf', 'name: a\nheartbeat-interval: 100'],
    ['kv.nomad', 'job "kv" {\n  args = ["--listen-client-urls=http://127.0.0.1:2379"]\n}'],
    ['command.txt', 'etcd --name a'],
  ])('in %s is read as with --config', async (name, text) => {
    const path = fileWith(name, text);
    const { config, saved } = await collectFrom(path);
    expect(config?.configurations).toEqual((await collectFrom('--config', path)).config!.configurations);
    expect(saved?.files).toMatchObject([{ uses: ['config'], problem: null }]);
  });

  it.each(['etcd 3.5.1 on three nodes - run with -v', 'name: shop\nport: 80'])('is not found in %j', async (text) => {
    await expect(collectFrom(fileWith('notes.txt', text))).rejects.toMatchObject({ code: 'CHECK_FILE' });
  });

  const service = (name: string, rest: string) => `  ${name}: { image: "quay.io/coreos/etcd:v3.6.4", ${rest} }`;
  const server = service('store', 'command: [etcd, --data-dir=/data]');
  it.each([
    ['a helper service next to a server', [server, service('seed', 'command: [/tools/seed.sh]')], 1],
    ['only a service that runs a script', [service('store', 'command: [/setup.sh]')], 1],
    ['a service that runs start-etcd.sh next to a server', [server, service('b', 'command: [/start-etcd.sh]')], 2],
    [
      'a service with a script and ETCD_NAME next to a server',
      [server, service('b', 'command: [/setup.sh], environment: [ETCD_NAME=b]')],
      2,
    ],
  ])('that is a Compose file with %s yields $2 etcd server(s)', async (_, services, count) => {
    const { config } = await collectFrom(fileWith('compose.yml', 'services:', ...services));
    expect(config?.configurations).toHaveLength(count);
  });
});
