/** The JSON gateway over the real services: what a client sends, and the status, headers and body that it gets. */
import { describe, expect, it } from 'vitest';
import { Health, KV, methodByPath } from '../../../src/api/methods.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { gatewayHttp } from '../../../src/node/http/gateway.ts';
import { gatewayPaths } from '../../../src/node/http/gateway-paths.ts';
import { routesOf } from '../../../src/node/rpc/routes.ts';
import type { HttpHandler, HttpResponse, Metadata, ServerCall } from '../../../src/wire/contract.ts';
import { HttpFault, ReceivedBody } from '../../../src/wire/http-body.ts';
import { RpcRig } from '../rpc/rig.ts';

const key = Buffer.from('a').toString('base64');

/** One request, whose body can come in parts. */
class Request {
  readonly body = new ReceivedBody(10_000, () => true);
  readonly gone = new AbortController();
  readonly #answer: Promise<HttpResponse>;
  readonly #rig: RpcRig;

  constructor(rig: RpcRig, handler: HttpHandler, path: string, method = 'POST', headers: Metadata = []) {
    this.#rig = rig;
    const peer = { address: '127.0.0.1:1', tlsSubject: 'root', isSecure: true };
    const onGone = (callback: () => void): void => this.gone.signal.addEventListener('abort', callback);
    this.#answer = handler({ method, path, headers, body: this.body, peer, onGone });
    this.#answer.catch(() => {}); // a test may look later
  }

  send(text: string): this {
    this.body.push(utf8(text));
    return this;
  }

  async answer(): Promise<{ status: number; headers: Metadata; body: AsyncIterator<Uint8Array> }> {
    const { status, headers, body } = await this.until(this.#answer);
    return { status, headers, body: body instanceof Uint8Array ? one(body) : body[Symbol.asyncIterator]() };
  }

  /** The next part of a body; null after the last. */
  async next(body: AsyncIterator<Uint8Array>): Promise<unknown> {
    const part = await this.until(body.next());
    return part.done === true ? null : (JSON.parse(utf8Text(part.value)) as unknown);
  }

  /** Lets the services work until `promise` has settled. */
  async until<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settled = (): void => void (isSettled = true);
    promise.then(settled, settled);
    for (const endMs = Date.now() + 5_000; !isSettled && Date.now() < endMs;) {
      this.#rig.settle();
      await new Promise((resolve) => setImmediate(resolve));
    }
    if (!isSettled) throw new Error('no answer');
    return promise;
  }
}

async function* one(body: Uint8Array): AsyncGenerator<Uint8Array, undefined> {
  yield body;
}

class World {
  readonly rig = new RpcRig();
  readonly handler: HttpHandler;

  constructor(more: ReadonlyMap<string, (call: ServerCall) => void> = new Map()) {
    const { unary, streaming } = routesOf(this.rig.service);
    const routes = { unary: new Map([...unary, ...more]), streaming };
    this.handler = gatewayHttp({ routes, clock: this.rig.clock, messageBytesMax: 5_000 });
  }

  open(path: string, headers: Metadata = []): Request {
    return new Request(this.rig, this.handler, path, 'POST', headers);
  }

  async ask(path: string, body: string, headers: Metadata = [], method = 'POST'): Promise<[number, unknown]> {
    const request = new Request(this.rig, this.handler, path, method, headers).send(body);
    request.body.end();
    const answer = await request.answer();
    return [answer.status, await request.next(answer.body)];
  }
}

const errorBody = (code: number, message: string): unknown => ({ error: message, code, message });

it('the JSON gateway has a path for every method that has one in etcd', () => {
  const reached = new Set(Object.values(gatewayPaths).map(({ path }) => path));
  const onlyGrpc = [KV.RangeStream, Health.Check, Health.Watch].map(({ path }) => path);
  expect([...methodByPath.keys()].filter((path) => !reached.has(path))).toEqual(onlyGrpc);
});

