import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { serverSample, ServerScraper } from '../../../src/bench/experiment/server-scraper.ts';
import { sampledLines } from '../../../src/collect/member-figures.ts';
import { SmallCalls } from '../../../src/bench/experiment/small-calls.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { parseExposition } from '../../../src/metrics/exposition.ts';

it('the metrics scraper records no sample for a scrape that the server answered from its cache', async () => {
  const cpuSeconds = [1, 1, 3, 3];
  const server = createServer((_, response) => response.end(`process_cpu_seconds_total ${cpuSeconds.shift()}\n`));
  server.listen({ port: 0, host: '127.0.0.1' });
  await once(server, 'listening');
  try {
    const { port } = server.address() as AddressInfo;
    const scraper = new ServerScraper([parseEndpoint(`http://127.0.0.1:${port}`)], null);
    for (const seconds of [1, 1, 3]) {
      const [exposition] = await scraper.scrapeAll();
      expect(exposition!.value('process_cpu_seconds_total')).toBe(seconds);
    }
    const [series] = await scraper.finish(0);
    expect(series!.samples.map((sample) => sample.cpuSecondsTotal)).toEqual([1, 3]);
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

it('the metrics scraper measures the round trip to a metrics listener, which has no /version', async () => {
  const server = createServer((_, response) => response.writeHead(404).end()).listen({ port: 0, host: '127.0.0.1' });
  await once(server, 'listening');
  const calls = new SmallCalls(parseEndpoint(`http://127.0.0.1:${(server.address() as AddressInfo).port}`), null);
  onTestFinished(() => {
    calls.close();
    server.close();
  });
  calls.start();
  await vi.waitFor(() => expect(calls.takeFastestMs()).not.toBeNull(), 4_000);
});

it('the metrics scraper gets the same sample from the selected metric lines as from the full scrape', () => {
  const pages = ['after', 'before'].map((name) =>
    readFileSync(new URL(`../../metrics/recorded/etcd-3.4.23-${name}.txt`, import.meta.url), 'utf8'),
  );
  const sampleOf = ([now, before]: string[]) => serverSample(0, parseExposition(now!), parseExposition(before!));
  expect(sampleOf(pages).walFsyncsTotal).toBeGreaterThan(0);
  expect(sampleOf(pages.map((page) => page.match(sampledLines)!.join('\n')))).toEqual(sampleOf(pages));
});
