/** How the series of a period are fetched and put on one grid. */
import { expect, it } from 'vitest';
import type { Series } from '../../src/collect/prometheus/client.ts';
import { chooseRange, gatherPeriod, type PeriodEvidence } from '../../src/collect/prometheus/period.ts';

const [hour, day] = [3_600, 86_400];

it.each([
  [300, 1, 5],
  [hour, 2, 6],
  [12 * hour, 1, 8],
  [12 * hour, 15, 15],
  [7 * day, 30, 120],
  [28 * day, 60, 420],
])('covers %i s of %i s scrapes in steps of %i s', (seconds, scrapeSeconds, step) => {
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
  ['a reset', [series('one', [7, 9, 1, 4])], [0, 2, 1, 3]],
  ['a gap', [series('one', [7, null, null, 12])], [0, null, null, 5]],
  ['duplicate targets', [series('one', [7, 9, null, null]), series('two', [7, 9, 10, 10])], [0, 2, 1, 0]],
  ["another cluster's target", [series('other', [1, 2, 3, 4])], undefined],
])('reads a counter despite %s', async (_, found, increases) => {
  const { members } = await gather((query) => Promise.resolve(query.includes('slow_apply') ? found : []));
  expect(members[0]!.series.slowApplies).toEqual(increases);
});

it('loses only the series of a failed query, and fails if all do', async () => {
  const fail = (): Promise<Series[]> => Promise.reject(new Error('too many samples'));
  const evidence = await gather((query) =>
    query.includes('slow_apply') ? fail() : Promise.resolve([series('one', [1])]),
  );
  expect(evidence.failedQueries).toEqual([{ metric: 'etcd_server_slow_apply_total', error: 'too many samples' }]);
  expect(evidence.members[0]!.series.up).toEqual([1, null, null, null]);
  await expect(gather(fail)).rejects.toThrow('too many samples');
});

it("finds the pods that wrote on the node of etcd's container", async () => {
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