describe('a unary call through the JSON gateway', () => {
  it('returns the response of the gRPC service as JSON', async () => {
    const world = new World();
    expect((await world.ask('/v3/kv/put', `{"key":"${key}","value":"MQ=="}`))[0]).toBe(200);
    const [status, answer] = await world.ask('/v3beta/kv/range?pretty', `{"key":"${key}"}`);
    const kvs = [{ key, create_revision: '2', mod_revision: '2', version: '1', value: 'MQ==' }];
    expect([status, answer]).toMatchObject([200, { header: { revision: '2' }, kvs, count: '1' }]);
  });

  it.each([
    ['/v3/kv/range', '', 400, 3, 'etcdserver: key is not provided'],
    ['/v3/kv/range', ' \n', 400, 3, 'etcdserver: key is not provided'],
    ['/v3/kv/range', '{key:1}', 400, 3, "invalid character 'k' looking for beginning of object key string"],
    [
      '/v3/kv/range',
      `{"key":"${key}","revision":99}`,
      400,
      11,
      'etcdserver: mvcc: required revision is a future revision',
    ],
    ['/v3/lease/revoke', '{"ID":1}', 404, 5, 'etcdserver: requested lease not found'],
    ['/v3/kv/nothing', '{}', 404, 5, 'Not Found'],
    ['/v3/toString', '{}', 404, 5, 'Not Found'],
    ['/v3/kv/put', `{"key":"${'a'.repeat(8_000)}"}`, 429, 8, 'grpc: received message larger than max (6003 vs. 5000)'],
  ])(
    'that is invalid (sent to %s) returns HTTP status $2, gRPC code $3 and the error $4',
    async (path, body, status, code, message) => {
      expect(await new World().ask(path, body)).toEqual([status, errorBody(code, message)]);
    },
  );

  it('states in a 401 response which authentication is required, as HTTP demands', async () => {
    const spy = (call: ServerCall): void => call.end(16, 'etcdserver: invalid auth token');
    const request = new World(new Map([[KV.Range.path, spy]])).open('/v3/kv/range').send('{}');
    request.body.end();
    const { status, headers } = await request.answer();
    const fault = Object.fromEntries(headers)['WWW-Authenticate'];
    expect([status, fault]).toEqual([401, 'etcdserver: invalid auth token']);
  });

  it('is rejected unless its HTTP method is POST', async () => {
    const answer = await new World().ask('/v3/kv/range', '', [], 'GET');
    expect(answer).toEqual([501, errorBody(12, 'Method Not Allowed')]);
  });

  it('returns a long response in chunks', async () => {
    const world = new World();
    const value = 'v'.repeat(4_000);
    for (let i = 0; i < 50; i++) {
      await world.ask('/v3/kv/put', `{"key":"${Buffer.from(`a${i}`).toString('base64')}","value":"${value}"}`);
    }
    const request = world.open('/v3/kv/range').send(`{"key":"${key}","range_end":"Yg=="}`);
    request.body.end();
    const { body } = await request.answer();
    const parts: string[] = [];
    for (let part = await request.until(body.next()); part.done !== true; part = await request.until(body.next())) {
      parts.push(utf8Text(part.value));
    }
    expect(parts.length).toBeGreaterThan(2);
    const { kvs, count } = JSON.parse(parts.join('')) as { kvs: { value: string }[]; count: string };
    expect([kvs.length, count, kvs.every((each) => each.value === value)]).toEqual([50, '50', true]);
  });

  it('passes on the token from the headers, but never the name from the client certificate', async () => {
    let call: ServerCall | null = null;
    const spy = (each: ServerCall): void => {
      call = each;
      each.end(7, 'etcdserver: permission denied');
    };
    const headers = [
      ['authorization', 'token.1'],
      ['grpc-metadata-hasleader', 'true'],
      ['user-agent', 'curl'],
      ['host', 'h:1'],
    ] as const;
    const answer = await new World(new Map([[KV.Range.path, spy]])).ask('/v3/kv/range', '{}', headers);
    expect(answer).toEqual([403, errorBody(7, 'etcdserver: permission denied')]);
    const metadata = [
      ['authorization', 'token.1'],
      ['hasleader', 'true'],
    ];
    expect(call).toMatchObject({ metadata, authority: 'h:1', peer: { address: '127.0.0.1:1', tlsSubject: null } });
  });

  it("fails with status 504 when the client's grpc-timeout expires", async () => {
    const world = new World(new Map([[KV.Range.path, () => {}]]));
    const answer = world.ask('/v3/kv/range', '{}', [['grpc-timeout', '5S']]);
    setImmediate(() => setImmediate(() => world.rig.clock.pass(5_000)));
    expect(await answer).toEqual([504, errorBody(4, 'context deadline exceeded')]);
    const faulty = await world.ask('/v3/kv/range', '{}', [['grpc-timeout', '5']]);
    expect(faulty).toEqual([400, errorBody(3, 'invalid grpc-timeout: 5')]);
  });

  it('is cancelled when the client disconnects', async () => {
    let call: ServerCall | null = null;
    const world = new World(new Map([[KV.Range.path, (each: ServerCall) => void (call = each)]]));
    const request = world.open('/v3/kv/range').send('{}');
    request.body.end();
    await new Promise((resolve) => setImmediate(resolve));
    request.gone.abort();
    await request.answer();
    expect(call).toMatchObject({ cancelled: true });
  });
});

