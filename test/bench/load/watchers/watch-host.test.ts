/** Runs the watchers of a load against a scripted server that loses, duplicates and reorders events. */
import { afterEach, expect, it } from 'vitest';
import type { WatchRequest, WatchResponse } from '../../../../src/api/gen/etcdserverpb/watch.ts';
import type { DeepPartial } from '../../../../src/api/message.ts';
import { KV, Watch } from '../../../../src/api/methods.ts';
import { utf8 } from '../../../../src/base/bytes.ts';
import { nowMs, nowUs, sleep } from '../../../../src/base/clock.ts';
import type { LoadSpec } from '../../../../src/bench/load/load-spec.ts';
import { phaseEvents, PhaseStarts } from '../../../../src/bench/load/watchers/event-times.ts';
import { RevisionSet } from '../../../../src/bench/load/watchers/revision-set.ts';
import { WatchHost, type WatchReport } from '../../../../src/bench/load/watchers/watch-host.ts';
import { parseWorkload } from '../../../../src/bench/workload/workload-file.ts';
import { parseEndpoint } from '../../../../src/client/endpoint.ts';
import type { ServerCall } from '../../../../src/wire/contract.ts';
import { answer, type Script, type ScriptedServer, startScriptedServer } from '../../../tools/scripted-server.ts';

const startRevision = 101;
const dueMs = 20;
let servers: ScriptedServer[] = [];
let host: WatchHost | null = null;
afterEach(async () => {
  await host?.close();
  await Promise.all(servers.map((server) => server.stop()));
  servers = [];
});

/** One stream to the server: it answers creations, and `send` sends revisions to one of its watches. */
interface Stream {
  readonly call: ServerCall;
  /** The revision at which each of its watches began. */
  readonly starts: number[];
  progressRequests: number;
  send(watch: number, ...revisions: readonly number[]): void;
  respond(response: DeepPartial<WatchResponse>): void;
}

function eventOf(revision: number) {
  const value = Buffer.alloc(10);
  value.writeDoubleLE(nowUs() - dueMs * 1e3);
  return { kv: { key: utf8(`/p/${revision}`), mod_revision: revision, value } };
}

class Member {
  readonly streams: Stream[] = [];
  /** Called with each new watch. */
  onWatch: (stream: Stream, watch: number) => void = () => {};
  url = '';

