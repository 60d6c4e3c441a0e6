/** Tests how the Prometheus series for a period are fetched, and aligned to common time steps. */
import { expect, it } from 'vitest';
import type { Prometheus, Series, TimeRange } from '../../src/collect/prometheus/client.ts';
import { ignoredProxy } from '../../src/collect/prometheus/http-transport.ts';
import { chooseRange, gatherPeriod, type PeriodEvidence } from '../../src/collect/prometheus/period.ts';
import { withoutDuplicates } from '../../src/collect/prometheus/sightings.ts';
import { queryWindows } from '../../src/collect/prometheus/windows.ts';

const [hour, day] = [3_600, 86_400];

it.each([
  [300, 1, 5],
  [hour, 2, 6],
  [12 * hour, 1, 8],
  [12 * hour, 15, 15],
  [7 * day, 30, 120],
  [28 * day, 60, 420],
])('a period of %i s, scraped every %i s, is queried in steps of %i s', (seconds, scrapeSeconds, step) => {
  expect(chooseRange({ start: 0, end: seconds }, scrapeSeconds)).toEqual({ start: seconds % step, end: seconds, step });
});

const series = (job: string, values: readonly (number | null)[]): Series => ({
  labels: { job },
  samples: values.flatMap((value, i) => (value === null ? [] : [[i * 15, value] as const])),
});

function gather(respond: (query: string) => Promise<Series[]>): Promise<PeriodEvidence> {
  const member = { name: 'a', id: null, etcd: [{ job: 'one' }, { job: 'two' }], node: [], container: [] };
  const query = (text: string): Promise<Series[]> =>
    text.includes('irate') ? Promise.resolve([series('one', [15, 15.01, 45])]) : respond(text);
  return gatherPeriod(
    { address: 'http://prometheus', query },
    { labels: {}, members: [member] },
    { start: 0, end: 45 },
  );
}

it.each([
  ['is computed across a counter reset', [series('one', [7, 9, 1, 4])], [0, 2, 1, 3]],
  ['is computed across a gap in the samples', [series('one', [7, null, null, 12])], [0, null, null, 5]],
  [
    'is counted once if two targets scrape the same member',
    [series('one', [7, 9, null, null]), series('two', [7, 9, 10, 10])],
    [0, 2, 1, 0],
  ],
  ['is not taken from a target of another cluster', [series('other', [1, 2, 3, 4])], undefined],
])("a Prometheus counter's increase per step %s", async (_, found, increases) => {
  const { members } = await gather((query) => Promise.resolve(query.includes('slow_apply') ? found : []));
  expect(members[0]!.series.slowApplies).toEqual(increases);
});

it('a failed query loses only its own series, and collection fails if all queries fail', async () => {
  const fail = (): Promise<Series[]> => Promise.reject(new Error('too many samples'));
  const evidence = await gather((query) =>
    query.includes('slow_apply') ? fail() : Promise.resolve([series('one', [1])]),
  );
  expect(evidence.failedQueries).toEqual([{ metric: 'etcd_server_slow_apply_total', error: 'too many samples' }]);
  expect(evidence.members[0]!.series.up).toEqual([1, null, null, null]);
  await expect(gather(fail)).rejects.toThrow('too many samples');
});

it("the pods that wrote to disk are found on the node of etcd's container", async () => {
  const member = {
    name: 'a',
    id: null,
    etcd: [{ job: 'one' }],
    node: [{ job: 'node' }],
    container: [{ pod: 'etcd-a' }],
  };
  const responses: Readonly<Record<string, Series>> = {
    irate: series('one', [15]),
    'group by (instance)': { labels: { instance: 'a:10250' }, samples: [[0, 1]] },
    'container_fs_writes_bytes_total{instance="a:10250"': {
      labels: { namespace: 'ops', pod: 'backup' },
      samples: [[15, 9e7]],
    },
  };
  const query = (text: string): Promise<Series[]> =>
    Promise.resolve(Object.entries(responses).flatMap(([part, found]) => (text.includes(part) ? found : [])));
  const { members } = await gatherPeriod(
    { address: '', query },
    { labels: {}, members: [member] },
    { start: 0, end: 30 },
  );
  expect(members[0]!.writers).toEqual({ 'ops/backup': [null, 9e7, null] });
});

it('withoutDuplicates keeps the target of a pod that was recreated in the last window', () => {
  const [old, replica, recreated] = [
    series('old', [1, 1, 1]),
    series('replica', [1, 1, 1]),
    series('new', [null, null, 1]),
  ];
  expect(withoutDuplicates([old, replica, recreated])).toEqual([old, recreated]);
});

it('queryWindows gets the requested windows from a server that rounds times to the step', async () => {
  // Each value is the time at which its window ends.
  const query: Prometheus['query'] = async (text, range) => {
    const { start, end, step } = range as TimeRange;
    const offset = Number(/offset (\d+)s/.exec(text)?.[1] ?? 0);
    return [
      { labels: {}, samples: [start, end].map((time) => time - (time % step)).map((time) => [time, time - offset]) },
    ];
  };
  const [found] = await queryWindows({ query }, String, { start: 100, end: 130, step: 30 });
  expect(found!.samples.flat()).toEqual([100, 100, 130, 130]);
});

it.each([
  ['reports that it ignores the proxy', 'https://prometheus', 'HTTPS_PROXY'],
  ['does not mention the proxy', 'http://prometheus', undefined],
  ['does not mention the proxy', 'https://localhost', undefined],
])('with HTTPS_PROXY set, bench %s for the Prometheus URL %s', (_, url, name) => {
  expect(ignoredProxy(new URL(url), { HTTPS_PROXY: 'http://proxy' })).toBe(name);
});
