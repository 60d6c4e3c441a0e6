/** Tests runs with several rounds or variants against real servers, including the limits that all rounds share. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runExperiment } from '../../../src/bench/experiment/experiment.ts';
import { EndpointsTarget } from '../../../src/bench/targets/targets.ts';
import { readWorkload } from '../../../src/bench/workload/workload-file.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import type { VerdictDocument } from '../../../src/checks/verdicts/verdict-document.ts';
import { readResult } from '../../../src/bench/result/result-file.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { bench, onlyRun, resultsFolder, root, start } from '../../tools/bench.ts';

it('the write budget of --max-bytes is shared by all rounds of a run', async () => {
  const [etcd, out] = await Promise.all([startEtcd(), resultsFolder()]);
  try {
    const bounds = ['--max-bytes', '6MB', '--rounds', '3', '--set', 'phases[0].duration=1ms'];
    const where = ['--endpoints', etcd.url, '--out', out.path];
    await bench('run', join(root, 'workloads/put-max.yaml'), ...where, ...bounds);
    const { rounds } = await readResult(await onlyRun(out.path));
    const puts = rounds.map(({ phases }) => phases.reduce((sum, phase) => sum + phase.sent, 0));
    // Of each put, its prefix, key, value and overhead count.
    const putsMax = Math.floor(2_000_000 / (30 + 256 + 1024 + 1024));
    expect(puts).toEqual([expect.any(Number), expect.any(Number), expect.any(Number)]);
    for (const sent of puts) expect(sent).toBeLessThanOrEqual(putsMax);
    expect(Math.min(...puts)).toBeGreaterThan(putsMax / 2);
  } finally {
    await etcd.stop();
    await out.remove();
  }
});

it('--max-bytes is shared by all trials of a search, which reports that it stopped early', async () => {
  const [etcd, out] = await Promise.all([startEtcd(), resultsFolder()]);
  const input = `
clients: 1
keys: { size: 20B }
phases: [{ name: load, arrival: { model: open, rate: 1 }, duration: 10m }]
goal: { p99: 5s, probe: 500ms }
`;
  try {
    const typed = ['run', '-', '--endpoints', etcd.url, '--max-bytes', '1MB', '--out', out.path];
    const { code, stdout, stderr } = await start(typed, { input }).ended;
    expect([code, stdout.replace(/\s+/g, ' ')], stderr).toEqual([
      4,
      expect.stringContaining('--max-bytes was exhausted'),
    ]);
    const answer = await fetch(`${etcd.url}/v3/kv/range`, { method: 'POST', body: '{"key": "AA=="}' });
    const { header } = (await answer.json()) as { header: { revision: string } };
    // Of each put, its prefix, key, value and overhead count; each clean-up is a revision too.
    expect(Number(header.revision)).toBeLessThan(1_000_000 / (20 + 1024 + 1024) + 20);
  } finally {
    await etcd.stop();
    await out.remove();
  }
});

it('a workload can read an 80 MiB range in one page, as an API server does, and can request a compaction', async () => {
  const out = await resultsFolder();
  const input = `
clients: 4
timeout: 60s
keys: { size: 20B, count: 80 }
values: { size: 1MiB }
preload: 80
phases:
  - name: load
    count: 2
    mix: [{ op: compact, rate: 1, keep: 7 }, { op: range, rate: 1, span: prefix, limit: 10000, pages: true, even: true }]
`;
  try {
    const { stderr } = await start(['run', '-', '--target', 'etcd', '--rounds', '1', '--out', out.path], { input })
      .ended;
    const folder = await onlyRun(out.path);
    const { rounds } = await readResult(folder);
    expect(rounds[0]?.phases.at(-1), stderr).toMatchObject({ completed: 2 });
    expect(await readFile(join(folder, 'etcd-round-1.log'), 'utf8')).toMatch(
      /compaction at 74\b|"compact-revision":74\b/,
    );
  } finally {
    await out.remove();
  }
});

it('an exception in the load generator ends the run, and is reported as a failure of bench', async () => {
  const [etcd, out] = await Promise.all([startEtcd(), resultsFolder()]);
  try {
    const none = { duration: null, rate: null, clients: null, connections: null, seed: null, quick: false, set: [] };
    const spec = {
      workload: await readWorkload(join(root, 'workloads/s.yaml'), none),
      targets: [new EndpointsTarget([parseEndpoint(etcd.url)])],
      rounds: 3,
      channel: { transport: 'wire', tls: null, connectTimeoutMs: 5000, keepAliveMs: 30_000, maxReceiveBytes: 1e6 },
      user: null,
      parent: null,
      maxBytes: null,
      directory: out.path,
      load: () => Promise.reject(new Error('x is not a function')),
    } as const;
    const events = { log: { info: () => {}, warn: () => {} }, onProgress: () => {}, onCleanup: () => {} };
    const signals = { stop: new AbortController().signal, abandon: new AbortController().signal };
    const { rounds, failure } = await runExperiment(spec, events, signals);
    const words = 'the load generator crashed: x is not a function';
    expect(rounds.map(({ earlyEnd }) => earlyEnd)).toEqual([{ reason: 'generator-broke', words }]);
    expect(failure).toMatchObject({ target: etcd.url, round: 0, words, exitCode: 3 });
  } finally {
    await etcd.stop();
    await out.remove();
  }
});

it('the timeouts experiment rejects an election timeout that is shorter than the network stalls', async () => {
  const out = await resultsFolder();
  const input = `
clients: 50
phases: [{ name: load, arrival: { model: open, rate: 100 }, duration: 9s }]
network: { stall: { every: 4s, for: 1200ms } }
events: [{ at: 8900ms, do: compact }]
thresholds: { maxErrors: 100% }
variants:
  - { name: short, flags: { heartbeat-interval: 50, election-timeout: 500, logger: zap } }
  - { name: long, flags: { heartbeat-interval: 300, election-timeout: 3000, logger: zap } }
`;
  try {
    const { stderr } = await start(['run', '-', '--target', 'etcd:3', '--out', out.path], { input }).ended;
    const run = await onlyRun(out.path);
    const { rounds } = await readResult(run);
    expect(rounds[0]!.leadership!.elections.length, stderr).toBeGreaterThan(0);
    const { recommendation } = JSON.parse(await readFile(join(run, 'verdict.json'), 'utf8')) as VerdictDocument;
    const [short] = recommendation!.rows;
    expect(short).toMatchObject({ name: 'short', chosen: false });
    expect(short!.cells).toContain('spurious elections');
  } finally {
    await out.remove();
  }
});

it('servers with and without TLS are compared, and no private key or certificate file is left', async () => {
  const out = await resultsFolder();
  const input = `
clients: 5
phases: [{ name: load, arrival: { model: closed }, duration: 300ms }]
variants: [{ set: { tls: [false, true] } }]
`;
  for (const kind of ['embedded', 'etcd']) {
    const { code, stderr } = await start(['run', '-', '--target', kind, '--rounds', '1', '--out', out.path], { input })
      .ended;
    expect(code, stderr).toBe(0);
  }
  for (const folder of await readdir(out.path)) {
    const { targets, rounds } = await readResult(join(out.path, folder));
    expect(targets.map(({ endpoints }) => new URL(endpoints[0]!).protocol)).toEqual(['http:', 'https:']);
    for (const { phases } of rounds) expect(phases[0]!.completed).toBeGreaterThan(0);
    expect((await readdir(join(out.path, folder))).filter((name) => /\.(key|crt)$/.test(name))).toEqual([]);
  }
  await out.remove();
});
