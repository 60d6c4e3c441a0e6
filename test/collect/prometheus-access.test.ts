/** Credentials, redirects and the API's limits, against servers that respond as proxies in front of Prometheus do. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { readRequest } from '../../src/cli/check-options.ts';
import { TypedFlags } from '../../src/cli/flags.ts';
import { withoutPrometheusSecrets } from '../../src/cli/repeating-command.ts';
import { prometheusAtUrl } from '../../src/collect/prometheus/access.ts';
import { Prometheus } from '../../src/collect/prometheus/client.ts';
import { selectorOf } from '../../src/collect/prometheus/selectors.ts';
import { parseServiceName } from '../../src/collect/prometheus/service-transport.ts';

interface Request {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  readonly parameters: URLSearchParams;
}
type Reply = readonly [status: number, body: object, location?: string];

const empty: Reply = [200, { data: { result: [] } }];

async function serve(reply: (request: Request) => Reply | Promise<Reply>): Promise<{ url: string; seen: Request[] }> {
  const seen: Request[] = [];
  const server = createServer((incoming, response) => {
    void text(incoming).then(async (form) => {
      const { method = '', headers, url = '' } = incoming;
      seen.push({ method, headers, parameters: new URLSearchParams(form || url.split('?')[1]) });
      const [status, body, location] = await reply(seen.at(-1)!);
      response.writeHead(status, location === undefined ? {} : { location }).end(JSON.stringify(body));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, seen };
}

const folder = mkdtempSync(join(tmpdir(), 'qb-token-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function client(flags: Record<string, string[]>, environment = {}): Promise<Prometheus> {
  const typed = { flags: new TypedFlags(new Map(Object.entries(flags))), positional: [], words: [] };
  return prometheusAtUrl(readRequest(typed).prometheus!, environment);
}

it('the token and headers are sent only to the origin that the user named, not after a redirect', async () => {
  const other = await serve(() => empty);
  const named = await serve(() => [307, {}, `${other.url}/api/v1/query`]);
  const prometheus = await client({
    prometheus: [named.url],
    'prometheus-token-file': [file('token', 'hush-token\n')],
    'prometheus-header': ['X-Scope-OrgID: team-a', `@${file('headers', 'X-Key: hush-key\r\n')}`],
  });
  await prometheus.query('up', { time: 7 });
  const sent = { authorization: 'Bearer hush-token', 'x-scope-orgid': 'team-a', 'x-key': 'hush-key' };
  expect(named.seen[0]!.headers).toMatchObject(sent);
  expect(JSON.stringify(other.seen[0]!.headers)).not.toMatch(/hush|team-a/);
});

it('the token is removed from an error message that repeats it', async () => {
  const { url } = await serve(({ headers }) => [401, { message: `invalid: ${headers.authorization}` }]);
  const prometheus = await client({ prometheus: [url] }, { BENCH_PROMETHEUS_TOKEN: 'hush-token' });
  await expect(prometheus.query('up', { time: 7 })).rejects.toThrow('HTTP 401, invalid: Bearer …');
});

it.each([
  ['a path that cannot be read', 'prometheus-token-file', 'hush', 'cannot read the file in --prometheus-token-file'],
  [
    'a file that is not a bare token',
    'prometheus-token-file',
    file('two', 'Bearer hush'),
    'does not contain a bearer token',
  ],
  ['a header without a colon', 'prometheus-header', 'Authorization hush', 'not a valid HTTP header'],
  ['a header with a line break', 'prometheus-header', 'A: hush\r\nB: b', 'not a valid HTTP header'],
  ['a file without a certificate', 'prometheus-cacert', file('ca', 'hush'), 'contains no certificate'],
])('%s in --%s is rejected without quoting the secret', async (_, flag, value, message) => {
  const thrown = await client({ prometheus: ['http://127.0.0.1'], [flag]: [value] }).catch((error: Error) => error);
  expect((thrown as Error).message).toContain(message);
  expect((thrown as Error).message).not.toContain('hush');
});

it.each([
  ['drops a Prometheus URL with a password', '--prometheus|http://me:hush@p|--hash', '--hash'],
  ['drops a Prometheus URL with a query parameter', '--prometheus=http://p?key=hush|--hash', '--hash'],
  [
    'drops all Prometheus flags if a header is given inline',
    '--prometheus|http://p|--prometheus-header|X-Key: hush=|--prometheus-cacert|ca',
    '',
  ],
  [
    'drops all Prometheus flags if a header is given as --prometheus-header=VALUE',
    '--prometheus|http://p|--prometheus-header=X-Key: hush',
    '',
  ],
  [
    'keeps the Prometheus flags if the header is read from a file',
    '--prometheus|http://p|--prometheus-header|@file',
    '--prometheus|http://p|--prometheus-header|@file',
  ],
])('when bench prints its own command line, it %s', (_, words, repeated) => {
  expect(withoutPrometheusSecrets(words.split('|')).join('|')).toBe(repeated);
});

it.each([
  [200, ['POST']],
  [405, ['POST', 'GET']],
])('a long Prometheus query whose POST gets HTTP %i is sent with the methods %j', async (status, methods) => {
  const { url, seen } = await serve(({ method }) => [method === 'POST' ? status : 200, empty[1]]);
  const query = `up{a="${'x'.repeat(5_000)}"}`;
  await new Prometheus(url).query(query, { time: 7 });
  expect(seen.map(({ method }) => method)).toEqual(methods);
  expect(seen.at(-1)!.parameters.get('query')).toBe(query);
});

it('a range query is split at 11,000 points, and at most four queries run at once', async () => {
  let [running, mostRunning] = [0, 0];
  const { url } = await serve(async ({ parameters }) => {
    mostRunning = Math.max(mostRunning, ++running);
    await sleep(20);
    running--;
    const values = ['start', 'end'].map((name) => [Number(parameters.get(name)), '1']);
    return [200, { data: { result: [{ metric: {}, values }] } }];
  });
  const [series, ...others] = await new Prometheus(url).query('up', { start: 0, end: 120_000, step: 2 });
  expect(others).toEqual([]);
  const times = series!.samples.map(([time]) => time);
  expect([...times.slice(0, 3), times.at(-1)]).toEqual([0, 21_998, 22_000, 120_000]);
  expect(mostRunning).toBeLessThanOrEqual(4);
});

it("Prometheus's warnings about partial data are kept", async () => {
  const warnings = ['No StoreAPIs matched for this query', 'PromQL warning: bucket label "le" is missing'];
  const prometheus = new Prometheus((await serve(() => [200, { ...empty[1], warnings }])).url);
  await Promise.all([prometheus.query('a', { time: 7 }), prometheus.query('b', { time: 7 })]);
  expect(prometheus.warnings).toEqual([warnings[0]]);
});

it.each<[Record<string, string>[], string]>([
  [[{ job: 'a"} or up{b="\\' }], '{job="a\\"} or up{b=\\"\\\\"}'],
  [[{ instance: '[::1]:2379' }, { instance: 'a.b|c' }], '{instance=~"\\\\[::1\\\\]:2379|a\\\\.b\\\\|c"}'],
  [[{ job: 'a', 'not a name': 'b' }], '{job="a"}'],
])('selectorOf builds an escaped PromQL selector for %j', (sets, selector) => {
  expect(selectorOf(sets)).toBe(selector);
});

it.each([
  ['bench accepts', 'monitoring/prometheus', { namespace: 'monitoring', name: 'prometheus', port: null, prefix: '' }],
  [
    'bench accepts',
    'mimir/gateway:http/prometheus/',
    { namespace: 'mimir', name: 'gateway', port: 'http', prefix: '/prometheus' },
  ],
  ['bench does not accept', 'http://prometheus:9090', null],
  ['bench does not accept', 'a/b/../../secrets', null],
  ['bench does not accept', 'a/b?watch=1', null],
])('%s %s as the NAMESPACE/NAME of a Prometheus Service', (_, name, service) => {
  expect(parseServiceName(name)).toEqual(service);
});
