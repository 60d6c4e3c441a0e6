/** The diagnosis of etcd from the metrics of an API server. The series have the form that Kubernetes 1.34 serves. */
import { expect, it } from 'vitest';
import { forOthers } from '../../src/checks/evidence/redaction.ts';
import { parseApiServerSample } from '../../src/collect/kube/api-server-metrics.ts';
import type { ApiServerEvidence } from '../../src/collect/kube/api-server.ts';
import { judgeApiServer } from '../tools/judges.ts';

interface Counts {
  readonly fast?: number;
  readonly slow?: number;
  readonly errors?: number;
}

function scrape(operations: Readonly<Record<string, Counts>>, startedAt = 1.79832673674e9): string {
  const lines = Object.entries(operations).flatMap(([operation, { fast = 0, slow = 0, errors = 0 }]) => {
    const labels = `group="",operation="${operation}",resource="configmaps"`;
    return [
      `etcd_request_duration_seconds_bucket{${labels},le="0.2"} ${fast}`,
      `etcd_request_duration_seconds_bucket{${labels},le="+Inf"} ${fast + slow}`,
      `etcd_requests_total{${labels}} ${fast + slow}`,
      ...(errors === 0 ? [] : [`etcd_request_errors_total{${labels}} ${errors}`]),
    ];
  });
  return [...lines, `process_start_time_seconds ${startedAt}`, ''].join('\n');
}

function evidenceOf(scrapes: readonly string[], more: Partial<ApiServerEvidence> = {}): ApiServerEvidence {
  return {
    ...{ checkedAt: '2026-12-26T23:00:00.000Z', version: 'v1.34.3', distribution: null, readiness: 'ok' },
    ...{ kubectl: ['kubectl'], reads: [], gaps: [] },
    samples: scrapes.map((text, i) => parseApiServerSample(text, i * 4000)),
    ...more,
  };
}

function outcome(evidence: ApiServerEvidence): string {
  const { verdict, causes } = judgeApiServer(evidence);
  return [verdict, ...causes.map(({ id }) => id)].join(' ');
}

const before = scrape({ update: { fast: 100, slow: 50, errors: 40 } });
const update = { fast: 120, slow: 50, errors: 40 };

it.each([
  ['errors and delays from before the first scrape', scrape({ update }), 'PASS'],
  ['slow lists', scrape({ update, list: { slow: 30 }, listWithCount: { slow: 30 } }), 'PASS'],
  ['slow updates', scrape({ update: { ...update, slow: 60 } }), 'WARNING apiserver-latency'],
  ['some errors', scrape({ update: { ...update, errors: 46 } }), 'WARNING apiserver-errors'],
  [
    'only deletes succeeding',
    scrape({ update: { ...update, errors: 60 }, delete: { fast: 9 } }),
    'FAIL apiserver-errors',
  ],
  ['reads, but no writes', scrape({ update: { ...update, fast: 100 }, get: { fast: 9 } }), 'INCONCLUSIVE'],
  [
    'the second scrape from another API server',
    scrape({ update: { fast: 900, slow: 900, errors: 900 } }, 1.79832675e9),
    'INCONCLUSIVE',
  ],
  ['no error counter', scrape({ update }).replace(/^etcd_request(s|_errors)_total.*\n/gm, ''), 'INCONCLUSIVE'],
])('judging etcd from two scrapes of the API server metrics, with %s, gives $2', (_name, after, expected) => {
  expect(outcome(evidenceOf([before, after]))).toBe(expected);
});

it('behind a load balancer, only scrapes of the same API server are compared', () => {
  const other = scrape({ update: { slow: 900, errors: 900 } }, 1.79832675e9);
  expect(outcome(evidenceOf([before, other, scrape({ update })]))).toBe('PASS');
});

it("the API server's readiness check alone is not enough for a PASS", () => {
  expect(outcome(evidenceOf([]))).toBe('INCONCLUSIVE');
  expect(outcome(evidenceOf([], { readiness: 'failed' }))).toBe('FAIL apiserver-readiness');
});

it.each([
  ['gke', 'WARNING apiserver-database-size'],
  ['eks', 'PASS'],
  ['aks', 'PASS'],
  [null, 'PASS'],
] as const)(
  'a 5.5 GB database is a warning only if the provider documents a size limit, so the provider %s gives %s',
  (distribution, expected) => {
    const after = `${scrape({ update })}apiserver_storage_size_bytes{storage_cluster_id="etcd-0"} 5.5e+09\n`;
    expect(outcome(evidenceOf([before, after], { distribution }))).toBe(expected);
  },
);

it.each([
  ['apiserver_storage_size_bytes{cluster="etcd-0"}', 'apiserver_storage_objects'],
  ['apiserver_storage_db_total_size_in_bytes{endpoint="https://10.0.0.5:2379"}', 'apiserver_storage_objects'],
  ['etcd_db_total_size_in_bytes{endpoint="https://10.0.0.5:2379"}', 'etcd_object_counts'],
])('the parser reads the metrics %s and %s of older Kubernetes versions', (size, objects) => {
  const text = `${size} 1.572864e+06\n${objects}{resource="pods"} 12\n${objects}{resource="secrets"} -1\n`;
  expect(parseApiServerSample(text, 0)).toMatchObject({
    databaseBytes: 1_572_864,
    resources: [{ name: 'pods', objects: 12, bytes: null }],
  });
});

it('a bundle contains no names of custom resources, the kubectl context or the user', () => {
  const objects = 'apiserver_resource_objects{group="acme.com",resource="payrolls"} 9\n';
  const message = 'pods is forbidden: User "alice@acme.com" cannot list resource "pods"';
  const evidence = evidenceOf([`${objects}apiserver_resource_objects{group="",resource="pods"} 3\n`], {
    kubectl: ['kubectl', '--context=acme-prod'],
    gaps: [{ evidence: 'pods', pod: null, reason: 'forbidden', right: 'list pods', message }],
  });
  const json = JSON.stringify(forOthers({ apiServer: evidence }));
  expect(json).not.toMatch(/acme|payroll|alice/);
  expect(json).toContain('"name":"pods"');
});
