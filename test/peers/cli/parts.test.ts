/** Tests a load that is split into parts, against a real etcd. Local processes stand in for the separate hosts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type DuplexMethod, KV, Watch } from '../../../src/api/methods.ts';
import { prefixEnd, utf8, utf8Text } from '../../../src/base/bytes.ts';
import { sleep } from '../../../src/base/clock.ts';
import { Meeting } from '../../../src/bench/parts/meeting.ts';
import type { RunResult } from '../../../src/bench/result/result.ts';
import type { ApiStream } from '../../../src/client/calls.ts';
import { Client, type StreamOptions } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { Code, StatusError } from '../../../src/wire/status.ts';
import { onlyRun, resultsFolder, start, type Started } from '../../tools/bench.ts';
import { startEtcd, type Etcd } from '../../tools/etcd.ts';

const prefix = utf8('/quorumbench/');
const range = { key: prefix, range_end: prefixEnd(prefix) };

let etcd: Etcd;
let client: Client;
const connection = () => ({ endpoints: [parseEndpoint(etcd.url)], channel: defaultChannelSettings, user: null });
beforeAll(async () => {
  etcd = await startEtcd();
  client = new Client({ ...connection(), timeoutMs: 10_000 });
});
afterAll(async () => {
  await client.close();
  await etcd.stop();
});

const load = (rate: number, seconds: number): string =>
  `{ clients: 16, connections: 8, keys: { size: 32B }, values: { size: 64B }, thresholds: { maxErrors: 0 },
     phases: [{ name: load, arrival: { model: open, rate: ${rate} }, duration: ${seconds}s }] }`;

function run(input: string, ...flags: readonly string[]): Started {
  return start(['run', '-', '--endpoints', etcd.url, ...flags], { input });
}

async function resultIn(folder: string): Promise<RunResult> {
  return JSON.parse(readFileSync(join(await onlyRun(folder), 'result.json'), 'utf8')) as RunResult;
}

/** The keys that were put since a revision, without the prefix of the run. */
async function keysPutSince(revision: number): Promise<string[]> {
  const { header } = await client.unary(KV.Put, { key: utf8('/quorumbench/end') });
  const watch = await client.duplex(Watch.Watch);
  await watch.send({ request_union: { $case: 'create_request', value: { ...range, start_revision: revision + 1 } } });
  const keys: string[] = [];
  for await (const { events } of watch) {
    for (const { kv, type } of events) if (type === 0) keys.push(utf8Text(kv!.key));
    if (events.some(({ kv }) => kv!.mod_revision === header!.revision)) break;
  }
  await client.unary(KV.DeleteRange, range);
  return keys.flatMap((key) => /^\/quorumbench\/[0-9a-f]+\/(.*)$/s.exec(key)?.[1] ?? []).sort();
}

it('a load that is split with --parts sends every planned request exactly once', async () => {
  const whole = await resultsFolder();
  const parts = await resultsFolder();
  try {
    const from = (await client.unary(KV.Range, range)).header!.revision;
    const alone = await run(load(300, 2), '--out', whole.path).ended;
    expect(alone.code).toBe(0);
    const expected = await keysPutSince(from);
    const then = (await client.unary(KV.Range, range)).header!.revision;
    const together = await run(load(300, 2), '--out', parts.path, '--parts', '4').ended;
    expect(together).toMatchObject({ code: 0, stdout: expect.stringMatching(/^PASS/) as string });
    expect(await keysPutSince(then)).toEqual(expected);
    const [phase] = (await resultIn(parts.path)).rounds[0]!.phases;
    expect(phase).toMatchObject({ planned: 600, completed: 600, latency: { count: 600 }, generator: { lanes: 8 } });
  } finally {
    await Promise.all([whole.remove(), parts.remove()]);
  }
});

it('the report says which part was killed, started late, or was slow, and no key is left', async () => {
  const out = await resultsFolder();
  try {
    const input = load(200, 6);
    const partOf = (part: number): Started => run(input, '--part', `${part}/4`);
    const parts = [1, 2, 3, 4].map(partOf);
    const begun = async (): Promise<number> => (await client.unary(KV.Range, { ...range, count_only: true })).count;
    await expect.poll(begun, { timeout: 60_000 }).toBeGreaterThan(50);
    parts[1]!.child.kill('SIGKILL');
    parts[3]!.child.kill('SIGSTOP');
    const late = partOf(2).ended;
    await sleep(1_500);
    parts[3]!.child.kill('SIGCONT');
    expect(await late).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining('part 2 joined too late') as string,
    });
    const ended = await Promise.all(parts.map((part) => part.ended));
    expect(ended.map(({ code }) => code)).toEqual([0, null, 0, 0]);
    expect(await begun()).toBe(0);
    const lines = ended.map(({ stdout, stderr }) => stderr + stdout).join('');
    const report = await start(['report', '-', '--all', '--out', out.path], { input: lines }).ended;
    expect(report.stdout).toContain('part 2');
    expect(report.stdout).toContain('part 4');
    const { parts: told } = (await resultIn(out.path)).rounds[0]!;
    expect(told!.map(({ leftOut }) => leftOut !== null)).toEqual([false, true, false, false]);
    expect(told![3]!.lateP99Ms).toBeGreaterThan(500);
  } finally {
    await out.remove();
  }
});

/** Its first watch fails, as at a member that has restarted and does not know the token. */
class Refusing extends Client {
  watches = 0;

  override duplex<Request, Response>(
    method: DuplexMethod<Request, Response>,
    options?: StreamOptions,
  ): Promise<ApiStream<Request, Response>> {
    if (method.path !== Watch.Watch.path || this.watches++ > 0) return super.duplex(method, options);
    return Promise.reject(new StatusError(Code.Unauthenticated, 'etcdserver: invalid auth token'));
  }
}

it('the parts of a load still synchronize when etcd temporarily rejects their coordination requests', async () => {
  const refusing = new Refusing({ ...connection(), timeoutMs: 10_000 });
  const place = { runId: 'w', path: '/quorumbench/w-parts/', parts: 2, signal: new AbortController().signal };
  const first = await Meeting.join(refusing, { ...place, part: 1 });
  const second = await Meeting.join(client, { ...place, part: 2 });
  await Promise.all([first, second].map((meeting) => meeting.together(0, 1_000)));
  expect(refusing.watches).toBeGreaterThan(1);
  await Promise.all([first, second].map((meeting) => meeting.leave(1_000, place.signal)));
  expect([first, second].filter(({ isLast }) => isLast)).toHaveLength(1);
  await first.remove();
  await Promise.all([first, second].map((meeting) => meeting.close()));
  await refusing.close();
});
