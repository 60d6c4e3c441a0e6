import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import type { Finding } from '../../src/checks/check.ts';
import type { ClusterEvidence } from '../../src/collect/cluster-evidence.ts';
import { gatherHistory } from '../../src/collect/cluster-history.ts';
import { Prometheus } from '../../src/collect/prometheus/client.ts';
import { found } from '../../src/collect/seen.ts';
import { judgeCluster } from '../tools/judges.ts';
import { healthy, quietWeek } from './cluster-cases.ts';

function finding(id: string, evidence: ClusterEvidence): Finding | undefined {
  return judgeCluster(evidence).findings.find((each) => each.id === id);
}

it('the quota forecast passes for a cluster whose quota is disabled', () => {
  const members = healthy.members.map((member) => ({
    ...member,
    metrics: found({ ...member.metrics.value!, quotaBytes: -1 }),
  }));
  const history = { ...quietWeek, bytesPerDay: 1e12 };
  expect(finding('quota-forecast', { ...healthy, members, history })?.status).toBe('pass');
});

it.each([
  [
    'rejects a query for too many samples, the remedy names --query.max-samples',
    422,
    '{"error":"query processing would load too many samples"}',
    /--query\.max-samples/,
  ],
  ['responds with 403, the remedy shows how to pass credentials', 403, 'Forbidden', /USER:PASSWORD@HOST/],
  [
    'responds with 401, the remedy shows how to pass credentials',
    401,
    '{"message":"Unauthorized"}',
    /USER:PASSWORD@HOST/,
  ],
  ['responds with an HTML page, the remedy is to correct the URL', 200, '<html>', /up to \/api\/v1/],
  [
    'returns no series, the remedy points to the scrape configuration',
    200,
    '{"data":{"result":[]}}',
    /scrape configuration/,
  ],
  ['responds with 500, the remedy is to check that it is reachable', 500, '{"error":"no space left"}', /reachable/],
])('if Prometheus %s', async (_, status, page, remedy) => {
  const server = createServer((_, response) => response.writeHead(status, { connection: 'close' }).end(page));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const history = await gatherHistory(
    new Prometheus(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
    healthy.members,
  );
  expect(finding('prometheus', { ...healthy, history })?.remedy).toMatch(remedy);
});

it.each([
  {
    what: 'that exceeded a limit',
    faults: { faults: { 'quota-forecast': 'limit' } } as const,
    remedy: /--query\.timeout/,
  },
  { what: 'that failed in an older bundle', faults: {}, remedy: /reported error/ },
])('a Prometheus query $what skips only its own check, and gets a remedy', ({ faults, remedy }) => {
  const failed = { 'quota-forecast': 'no answer within 15 s' };
  const evidence = { ...healthy, history: { ...quietWeek, failed, ...faults } };
  expect(finding('quota-forecast', evidence)).toMatchObject({
    status: 'skip',
    remedy: expect.stringMatching(remedy) as unknown,
  });
  expect(judgeCluster(evidence).verdict).toBe('PASS');
  expect(finding('worst-hour-disk', evidence)?.status).toBe('pass');
});