describe('a streaming call through the JSON gateway', () => {
  const created = (id?: string): object => ({
    result: { created: true, ...(id === undefined ? {} : { watch_id: id }) },
  });

  it('responds while requests are still arriving, with one message per chunk', async () => {
    const world = new World();
    const request = world.open('/v3/watch').send(`{"create_request":{"key":"${key}"}}`);
    const { status, headers, body } = await request.answer();
    expect([status, Object.fromEntries(headers)['Grpc-Metadata-Content-Type']]).toEqual([200, 'application/grpc']);
    expect(await request.next(body)).toMatchObject(created());
    request.send('{"create_request":{"key"').send(`:"${key}"}} {"progress`);
    expect(await request.next(body)).toMatchObject(created('1'));
    await world.ask('/v3/kv/put', `{"key":"${key}","value":"MQ=="}`);
    const event = { result: { events: [{ kv: { key, value: 'MQ==' } }] } };
    expect(await request.next(body)).toMatchObject(event);
    expect(await request.next(body)).toMatchObject(event);
    expect(world.rig.watches.watchers).toBe(2);
    request.gone.abort();
    expect(world.rig.watches.watchers).toBe(0);
  });

  it('stays open after the last request, and after a request that cannot be parsed', async () => {
    const world = new World();
    for (const tail of ['', 'x', '{"create_request":5}']) {
      const request = world.open('/v3/watch').send(`{"create_request":{"key":"${key}"}}${tail}`);
      request.body.end();
      const { body } = await request.answer();
      expect(await request.next(body)).toMatchObject(created());
      await world.ask('/v3/kv/put', `{"key":"${key}"}`);
      expect(await request.next(body)).toMatchObject({ result: { events: [{ kv: { key } }] } });
    }
  });

  it('closes when the service ends the call', async () => {
    const world = new World();
    const renewed = world.open('/v3/lease/keepalive').send('{"ID":"5"}');
    renewed.body.end();
    const answer = await renewed.answer();
    expect(await renewed.next(answer.body)).toMatchObject({ result: { ID: '5' } });
    expect(await renewed.next(answer.body)).toBeNull();

    const request = world.open('/v3/watch').send(`{"create_request":{"key":"${key}"}}`);
    const { body } = await request.answer();
    await request.next(body);
    world.rig.service.streams.endAll();
    const error = { code: 14, grpc_code: 14, http_code: 503, message: 'etcdserver: server stopped' };
    expect(await request.next(body)).toMatchObject({ error });
    expect(await request.next(body)).toBeNull();
  });

  it('returns an HTTP error status if the first result is an error', async () => {
    const world = new World();
    expect(await world.ask('/v3/watch', 'x')).toMatchObject([400, { code: 3 }]);
    expect(await world.ask('/v3/watch', '{"create_request":')).toEqual([400, errorBody(3, 'unexpected EOF')]);
    world.rig.status.isLearner = true;
    const answer = await world.ask('/v3/watch', '{"create_request":{}}');
    expect(answer).toMatchObject([400, { error: { code: 9, message: 'etcdserver: rpc not supported for learner' } }]);
  });

  it('rejects a request message that never ends', async () => {
    const request = new World().open('/v3/watch').send('{"a":"');
    for (let i = 0; i < 20; i++) {
      request.send('a'.repeat(1_000));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await expect(request.answer()).rejects.toBeInstanceOf(HttpFault);
  });

  it('applies backpressure when the client reads slowly', async () => {
    const world = new World();
    const request = world.open('/v3/watch').send(`{"create_request":{"key":"${key}"}}`);
    const { body } = await request.answer();
    await request.next(body);
    const value = 'v'.repeat(4_000);
    for (let i = 0; i < 100; i++) await world.ask('/v3/kv/put', `{"key":"${key}","value":"${value}"}`);
    expect(world.rig.watches.streams).toBe(1);
    let events = 0;
    let messages = 0;
    for (; events < 100; messages++) {
      const { result } = (await request.next(body)) as { result: { events: unknown[] } };
      events += result.events.length;
    }
    expect(events).toBe(100);
    expect(messages).toBeLessThan(50); // what was not read comes from the history, many events at once
  });
});
