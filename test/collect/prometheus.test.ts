import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Prometheus } from '../../src/collect/prometheus/client.ts';

const series = { metric: { instance: 'db-1' }, value: [7, '5'] };
const answers: Readonly<Record<string, readonly [status: number, text: string]>> = {
  '/thanos/api/v1/query?tenant=a&query=up&time=7': [200, JSON.stringify({ data: { result: [series] } })],
  '/login/api/v1/query?query=up&time=7': [200, '<!doctype html><title>Grafana</title>'],
  '/grafana/api/v1/query?query=up&time=7': [401, '{"message":"Unauthorized"}'],
  '/mimir/api/v1/query?query=up&time=7': [422, '{"status":"error","error":"the query time range exceeds the limit"}'],
  '/odd/api/v1/query?query=up&time=7': [200, '{"data":{"result":[null]}}'],
};

/** It answers as proxies in front of a Prometheus do. */
let server: Server;
let logins: (string | undefined)[];
beforeAll(async () => {
  logins = [];
  server = createServer(({ url, headers }, response) => {
    logins.push(headers.authorization);
    const [status, text] = answers[url ?? ''] ?? [404, '404 page not found'];
    response.writeHead(status).end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => server.close());

const at = (path: string): Prometheus =>
  new Prometheus(`http://me:a%40b@127.0.0.1:${(server.address() as AddressInfo).port}${path}`);

it('queries keep the path, parameters and login of the Prometheus URL', async () => {
  expect(await at('/thanos?tenant=a').query('up', { time: 7 })).toEqual([
    { labels: { instance: 'db-1' }, samples: [[7, 5]] },
  ]);
  expect(logins.at(-1)).toBe(`Basic ${Buffer.from('me:a@b').toString('base64')}`);
  expect(at('/thanos').address).not.toContain('me');
});

it('a password with an unescaped % is accepted, as people type it', async () => {
  const { port } = server.address() as AddressInfo;
  await new Prometheus(`http://me:50%off@127.0.0.1:${port}/thanos?tenant=a`).query('up', { time: 7 });
  expect(logins.at(-1)).toBe(`Basic ${Buffer.from('me:50%off').toString('base64')}`);
});

it.each(['me:hush@h:9090', 'ftp://me:hush@h', 'http://me:hu@sh@h:99999'])(
  'the error for the invalid URL %s does not show its password',
  (url) => {
    expect(() => new Prometheus(url)).toThrow(/^--prometheus (\w+:\/\/)?xxxxx@h(:\d+)? is not a URL$/);
  },
);

it.each([
  ['/login', 'HTTP 200, and the body is not a Prometheus API response'],
  ['/graph', 'HTTP 404, and the body is not a Prometheus API response'],
  ['/odd', 'HTTP 200, and the body is not a Prometheus API response'],
  ['/grafana', 'HTTP 401, Unauthorized'],
  ['/mimir', 'HTTP 422, the query time range exceeds the limit'],
])('a query to a wrong or failing Prometheus URL (path %s) fails with the explanation "%s"', async (path, why) => {
  await expect(at(path).query('up', { time: 7 })).rejects.toThrow(why);
});
