/**
 * Records a known load on a real etcd, replays it, and compares the two by the member's own metrics.
 *
 * With TURNS=5 there is one more load, and CPU time and fsyncs are compared as the medians of that many repetitions.
 * That needs an otherwise idle host.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it, type TestContext, vi } from 'vitest';
import { KV, Lease, Watch } from '../../../src/api/methods.ts';
import { prefixEnd, utf8 } from '../../../src/base/bytes.ts';
import { nowMs, sleep } from '../../../src/base/clock.ts';
import { sum } from '../../../src/base/sum.ts';
import { median } from '../../../src/bench/measure/statistics.ts';
import { parseWorkload } from '../../../src/bench/workload/workload-file.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { parseExposition } from '../../../src/metrics/exposition.ts';
import { bench, resultsFolder, start as startBench } from '../../tools/bench.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { etcd34, etcd36, type Release } from '../../tools/releases.ts';

const turns = Number(process.env['TURNS'] ?? 0);
const podKeys = 500;
const watches = 2;
/** What a round sends. Only the first ones have lists, which hide the size of events. */
const perRound = { updates: 70, creates: 8, deletes: 8, leased: 5, gets: 25, lists: 4, counts: 5, keepAlives: 8 };
const rounds = 9;
const listRounds = 3;
const patiently = { interval: 250, timeout: 60_000 };

interface Load {
  readonly release: Release;
  /** What all keys begin with. */
  readonly root: string;
  readonly prevKv: boolean;
}

interface Pace {
  readonly afterRound?: () => Promise<void>;
  readonly before?: () => Promise<void>;
}

/** An etcd with pods in it, and a client that sends the known load. */
class Original {
  readonly url: string;
  readonly #client: Client;
  readonly #load: Load;
  #oldest = 0;
  #events = 0;
  #ownScrapes = 0;

  constructor(url: string, load: Load) {
    const channel = { ...defaultChannelSettings, transport: 'wire' } as const;
    this.url = url;
    this.#client = new Client({ endpoints: [parseEndpoint(url)], channel, user: null, timeoutMs: 60_000 });
    this.#load = load;
  }

