/**
 * Tests how `bench check` identifies real etcd servers that respond at addresses other than their own, such as behind a
 * load balancer or a tunnel.
 */
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseEndpoints } from '../../../src/client/endpoint.ts';
import { defaultTls } from '../../../src/client/tls.ts';
import type { ClusterEvidence } from '../../../src/collect/cluster-evidence.ts';
import { gatherCluster, type GatherOptions } from '../../../src/collect/gather-cluster.ts';
import { memberState } from '../../../src/collect/member-state.ts';
import { TestCa } from '../../tools/certificates.ts';
import { discard } from '../../tools/cluster.ts';
import { type Etcd, startEtcd, startEtcdCluster } from '../../tools/etcd.ts';
import { GrpcRecorder } from '../../tools/grpc-recorder.ts';
import { judgeCluster } from '../../tools/judges.ts';
import { type Connection, TcpProxy } from '../../tools/tcp-proxy.ts';

function gather(endpoints: readonly string[], more: Partial<GatherOptions> = {}): Promise<ClusterEvidence> {
  return gatherCluster({
    endpoints: parseEndpoints(endpoints.join()),
    tls: null,
    user: null,
    ownCertificates: [],
    command: ['check', '--endpoints', endpoints.join()],
    hashAll: false,
    prometheus: null,
    backup: null,
    contents: null,
    ...more,
  });
}

/** `infra0 up`, for each member. */
function statesIn(evidence: ClusterEvidence): string[] {
  return evidence.members.map((member) => `${member.name} ${memberState(member, evidence)}`);
}

/** Three members. Each has the URL of a door of its own in the list of members. */
let doors: TcpProxy[];
let balancer: TcpProxy;
let members: Etcd[];
beforeAll(async () => {
  doors = await Promise.all([TcpProxy.to(), TcpProxy.to(), TcpProxy.to()]);
  members = await startEtcdCluster(3, { advertised: doors.map(({ url }) => url) });
  balancer = await TcpProxy.to(...members.map(({ clientPort }) => clientPort));
  balancer.idleMs = 1_000;
  open();
});
afterAll(async () => {
  for (const each of [...doors, balancer]) each.close();
  await discard(members);
});

/** Closes connections that do not begin with HTTP/2, like a client port without metrics. */
function onlyGrpc(packet: Buffer, connection: Connection): boolean {
  const passes = connection.packets > 0 || packet.toString('latin1').startsWith('PRI ');
  if (!passes) connection.close();
  return passes;
}

function open(): void {
  doors.forEach((door, i) => (door.ports = [members[i]!.clientPort]));
}

describe('a healthy cluster has no finding', () => {
  it.each([
    { at: 'its own URLs', times: 8, prepare: open, endpoints: () => [doors[0]!.url] },
    { at: 'a load balancer', times: 4, prepare: open, endpoints: () => [balancer.url] },
    {
      at: 'ports without metrics',
      times: 4,
      prepare: () => doors.forEach((door) => (door.filter = onlyGrpc)),
      endpoints: () => [doors[0]!.url],
    },
    {
      at: 'tunnels, with no direct access',
      times: 4,
      prepare: () => doors.forEach((door) => (door.ports = [])),
      endpoints: () => members.map(({ url }) => url),
    },
  ])('in $times runs of bench check that connect through $at', async ({ times, prepare, endpoints }) => {
    prepare();
    for (let i = 0; i < times; i += 4) {
      const all = await Promise.all([0, 1, 2, 3].map(() => gather(endpoints())));
      for (const evidence of all) {
        const { verdict, findings } = judgeCluster(evidence);
        const troubles = findings.filter(({ status }) => status !== 'pass' && status !== 'skip');
        expect({ verdict, troubles }).toEqual({ verdict: 'PASS', troubles: [] });
      }
    }
  });
});

it('behind a load balancer, only the dead member is reported as down', async () => {
  for (const door of doors) door.ports = [];
  await members[2]!.kill();
  const evidence = await gather([balancer.url]);
  open();
  expect(statesIn(evidence)).toEqual(['infra0 up', 'infra1 up', 'infra2 down']);
});

