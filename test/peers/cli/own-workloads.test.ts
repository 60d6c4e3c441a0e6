/**
 * Runs three custom workloads with thresholds as CI would. They use only what docs/reference/run-method.md and
 * docs/reference/thresholds.md describe.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { bench, judged, onlyRun, resultsFolder } from '../../tools/bench.ts';
import { type Etcd, startEtcd } from '../../tools/etcd.ts';
import { junitCases } from '../../tools/junit.ts';

let etcd: Etcd;
let out: Awaited<ReturnType<typeof resultsFolder>>;
beforeAll(async () => {
  [etcd, out] = await Promise.all([startEtcd(), resultsFolder()]);
});
afterAll(() => Promise.all([etcd.stop(), out.remove()]));

async function runOf(name: string, folder: string, ...more: string[]) {
  const [results, xml] = [join(out.path, folder), join(out.path, `${folder}.xml`)];
  const file = join(import.meta.dirname, `own-workloads/${name}.yaml`);
  const flags = ['--endpoints', etcd.url, '--max-bytes', '1GiB', '--duration', '2s', '--out', results];
  const ended = await bench('run', file, ...flags, '--junit', xml, ...more);
  expect(ended.code, ended.stderr).toBe(judged.get(/^\w+/.exec(ended.stdout)?.[0] ?? ''));
  return { ...ended, results, xml: await readFile(xml, 'utf8') };
}

it.each([
  { name: 'sessions', ids: ['rate', 'error-rate', 'latency-p50', 'latency-p99'] },
  { name: 'discovery', ids: ['latency-p90', 'latency-max', 'event-latency-p99'] },
  { name: 'import', ids: ['rate', 'error-rate', 'latency-p999', 'latency-stddev'] },
])(
  'the JUnit report of the workload $name has test cases for its criteria $ids, and for the verdict',
  async ({ name, ids }) => {
    const { code, xml } = await runOf(name, name);
    const cases = junitCases(xml);
    expect(Object.keys(cases).map((each) => each.split(': ').at(-1))).toEqual([...ids, 'verdict']);
    // Which verdict it is depends on this machine.
    expect(cases[`${name}: verdict`]).toBe(code === 0 ? 'pass' : code === 1 ? 'failure' : 'error');
  },
);

it('a server that rejects the load fails on any host, also in the JUnit report of the saved run', async () => {
  const tooLarge = ['--set', 'prefixes.sessions.values.size=1600KiB', '--set', 'users=60'];
  const { code, xml, results } = await runOf('sessions', 'refused', ...tooLarge);
  expect(code).toBe(1);
  expect(junitCases(xml)).toMatchObject({ [`sessions on ${etcd.url}: error-rate`]: 'failure' });
  const again = join(out.path, 'again.xml');
  await bench('report', await onlyRun(results), '--junit', again);
  expect(await readFile(again, 'utf8')).toBe(xml);
});

it('a missing directory for the JUnit report is reported before the load starts', async () => {
  const xml = join(out.path, 'nowhere/bench.xml');
  const { code, stderr } = await bench('run', 's', '--endpoints', etcd.url, '--out', out.path, '--junit', xml);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`cannot write ${xml}`)]);
});
