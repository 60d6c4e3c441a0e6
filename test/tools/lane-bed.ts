/** A lane whose clock and replies are controlled by the test. */
import { utf8 } from '../../src/base/bytes.ts';
import { createSchedule, type OpenArrival } from '../../src/bench/plan/arrival.ts';
import { Credentials } from '../../src/bench/load/credentials.ts';
import { ConnectionLog } from '../../src/bench/load/outage-records.ts';
import { LaneCounters } from '../../src/bench/load/load-progress.ts';
import { LaneRun, type LaneReport, type LaneSetup } from '../../src/bench/load/lane.ts';
import { PhaseMeters } from '../../src/bench/load/live-meters.ts';
import { LoadMeters } from '../../src/bench/measure/load-meters.ts';
import { Plan } from '../../src/bench/plan/plan.ts';
import { RequestEncoder } from '../../src/bench/plan/request-encoder.ts';
import type { Phase, Workload } from '../../src/bench/workload/workload.ts';
import type { Channel } from '../../src/client/channel.ts';
import type { ReplySink, StreamHandler } from '../../src/wire/contract.ts';
import { Code } from '../../src/wire/status.ts';

const ms = 1000;
/** What a put counts against `plannedBytesMax`: the prefix, a key of 8 bytes, a value of 10, and 1 KiB. */
export const plannedPutBytes = 3 + 8 + 10 + 1024;
/** When the phase starts, on that clock. */
export const startUs = 1_000_000;

interface Call {
  readonly channel: number;
  readonly method: string;
  readonly request: Uint8Array;
  readonly token: number;
  readonly sink: ReplySink;
  readonly sentUs: number;
  readonly timeoutMs: number;
}

/** One lane in one phase, with two clients on one connection unless `setup` says otherwise. */
export class LaneBed {
  nowUs = startUs;
  readonly calls: Call[] = [];
  readonly cancelled: number[] = [];
  /** The streams of keep-alives, with what was sent on each. */
  readonly streams: { readonly handler: StreamHandler; readonly sent: Uint8Array[] }[] = [];
  /** If set, every call fails with this code, in a later turn. */
  failing: number | null = null;
  #failures: number[] = [];
  /** Whether the channels have a connection. */
  connected = true;
  readonly connections = new ConnectionLog();
  readonly meters = new LoadMeters();
  report: LaneReport | null = null;
  readonly run: LaneRun;

  constructor(
    phase: Partial<Phase> & { isPreload?: true },
    setup: Partial<LaneSetup> = {},
    changes: Partial<Workload> = {},
  ) {
    const whole: Phase = {
      name: 'p',
      warmUp: false,
      arrival: { model: 'closed' },
      durationMs: null,
      count: null,
      mix: [{ op: 'put', weight: 1 }],
      ...phase,
    };
    const workload: Workload = {
      name: 't',
      description: '',
      clients: 2,
      connections: 1,
      spread: 'all',
      requestTimeoutMs: 1000,
      seed: 1,
      keys: { sizeBytes: { kind: 'fixed', bytes: 8 }, count: null, order: 'uniform', zipfTheta: 0.9 },
      values: { kind: 'fixed', bytes: 10 },
      preload: 0,
      phases: [whole],
      events: [],
      thresholds: {},
      ...changes,
    };
    const lane: LaneSetup = {
      index: 0,
      lanes: 1,
      clients: 2,
      channels: [this.#channel(0)],
      endpoints: ['http://127.0.0.1:1'],
      connections: this.connections,
      credentials: new Credentials(1000, null, () => {}),
      counters: new LaneCounters(),
      plannedBytesMax: Infinity,
      nowUs: () => this.nowUs,
      ...setup,
    };
    const schedule = () =>
      createSchedule(whole.arrival as OpenArrival, { durationMs: whole.durationMs, count: whole.count, seed: 1 });
    this.run = new LaneRun(
      lane,
      {
        encoder: new RequestEncoder(new Plan(workload, whole, 0, utf8('/p/'))),
        schedules: whole.arrival.model === 'closed' ? null : { due: schedule(), sent: schedule() },
        durationUs: whole.durationMs === null ? null : whole.durationMs * ms,
        count: whole.count,
        isPreload: phase.isPreload === true,
        startUs,
        meters: new PhaseMeters(this.meters, whole.arrival.model === 'closed' ? null : schedule(), lane),
      },
      (report) => (this.report = report),
    );
  }

  /** Moves the clock to `timeMs` after the start of the phase, and wakes the lane. */
  at(timeMs: number): this {
    this.nowUs = startUs + timeMs * ms;
    this.run.wake();
    this.run.tick();
    for (const call of this.#failures.splice(0)) this.reply(call, this.failing ?? Code.Unavailable, 'failing');
    return this;
  }

  reply(call: number, code: number = Code.OK, message = '', payload: Uint8Array = new Uint8Array(0)): this {
    const { token, sink } = this.calls[call]!;
    sink.onReply(token, code, message, payload);
    return this;
  }

  get startMs(): number {
    return startUs / 1e3;
  }

  get done(): LaneReport {
    if (this.report === null) throw new Error('the phase is not over');
    return this.report;
  }

  #channel(index: number): Channel {
    const isReady = (): boolean => this.connected;
    return {
      place: 0,
      get ready() {
        return isReady();
      },
      trouble: 'connection refused',
      connect: async () => {},
      unary: (method, request, { timeoutMs }, token, sink) => {
        const sentUs = this.nowUs - startUs;
        this.calls.push({ channel: index, method, request: request.slice(), token, sink, sentUs, timeoutMs });
        if (this.failing !== null) this.#failures.push(this.calls.length - 1);
        return this.calls.length - 1;
      },
      cancel: (handle) => void this.cancelled.push(handle),
      openStream: (_method, _options, handler) => {
        const sent: Uint8Array[] = [];
        this.streams.push({ handler, sent });
        const nothing = (): void => {};
        const send = (message: Uint8Array): boolean => sent.push(message.slice()) > 0;
        return { send, end: nothing, cancel: nothing, pause: nothing, resume: nothing };
      },
      close: async () => {},
    };
  }
}

/** How many requests have ended, counted in three ways that must agree: in total, by operation, over time. */
export function ended({ completed, errors, operations, timeline }: LaneReport): readonly number[] {
  const sum = (values: Iterable<number>): number => [...values].reduce((total, value) => total + value, 0);
  return [
    completed + sum(Object.values(errors)),
    sum(operations.map((operation) => operation.completed + operation.errors)),
    sum(timeline.completed) + sum(timeline.errors),
  ];
}
