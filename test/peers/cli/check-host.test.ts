/** A check must reach a real cluster only through its Host object, so that the same code also works through ssh. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { defaultTls } from '../../../src/client/tls.ts';
import { gatherCluster } from '../../../src/collect/gather-cluster.ts';
import { type Host, localHost } from '../../../src/collect/host.ts';
import { TestCa } from '../../tools/certificates.ts';
import { discard } from '../../tools/cluster.ts';
import { startEtcdCluster } from '../../tools/etcd.ts';

it.each(['plain text', 'TLS'])(
  'a check opens every connection with Host.dial, never directly, over %s',
  async (kind) => {
    const folder = await mkdtemp(join(tmpdir(), 'qb-host-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const ca = await TestCa.create();
    const { certPem, keyPem } = await ca.issue();
    const files = { certFile: join(folder, 'server.crt'), keyFile: join(folder, 'server.key') };
    await Promise.all([writeFile(files.certFile, certPem), writeFile(files.keyFile, keyPem)]);
    const tls = kind === 'TLS' ? { ...defaultTls, caPem: ca.certPem } : null;
    const etcds = await startEtcdCluster(3, kind === 'TLS' ? { tls: files } : {});
    onTestFinished(async () => {
      await discard(etcds);
    });

    const dialed: number[] = [];
    const host: Host = {
      ...localHost,
      dial: (address, signal) => {
        dialed.push(address.port);
        return localHost.dial(address, signal);
      },
    };
    // net, tls, http and fetch all connect through this method.
    const connect = vi.spyOn(Socket.prototype, 'connect');
    onTestFinished(() => connect.mockRestore());
    const gather = () =>
      gatherCluster({
        host,
        tls,
        endpoints: [parseEndpoint(etcds[0]!.url)],
        user: null,
        ownCertificates: [],
        command: [],
        hashAll: true,
        backup: null,
        contents: { timeMs: 5_000, onPage: () => {} },
        prometheus: null,
      });

    const { members } = await gather();
    for (const { status, metrics, hash, clockAheadMs, scrapes, certificates } of members) {
      expect([status, metrics, hash, clockAheadMs].map(({ missing }) => missing)).toEqual([null, null, null, null]);
      expect(scrapes!.length).toBeGreaterThanOrEqual(2);
      expect(certificates.length > 0).toBe(kind === 'TLS');
    }
    const ports = etcds.flatMap(({ url, peerUrl }) => [url, peerUrl].map((each) => parseEndpoint(each).port));
    expect(new Set(dialed)).toEqual(new Set(ports));

    // A stalled member gets further probes.
    process.kill(etcds[2]!.pid, 'SIGSTOP');
    expect((await gather()).members[2]!.takesConnections).toBe(true);
    expect(connect).toHaveBeenCalledTimes(dialed.length);
  },
);