describe('members that all advertise the same localhost URL', () => {
  let door: TcpProxy;
  let local: Etcd[];
  beforeAll(async () => {
    door = await TcpProxy.to();
    const url = door.url.replace('127.0.0.1', 'localhost');
    local = await startEtcdCluster(3, { advertised: [url, url, url] });
    door.ports = [local[0]!.clientPort];
  });
  afterAll(async () => {
    door.close();
    await discard(local);
  });

  it('are all found up if each one is listed in --endpoints', async () => {
    expect(statesIn(await gather(local.map(({ url }) => url)))).toEqual(['infra0 up', 'infra1 up', 'infra2 up']);
  });

  it('are not confused with the one member that responds at that URL', async () => {
    const { members: seen } = await gather([local[0]!.url]);
    expect(seen.map(({ status }) => status.missing)).toEqual([
      null,
      expect.stringMatching(/^infra0 responds at the member's URL http:\/\/localhost:/) as unknown,
      expect.stringMatching(/^infra0 responds at the member's URL http:\/\/localhost:/) as unknown,
    ]);
  });

  it('are not confused with a listed endpoint of another cluster', async () => {
    const { members: seen, outsiders } = await gather([members[0]!.url, ...local.map(({ url }) => url)]);
    expect(seen.flatMap(({ status }) => status.value?.version ?? [])).toHaveLength(3);
    expect(outsiders.map(({ kind, endpoint }) => ({ kind, endpoint }))).toContainEqual({
      kind: 'other-cluster',
      endpoint: members[0]!.url,
    });
  });
});

it('two separate servers with the same default ids are not mistaken for one member', async () => {
  const url = 'http://localhost:2380';
  const args = ['--name=default', `--initial-advertise-peer-urls=${url}`, `--initial-cluster=default=${url}`];
  // One after the other: their start times tell them apart, in hundredths of a second.
  const servers = [await startEtcd({ args }), await startEtcd({ args })];
  try {
    const { members: seen, outsiders } = await gather(servers.map((server) => server.url));
    expect(seen.map(({ endpoint }) => endpoint)).toEqual([servers[0]!.url]);
    expect(outsiders).toMatchObject([{ kind: 'same-ids', endpoint: servers[1]!.url, listedAs: seen[0]!.id }]);
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
});

describe('a tunnel to a member with TLS', () => {
  let folder: string;
  let ca: TestCa;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'qb-tunnel-'));
    ca = await TestCa.create();
  });
  afterAll(() => rm(folder, { recursive: true }));

  const certificateCases = [
    {
      outcome: 'accepted',
      names: "the address of the member's advertised URL",
      ipAddresses: ['127.0.0.9'],
      fits: true,
    },
    { outcome: 'rejected', names: 'only an unrelated address', ipAddresses: ['127.0.0.8'], fits: false },
  ];
  for (const { outcome, names, ipAddresses, fits } of certificateCases)
    it(`is ${outcome} if the server certificate has ${names}`, async () => {
      const { certPem, keyPem } = await ca.issue({ dnsNames: [], ipAddresses });
      const tls = { certFile: join(folder, 'crt'), keyFile: join(folder, 'key') };
      await Promise.all([writeFile(tls.certFile, certPem), writeFile(tls.keyFile, keyPem)]);
      const etcd = await startEtcd({ tls, advertised: ['https://127.0.0.9:1'] });
      const asked = gather([etcd.url], { tls: { ...defaultTls, caPem: ca.certPem } });
      try {
        if (fits) expect(statesIn(await asked)).toEqual(['infra0 up']);
        else await expect(asked).rejects.toThrow('certificate is valid for 127.0.0.8, not 127.0.0.1');
      } finally {
        await etcd.stop();
      }
    });
});

it('a password is sent to a loopback URL only if the user gave that URL', async () => {
  const recorder = await GrpcRecorder.start();
  const etcd = await startEtcd({ advertised: [recorder.url] });
  recorder.to = etcd.url;
  const user = { name: 'root', password: 'planted-password' };
  const login = `etcdctl user add root:${user.password} && etcdctl user grant-role root root && etcdctl auth enable`;
  const env = { ...process.env, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: etcd.url };
  try {
    execFileSync('sh', ['-c', login], { env, stdio: 'pipe' });
    expect(statesIn(await gather([etcd.url], { user }))).toEqual(['infra0 up']);
    expect(recorder.text).toContain('Maintenance/Status');
    expect(recorder.text).not.toMatch(/planted|"token"/);
    await gather([recorder.url], { user });
    expect(recorder.text).toMatch(/planted.*"token"/s);
  } finally {
    recorder.close();
    await etcd.stop();
  }
});
