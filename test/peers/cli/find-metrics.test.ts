/**
 * Metrics on real etcd: where the commands find them if the client port serves only gRPC, and what the check reads in their error
 * counters. Each listener is in the member's flags or in --metrics-url, so no test guesses a port.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { sleep } from '../../../src/base/clock.ts';
import type { RunResult } from '../../../src/bench/result/result.ts';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { bench, onlyRun, resultsFolder } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { freePort } from '../../tools/ports.ts';
import { TcpProxy } from '../../tools/tcp-proxy.ts';
import { etcd36, etcd37 } from '../../tools/releases.ts';

async function check(...args: readonly string[]): Promise<CheckVerdict> {
  return JSON.parse((await bench('check', '--json', ...args)).stdout) as CheckVerdict;
}

const statusOf = ({ findings }: CheckVerdict, id: string): string | undefined =>
  findings.find((finding) => finding.id === id)?.status;

const clientOf = (url: string): Client =>
  new Client({ endpoints: [parseEndpoint(url)], channel: defaultChannelSettings, user: null, timeoutMs: 20_000 });

const key = utf8('key');

describe('with --listen-client-http-urls', () => {
  let etcd: Etcd;
  let httpUrl: string;
  beforeAll(async () => {
    httpUrl = `http://127.0.0.1:${await freePort()}`;
    etcd = await startEtcd({ binary: etcd37.etcd, args: [`--listen-client-http-urls=${httpUrl}`] });
  });
  afterAll(() => etcd.stop());

  it('bench check finds the metrics URL in the flags of the process, and reports reads of a compacted revision', async () => {
    const client = clientOf(etcd.url);
    await client.unary(KV.Put, { key });
    const { header } = await client.unary(KV.Put, { key });
    await client.unary(KV.Compact, { revision: header!.revision });
    const end = new AbortController();
    const reading = (async () => {
      for (; !end.signal.aborted; await sleep(10)) await client.unary(KV.Range, { key, revision: 1 }).catch(() => null);
    })();
    const { findings } = await check('--endpoints', etcd.url).finally(() => end.abort());
    await reading.finally(() => client.close());
    expect(findings.find(({ id }) => id === 'rejected-requests')).toMatchObject({
      status: 'warn',
      trouble: 'compacted-revision',
    });
  });

  it('bench run scrapes the metrics too', async () => {
    const results = await resultsFolder();
    try {
      await bench('run', 's', '--endpoints', etcd.url, '--duration', '1s', '--rate', '20', '--out', results.path);
      const { rounds } = JSON.parse(
        await readFile(join(await onlyRun(results.path), 'result.json'), 'utf8'),
      ) as RunResult;
      expect(rounds[0]!.server.series).toMatchObject([{ endpoint: etcd.url, unavailable: null }]);
    } finally {
      await results.remove();
    }
  });
});

it('behind a tunnel the check asks for --metrics-url, and uses it', async () => {
  const tunnel = await TcpProxy.to();
  const [url, httpUrl] = [tunnel.url, `http://127.0.0.1:${await freePort()}`];
  const args = [`--listen-client-http-urls=${httpUrl}`];
  const etcd = await startEtcd({ binary: etcd37.etcd, args, advertised: [url] });
  tunnel.ports = [etcd.clientPort];
  try {
    const [without, given] = await Promise.all([
      bench('check', '--endpoints', url),
      check('--endpoints', url, '--metrics-url', `${httpUrl}/metrics`),
    ]);
    expect(without.stdout).toContain('--metrics-url');
    expect(statusOf(given, 'quota-used')).toBe('pass');
  } finally {
    tunnel.close();
    await etcd.stop();
  }
});

it('the check for rejected requests is skipped on etcd 3.6.4, which counts only one of two listeners', async () => {
  const urls = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const args = [`--listen-client-urls=${urls.join()}`];
  const etcd = await startEtcd({ binary: etcd36.etcd, args, advertised: [urls[0]!] });
  try {
    for (const client of urls.map(clientOf)) {
      for (let i = 0; i < 20; i++) await client.unary(KV.Range, { key });
      await client.close();
    }
    expect(statusOf(await check('--endpoints', urls[0]!), 'refusals')).toBe('skip');
  } finally {
    await etcd.stop();
  }
});