  async fill(): Promise<void> {
    await Promise.all(Array.from({ length: podKeys }, (_, i) => this.#client.unary(KV.Put, this.#pod(i))));
  }

  /** `afterRound` follows each round, and `before` each request. The load is sent `times` in a row. */
  async send(pace: Pace = {}, times = 1): Promise<void> {
    const [client, end, all] = [this.#client, new AbortController(), this.#range('')];
    const watching = await Promise.all(
      Array.from({ length: watches }, async () => {
        const stream = await client.duplex(Watch.Watch, { signal: end.signal });
        await stream.send({
          request_union: { $case: 'create_request', value: { ...all, prev_kv: this.#load.prevKv } },
        });
        const answers = stream[Symbol.asyncIterator]();
        await answers.next();
        return answers;
      }),
    );
    this.#events = 0;
    for (const answers of watching) void this.#count(answers).catch(() => null); // it ends by the signal
    const renewals = await client.duplex(Lease.LeaseKeepAlive, { signal: end.signal });
    const renewed = renewals[Symbol.asyncIterator]();
    for (let round = 0; round < times * rounds; round++) {
      const { ID } = await client.unary(Lease.LeaseGrant, { TTL: 600 });
      const pod = (i: number) => this.#pod(this.#oldest + perRound.deletes + ((round * 97 + i * 11) % 400));
      const calls: Record<keyof typeof perRound, (i: number) => Promise<unknown>> = {
        updates: (i) => client.unary(KV.Put, pod(i)),
        creates: (i) => client.unary(KV.Put, this.#pod(this.#oldest + podKeys + i)),
        deletes: (i) => client.unary(KV.DeleteRange, { key: this.#pod(this.#oldest + i).key }),
        leased: (i) => {
          const key = utf8(`${this.#load.root}/events/default/shop-5d8f7c9b64.${ID}-${i}`);
          return client.unary(KV.Put, { key, value: new Uint8Array(400), lease: ID });
        },
        gets: (i) => client.unary(KV.Range, { key: pod(i).key }),
        lists: () => client.unary(KV.Range, { ...this.#range('pods/'), limit: podKeys }),
        counts: () => client.unary(KV.Range, { ...this.#range('pods/'), count_only: true }),
        keepAlives: () => renewals.send({ ID }),
      };
      const requests = Object.entries(perRound)
        .flatMap(([name, count]) => Array.from({ length: count }, (_, i) => ({ name, i, at: (i + 0.5) / count })))
        .filter(({ name }) => name !== 'lists' || round % rounds < listRounds)
        .sort((a, b) => a.at - b.at);
      const sent: Promise<unknown>[] = [];
      for (const { name, i } of requests) {
        await pace.before?.();
        sent.push(calls[name as keyof typeof perRound](i));
      }
      await Promise.all(sent);
      for (let i = 0; i < perRound.keepAlives; i++) await renewed.next();
      this.#oldest += perRound.deletes;
      await pace.afterRound?.();
    }
    const { updates, creates, deletes, leased } = perRound;
    const events = watches * times * rounds * (updates + creates + deletes + leased);
    await vi.waitUntil(() => this.#events === events, patiently);
    end.abort();
  }

  async page(): Promise<string> {
    const text = await (await fetch(`${this.url}/metrics`)).text();
    this.#ownScrapes++;
    return text;
  }

  /** How often others have read the metrics. */
  async scrapes(): Promise<number> {
    return (
      Number(/^promhttp_metric_handler_requests_total\{code="200"\} (\d+)$/m.exec(await this.page())![1]) -
      this.#ownScrapes
    );
  }

  /** What the member counts while `work` runs. */
  async during(work: () => Promise<unknown>): Promise<Figures> {
    const before = figuresOf(await this.page());
    await work();
    return combined(figuresOf(await this.page()), before, (a, b) => a - b);
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  async #count(answers: AsyncIterator<{ readonly events: readonly unknown[] }>): Promise<void> {
    for (let next = await answers.next(); next.done !== true; next = await answers.next())
      this.#events += next.value.events.length;
  }

  #pod(i: number) {
    const key = utf8(`${this.#load.root}/pods/default/shop-5d8f7c9b64-${String(i).padStart(5, '0')}`);
    return { key, value: new Uint8Array(1_000 + ((i * 7_919) % 1_000)) };
  }

  #range(path: string) {
    const key = utf8(`${this.#load.root}/${path}`);
    return { key, range_end: prefixEnd(key) };
  }
}

type Figures = ReturnType<typeof figuresOf>;

function figuresOf(text: string) {
  const page = parseExposition(text);
  const messages = (method: string): number => page.sum('grpc_server_msg_received_total', { grpc_method: method }) ?? 0;
  return {
    // A run revokes its leases when it cleans up.
    requests: sum(['Range', 'Put', 'Txn', 'DeleteRange', 'LeaseGrant', 'LeaseKeepAlive'], messages),
    bytesIn: page.sum('etcd_network_client_grpc_received_bytes_total')!,
    bytesOut: page.sum('etcd_network_client_grpc_sent_bytes_total')!,
    events: page.sum('etcd_debugging_mvcc_events_total')!,
    cpuSeconds: page.sum('process_cpu_seconds_total')!,
    syncs: page.sum('etcd_disk_wal_fsync_duration_seconds_count')!,
  };
}

function combined(a: Figures, b: Figures, how: (a: number, b: number) => number): Figures {
  const names = Object.keys(a) as (keyof Figures)[];
  return Object.fromEntries(names.map((name) => [name, how(a[name], b[name])])) as Figures;
}

async function setUp(load: Load, { onTestFinished }: TestContext) {
  const [etcd, folder] = await Promise.all([startEtcd({ binary: load.release.etcd }), resultsFolder()]);
  const original = new Original(etcd.url, load);
  onTestFinished(async () => {
    await original.close();
    await Promise.all([etcd.stop(), folder.remove()]);
  });
  const filling = await original.during(() => original.fill());
  const file = join(folder.path, 'monday.yaml');
  /** Records what `send` sends, and returns the file. */
  const record = async (send: () => Promise<void>, ...flags: readonly string[]): Promise<string> => {
    const recorder = startBench(['record', file, '--endpoints', etcd.url, ...flags]);
    onTestFinished(() => void recorder.child.kill('SIGKILL'));
    await vi.waitUntil(async () => /^etcd_debugging_mvcc_watcher_total 1$/m.test(await original.page()), patiently);
    await send();
    recorder.child.kill('SIGINT');
    expect(await recorder.ended).toMatchObject({ stderr: '', code: 0 });
    const text = await readFile(file, 'utf8');
    // A load that fails a threshold may be sent again. With random gaps, so few requests are 3 % off by chance.
    const once = text.slice(0, text.indexOf('thresholds:'));
    await writeFile(file, turns > 0 ? once : once.replace('spacing: poisson', 'spacing: constant'));
    return text;
  };
  /** A replay puts the pods first, which is no part of its load. */
  const replay = async (): Promise<Figures> => {
    const all = await original.during(async () => {
      // The canary's requests are not part of the replay.
      const flags = ['--endpoints', etcd.url, '--guard', 'off', '--out', folder.path, '--json'];
      const { stdout, stderr } = await bench('run', file, ...flags);
      expect(stdout, stderr).not.toBe('');
      expect(JSON.parse(stdout), stdout).toMatchObject({ targets: [{ errors: 0 }] });
    });
    return combined(all, filling, (a, b) => a - b);
  };
  return { original, record, replay };
}

/** A Prometheus that knows the shares of the reads, as API servers of Kubernetes 1.33 tell them. */
async function startPrometheus({ onTestFinished }: TestContext): Promise<string> {
  // So high that the member's own count has to cut them down, however slow the machine is.
  const series = (operation: string, type: string, count: number) => ({
    metric: { operation, type },
    value: [0, String(100 * count)],
  });
  const rates = [
    series('get', 'pods', perRound.gets),
    series('list', 'pods', (perRound.lists * listRounds) / rounds),
    series('listWithCount', '/registry/pods/', perRound.counts),
  ];
  const server = createServer(({ url }, response) => {
    response.end(JSON.stringify({ data: { result: url!.includes('etcd_request_duration') ? rates : [] } }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const within10Percent: unknown = expect.toSatisfy((ratio: number) => Math.abs(ratio - 1) <= 0.1, 'within 10 %');

it.concurrent.for([
  { name: 'API servers, with --prometheus', release: etcd36, root: '/registry', prevKv: true },
  { name: 'watches with previous values', release: etcd34, root: '/shop-production', prevKv: true },
  ...(turns > 0
    ? [{ name: 'watches without previous values', release: etcd34, root: '/shop-production', prevKv: false }]
    : []),
])(
  'a replay matches the requests and bytes of the recorded load within 10 %: $name',
  { timeout: 300_000 },
  async (load, context) => {
    const { expect } = context;
    const { original, record, replay } = await setUp(load, context);
    const flags = load.root === '/registry' ? ['--prometheus', await startPrometheus(context)] : [];
    const text = await record(
      async () => {
        let scrapes = await original.scrapes();
        // The recorder looks at each round, so that it sees some without a list.
        const afterRound = async (): Promise<void> => {
          const before = scrapes;
          await vi.waitUntil(async () => (scrapes = await original.scrapes()) > before, patiently);
        };
        await original.send({ afterRound });
      },
      ...flags,
    );
    const { watchers, phases } = parseWorkload(text, 'monday.yaml');
    // On a busy machine the looks may not tell. Then the file says so.
    const isKnown = turns > 0 || !text.includes('unknown whether watches request previous values');
    expect(watchers, text).toMatchObject({ count: watches, prevKv: isKnown && load.prevKv });
    expect(text).not.toContain('A replay has');
    const countRate = sum(phases[0]!.mix, (entry) =>
      entry.op === 'range' && entry.only === 'count' ? entry.weight : 0,
    );
    if (flags.length > 0)
      expect((countRate * phases[0]!.durationMs!) / 1e3 / (rounds * perRound.counts)).toEqual(within10Percent);

    const replayed = await replay();
    const sent = await original.during(() => original.send()); // once more, without the recorder's watch
    const ratios = combined(replayed, sent, (a, b) => a / b);
    expect(ratios, text).toMatchObject({
      requests: within10Percent,
      bytesIn: within10Percent,
      bytesOut: within10Percent,
    });
  },
);

if (turns > 0)
  it(
    'a replay causes the same CPU time and fsyncs as the recorded load, within 10 %',
    { timeout: 900_000 },
    async (context) => {
      const { original, record, replay } = await setUp({ release: etcd36, root: '/registry', prevKv: true }, context);
      /** 200 requests a second, with random gaps. For 24 s, because the preload and the clean-up of a run cost CPU too. */
      const send = (): Promise<void> => {
        let dueMs = nowMs();
        const before = async (): Promise<void> => {
          dueMs -= 5 * Math.log(1 - Math.random());
          if (dueMs > nowMs()) await sleep(dueMs - nowMs());
        };
        return original.send({ before }, 4);
      };
      /** A run reads the metrics once a second, which is a tenth of so small a load. */
      const sendWatched = (): Promise<void> => {
        const looks = setInterval(() => void original.page(), 1_000);
        return send().finally(() => clearInterval(looks));
      };
      await record(send, '--prometheus', await startPrometheus(context));
      const ratios: Figures[] = [];
      for (let turn = 0; turn < turns; turn++)
        ratios.push(combined(await replay(), await original.during(sendWatched), (a, b) => a / b));
      console.table(ratios);
      const medianOf = (name: keyof Figures): number | null => median(ratios.map((each) => each[name]));
      expect([medianOf('cpuSeconds'), medianOf('syncs')]).toEqual([within10Percent, within10Percent]);
    },
  );