  async start(): Promise<this> {
    const script: Script = new Map();
    answer(script, KV.Range, () => ({ header: { revision: startRevision - 1 } }));
    answer(script, KV.Put, () => {
      for (const stream of this.streams) stream.starts.forEach((_, watch) => stream.send(watch, 200));
      return { header: { revision: 200 } };
    });
    const server = await startScriptedServer(script, new Map([[Watch.Watch.path, (call) => this.#open(call)]]));
    servers.push(server);
    this.url = `127.0.0.1:${server.port}`;
    return this;
  }

  #open(call: ServerCall) {
    const respond = (response: DeepPartial<WatchResponse>): void =>
      void call.send(Watch.Watch.response.encode(response));
    const stream: Stream = {
      call,
      respond,
      starts: [],
      progressRequests: 0,
      send: (watch, ...revisions) => {
        for (const each of revisions) respond({ watch_id: BigInt(watch), events: [eventOf(each)] });
      },
    };
    this.streams.push(stream);
    return {
      onMessage: (payload: Uint8Array) => {
        const { request_union: request }: WatchRequest = Watch.Watch.request.decode(payload);
        if (request?.$case === 'progress_request') stream.progressRequests++;
        if (request?.$case !== 'create_request') return;
        const watch = stream.starts.push(request.value.start_revision) - 1;
        respond({ watch_id: BigInt(watch), created: true });
        this.onWatch(stream, watch);
      },
      onHalfClose: () => {},
      onCancel: () => void this.streams.splice(this.streams.indexOf(stream), 1),
    };
  }
}

async function watch(members: readonly Member[], watchers: string): Promise<WatchHost> {
  const workload = parseWorkload(
    `{clients: 1, watchers: ${watchers}, phases: [{name: a, arrival: {model: closed}, count: 1}]}`,
    'w',
  );
  const spec: LoadSpec = {
    workload,
    endpoints: members.map(({ url }) => parseEndpoint(url)),
    leader: null,
    absent: [],
    channel: { transport: 'wire', tls: null, connectTimeoutMs: 1000, keepAliveMs: 0, maxReceiveBytes: 1e6 },
    token: null,
    prefix: utf8('/p/'),
    bound: null,
  };
  const starts = PhaseStarts.of(1);
  starts.us[0] = nowUs() - 1e6;
  const watching = new WatchHost(
    spec,
    starts,
    () => nowMs() * 1e3,
    () => {},
  );
  host = watching;
  const timer = setInterval(() => watching.tick(), 10);
  const close = watching.close.bind(watching);
  watching.close = async () => {
    clearInterval(timer);
    await close();
  };
  await watching.start();
  return watching;
}

const faultsOf = ({ result }: WatchReport) => {
  const { lost, doubled, disordered, compacted, untold, faults } = result;
  return { lost, doubled, disordered, compacted, untold, first: faults[0]?.watcher };
};

it('the watch load generator detects events that one watcher misses, receives twice, or receives out of order', async () => {
  const member = await new Member().start();
  const whole = [101, 102, 103, 104, 105];
  const sent = [whole, [101, 103, 104, 105], [101, 102, 102, 103, 104, 105], [101, 102, 104, 103, 105]];
  member.onWatch = (stream, watch) => stream.send(watch, ...sent[watch]!);
  const watching = await watch([member], '{count: 4, streams: 1}');
  const acknowledged = new RevisionSet();
  for (const revision of [...whole, 106]) acknowledged.add(revision);
  const report = await watching.finish([[acknowledged.bits()]]);
  expect(faultsOf(report)).toEqual({ lost: 1, doubled: 1, disordered: 1, compacted: 0, untold: 1, first: 2 });
  expect(report.result.settledMs).not.toBeNull();
  const { count, latency } = phaseEvents(report.phases);
  expect(count).toBe(24);
  expect(latency.summary.p50).toBeGreaterThanOrEqual(dueMs);
});

it('the watch load generator opens idle streams, which request progress like the others, but are not counted as watchers', async () => {
  const member = await new Member().start();
  const watching = await watch([member], '{count: 2, streams: 1, idleStreams: 3, progress: 20ms}');
  expect(member.streams.map(({ starts }) => starts.length).sort()).toEqual([1, 1, 1, 2]);
  await expect.poll(() => member.streams.filter(({ progressRequests }) => progressRequests > 1)).toHaveLength(4);
  expect((await watching.finish([[]])).result).toMatchObject({ watchers: 2, streams: 4, lost: 0 });
});

it('the watch load generator resumes at another member, after the last received event, when a watch stream ends', async () => {
  const members = await Promise.all([new Member().start(), new Member().start()]);
  const [first, second] = members;
  first.onWatch = (stream, watch) => stream.send(watch, 101, 102);
  second.onWatch = (stream, watch) => stream.send(watch, 103, 104);
  const watching = await watch(members, '{count: 1}');
  await sleep(50);
  first.streams[0]!.call.end(14, 'etcdserver: no leader');
  while (second.streams.length === 0) await sleep(10);
  const report = await watching.finish([]);
  expect(second.streams[0]!.starts).toEqual([103]);
  expect(faultsOf(report)).toMatchObject({ lost: 0, doubled: 0, disordered: 0 });
  expect(report.result).toMatchObject({ events: 5, resumed: [{ words: 'etcdserver: no leader', count: 1 }] });
});

it('the watch load generator resumes after a compaction, and reports the events that it missed', async () => {
  const member = await new Member().start();
  member.onWatch = (stream, watch) => {
    if (watch === 0) stream.send(watch, 101, 102, 103, 104);
    if (watch === 1) stream.send(watch, 101);
    if (watch === 1) stream.respond({ watch_id: 1n, canceled: true, compact_revision: 104 });
    if (watch === 2) stream.send(watch, 104);
  };
  const watching = await watch([member], '{count: 2, streams: 1}');
  const report = await watching.finish([]);
  expect(member.streams[0]!.starts).toEqual([101, 101, 104]);
  expect(faultsOf(report)).toMatchObject({ lost: 0, doubled: 0, compacted: 2 });
});

it("the watch load generator reports the server's reason for rejecting a watch", async () => {
  const member = await new Member().start();
  const refused = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
  member.onWatch = (stream) => stream.respond({ watch_id: -1n, created: true, canceled: true, cancel_reason: refused });
  await expect(watch([member], '{count: 1}')).rejects.toThrow(/^etcdserver: permission denied$/);
});
