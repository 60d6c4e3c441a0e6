/**
 * Uses certificates made by common recipes. bench must accept and reject them as etcd and Go clients do, both as client
 * and as server certificates.
 */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { certificateAt } from '../../../src/collect/member-probe.ts';
import { createChannel, defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { defaultTls } from '../../../src/client/tls.ts';
import { ByteBudget } from '../../../src/wire/byte-budget.ts';
import { listen } from '../../../src/wire/server-socket.ts';
import { TestCa, type KeyPair } from '../../tools/certificates.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { type BenchNode, startNode } from '../../tools/node.ts';
import { type Made, make, recipes } from '../../tools/recipes.ts';
import { etcd35, etcd37 } from '../../tools/releases.ts';

let folder: string;
let ca: TestCa;
let made: readonly Made[];
let etcds: readonly Etcd[];
let node: BenchNode;
let nodeUrl: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-recipes-'));
  const place = (name: string): string => join(folder, name);
  ca = await TestCa.create();
  const server = await ca.issue();
  made = await Promise.all(recipes.map((recipe, i) => make(recipe, folder, i)));
  await writeFile(place('server.crt'), server.certPem);
  await writeFile(place('server.key'), server.keyPem);
  await writeFile(place('all.crt'), `${[ca.certPem, ...made.map(({ caPem }) => caPem)].join('\n')}\n`);
  const tls = { certFile: place('server.crt'), keyFile: place('server.key'), caFile: place('all.crt') };
  etcds = await Promise.all(['etcd', etcd35.etcd, etcd37.etcd].map((binary) => startEtcd({ tls, binary })));
  nodeUrl = `https://127.0.0.1:${await freePort()}`;
  const urls = [`--listen-client-urls=${nodeUrl}`, `--advertise-client-urls=${nodeUrl}`];
  const files = [`--cert-file=${tls.certFile}`, `--key-file=${tls.keyFile}`, `--trusted-ca-file=${tls.caFile}`];
  node = await startNode({ args: [...urls, ...files] });
});
afterAll(async () => {
  await Promise.all([node, ...etcds].map((each) => each.stop()));
  await rm(folder, { recursive: true });
});

/** Whether a server lets the client in. */
function takes(url: string, { certPem, keyPem }: KeyPair): Promise<boolean> {
  return new Promise((resolve) => {
    get(`${url}/health`, { ca: ca.certPem, cert: certPem, key: keyPem, agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    }).once('error', () => resolve(false));
  });
}

interface Objections {
  /** What they say to a server with this certificate; null if they trust it. */
  readonly etcdctl: string | null;
  readonly ours: string | null;
  /** What `bench check` misses in it when it is that of a member. */
  readonly lacks: readonly string[];
}

async function objections({ caPem, certPem, keyPem }: Made): Promise<Objections> {
  const server = await listen({
    address: { host: '127.0.0.1', port: 0 },
    tls: { cert: certPem, key: keyPem },
    routes: { unary: new Map(), streaming: new Map() },
    http: null,
    budget: new ByteBudget(1e6),
  });
  const caFile = join(folder, `${server.port}.crt`);
  await writeFile(caFile, caPem);
  const url = `https://localhost:${server.port}`;
  const words = ['--endpoints', url, '--cacert', caFile, '--command-timeout=2s', 'get', 'a'];
  const { stderr: said } = await promisify(execFile)(etcd37.etcdctl, words, { env: cleanEnvironment() }).catch(
    (error: unknown) => error as { stderr: string },
  );
  const channel = createChannel(parseEndpoint(url), { ...defaultChannelSettings, tls: { ...defaultTls, caPem } });
  const ours = await channel.connect().then(
    () => null,
    ({ message }: Error) => message,
  );
  await channel.close(0);
  const evidence = await certificateAt(parseEndpoint(url), null, { of: 'a member', isPeer: true });
  await server.close(0);
  return { etcdctl: said.includes('Unimplemented') ? null : said, ours, lacks: evidence!.lacks };
}

const refusedByBoth = {
  etcdctl: expect.stringContaining('x509: certificate specifies an incompatible key usage') as unknown,
  ours: expect.stringContaining('x509: certificate is not valid for server authentication') as unknown,
};

describe.each(recipes.map(({ name }, i) => ({ name, i })))(
  'a certificate that is made in the style of $name',
  ({ i }) => {
    it('is accepted or rejected as a client certificate by bench node just as by etcd', async () => {
      const byEtcd = await Promise.all(etcds.map(({ url }) => takes(url, made[i]!)));
      const ours = await takes(nodeUrl, made[i]!);
      expect(byEtcd).toEqual([ours, ours, ours]);
    });

    it('is trusted as a server certificate by our client exactly if etcdctl trusts it, except for a legacy Common Name', async () => {
      const { etcdctl, ours, lacks } = await objections(made[i]!);
      expect(lacks.length === 0).toBe(etcdctl === null && (await takes(etcds.at(-1)!.url, made[i]!)));
      // Here we take more than Go does. `bench check` tells about it.
      if (etcdctl?.includes('legacy Common Name') === true) expect(ours).toBeNull();
      else expect({ etcdctl, ours }).toEqual(ours === null ? { etcdctl: null, ours } : refusedByBoth);
    });
  },
);
