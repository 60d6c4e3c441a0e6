/** Watches of several clients, to compare what they are told. */
import { expect } from 'vitest';
import type { WatchRequest, WatchResponse } from '../../../src/api/gen/etcdserverpb/watch.ts';
import type { DeepPartial } from '../../../src/api/message.ts';
import { KV, Watch } from '../../../src/api/methods.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { sleep } from '../../../src/base/clock.ts';
import type { Client } from '../../../src/client/client.ts';
import { eventually } from '../../tools/cluster.ts';

/** One stream of watches. */
export class Watching {
  readonly client: Client;
  readonly answers: WatchResponse[] = [];
  readonly #requests: Promise<(request: DeepPartial<WatchRequest>) => Promise<void>>;

  constructor(client: Client) {
    this.client = client;
    this.#requests = client.duplex(Watch.Watch).then((stream) => {
      void this.#read(stream).catch(() => {});
      return (request) => stream.send(request);
    });
  }

  async tell(request: DeepPartial<WatchRequest>): Promise<void> {
    await (
      await this.#requests
    )(request);
  }

  /** Waits for the answer, so that the order is known. */
  async ask(request: DeepPartial<WatchRequest>): Promise<WatchResponse> {
    const before = this.answers.length;
    await (
      await this.#requests
    )(request);
    return eventually('an answer', () => this.answers[before] ?? null);
  }

  /** Resolves when there is one more answer of any kind, or after a while: a member that is not that far says nothing. */
  async askProgress(): Promise<void> {
    const before = this.answers.length;
    await (
      await this.#requests
    )({ request_union: { $case: 'progress_request', value: {} } });
    for (let i = 0; i < 10 && this.answers.length === before; i++) await sleep(2);
  }

  async #read(stream: AsyncIterable<WatchResponse>): Promise<void> {
    for await (const answer of stream) this.answers.push(answer);
  }
}

type Created = Extract<NonNullable<DeepPartial<WatchRequest>['request_union']>, { $case: 'create_request' }>['value'];

export const create = (value: Created): DeepPartial<WatchRequest> => ({
  request_union: { $case: 'create_request', value },
});

/** `direct` and the others watch the same keys, and must be told the same. */
export async function sameWatches(direct: Watching, through: readonly Watching[]): Promise<void> {
  const all = [direct, ...through];
  const put = (key: string, value: string) => direct.client.unary(KV.Put, { key: utf8(key), value: utf8(value) });
  const first = (await put('w/a', '1')).header!.revision;
  await put('w/a', '2');
  const [key, range_end] = [utf8('w/'), utf8('w0')];
  const requests = [
    create({ key, range_end }),
    create({ key, range_end, prev_kv: true, start_revision: first }),
    create({ key, range_end, filters: [0], start_revision: first }),
    create({ key, range_end, start_revision: first + 1_000 }),
    create({ key: utf8('w/a'), watch_id: 77n }),
    create({ key: utf8('w/b'), watch_id: 77n }),
    create({ key: utf8('b'), range_end: utf8('a') }),
    create({ key, range_end, start_revision: -1 }),
  ];
  for (const request of requests) await Promise.all(all.map((each) => each.ask(request)));
  await put('w/a', '3');
  await direct.client.unary(KV.DeleteRange, { key, range_end });
  const cancel: DeepPartial<WatchRequest> = { request_union: { $case: 'cancel_request', value: { watch_id: 77n } } };
  const isDone = (each: Watching): boolean =>
    [0n, 1n, 77n].every((id) =>
      each.answers.some(({ watch_id, events }) => watch_id === id && events.at(-1)?.type === 1),
    );
  await eventually('the last event', () => all.every(isDone) || null);
  await Promise.all(all.map((each) => each.ask(cancel)));
  await put('w/b', '4');
  const hasLast = ({ answers }: Watching): boolean =>
    answers.filter(({ events }) => utf8Text(events.at(-1)?.kv?.value ?? utf8('')) === '4').length === 2;
  await eventually('the event after it', () => all.every(hasLast) || null);
  const { header } = await direct.client.unary(KV.Range, { key });
  await direct.client.unary(KV.Compact, { revision: header!.revision });
  // Many requests at once, one of them from a time that is gone.
  const [last, ...others] = [first, 0, 0].map((start) => create({ key: utf8('w/b'), start_revision: start }));
  await Promise.all(all.map((each) => Promise.all([last!, ...others, cancel].map((request) => each.tell(request)))));
  const isTold = ({ answers }: Watching): boolean =>
    answers.some(({ compact_revision: at }) => at > 0) && answers.filter(({ created }) => created).length === 11;
  await eventually('the compaction', () => all.every(isTold) || null);
  for (const each of through) expect(toldBy(each)).toEqual(toldBy(direct));
  await Promise.all(all.map(({ client }) => client.close()));
}

/** For each watch what it was told. A member may send events together or one by one. */
function toldBy({ answers }: Watching): Readonly<Record<string, readonly unknown[]>> {
  const told: Record<string, unknown[]> = {};
  for (const { watch_id, events, header, ...others } of answers) {
    const about = (told[String(watch_id)] ??= []);
    if (events.length === 0) about.push({ ...others, revision: header?.revision });
    about.push(...events);
  }
  return told;
}
