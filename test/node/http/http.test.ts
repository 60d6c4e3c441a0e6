/**
 * Tests every path, method and condition of the plain HTTP endpoints against a stub of the server's state
 * (docs/development/etcd-facts.md, http endpoints).
 */
import { beforeEach, describe, expect, it } from 'vitest';
import { AlarmType } from '../../../src/api/gen/etcdserverpb/maintenance.ts';
import { etcdErrors, type EtcdError } from '../../../src/api/errors.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { Health } from '../../../src/node/http/health.ts';
import { clientHttp, metricsHttp } from '../../../src/node/http/http.ts';
import type { Reader, Requests } from '../../../src/node/requests.ts';
import type { HttpHandler } from '../../../src/wire/contract.ts';
import { ReceivedBody } from '../../../src/wire/http-body.ts';

/** What the answers depend on. */
class World {
  alarms: AlarmType[] = [];
  leader = 7n;
  isLearner = false;
  clusterVersion: string | null = '3.7.0';
  /** Of a read at this member, and of one through the log. */
  readError: EtcdError | null = null;
  indexError: EtcdError | null = null;
  openCursors = 0;

  get requests(): Requests {
    const cursor = { prepare: () => true, close: () => this.openCursors-- };
    return {
      status: { leader: this.leader, isLearner: this.isLearner },
      state: {
        alarms: this.alarms.map((alarm) => ({ alarm, memberID: 7n })),
        clusterVersion: this.clusterVersion,
        mvcc: {
          openRange: () => {
            if (this.readError !== null) return this.readError;
            this.openCursors++;
            return cursor;
          },
        },
      },
      readIndex: (reader: Reader) =>
        queueMicrotask(() => (this.indexError === null ? reader.onReadable() : reader.onFailed(this.indexError))),
    } as unknown as Requests;
  }
}

let world: World;
let health: Health;
beforeEach(() => {
  world = new World();
  const live = {
    get status() {
      return world.requests.status;
    },
    get state() {
      return world.requests.state;
    },
    readIndex: (reader: Reader) => world.requests.readIndex(reader),
  } as unknown as Requests;
  health = new Health(live);
  const metrics: HttpHandler = async () => ({ status: 200, headers: [], body: utf8('etcd_server_has_leader 1\n') });
  const sources = { requests: live, health, metrics };
  client = clientHttp(sources, { corsOrigins: ['*'], hostWhitelist: ['*'] });
  open = (access) => clientHttp(sources, { corsOrigins: ['*'], hostWhitelist: ['*'], ...access });
  metricsOnly = metricsHttp(sources);
});
let client: HttpHandler;
let metricsOnly: HttpHandler;
let open: (access: Partial<Parameters<typeof clientHttp>[1]>) => HttpHandler;

interface Answer {
  readonly status: number;
  readonly body: string;
  readonly headers: Readonly<Record<string, string>>;
}

async function ask(
  path: string,
  { method = 'GET', handler = client, headers = [] as (readonly [string, string])[] } = {},
): Promise<Answer> {
  const peer = { address: '127.0.0.1:1', tlsSubject: null, isSecure: false };
  const body = new ReceivedBody(0, () => true);
  body.end();
  const answer = await handler({ method, path, headers, body, peer, onGone: () => {} });
  expect(answer.body).toBeInstanceOf(Uint8Array);
  return {
    status: answer.status,
    body: utf8Text(answer.body as Uint8Array),
    headers: Object.fromEntries(answer.headers.map(([name, value]) => [name.toLowerCase(), value])),
  };
}

describe('/version', () => {
  it('reports the server, cluster and storage versions', async () => {
    const { status, body, headers } = await ask('/version?x=1');
    expect([status, headers['content-type'], body]).toEqual([
      200,
      'application/json',
      '{"etcdserver":"3.7.1","etcdcluster":"3.7.0","storage":"3.7.0"}',
    ]);
    world.clusterVersion = null;
    expect((await ask('/version')).body).toBe('{"etcdserver":"3.7.1","etcdcluster":"not_decided","storage":"unknown"}');
  });
});

describe("the built-in server's HTTP routing", () => {
  it.each([
    ['GET', '/nosuch', 404, '404 page not found\n'],
    ['GET', '/health/', 404, '404 page not found\n'],
    ['GET', '/livezz', 404, '404 page not found\n'],
    ['GET', '/readyz/nosuch', 404, '404 page not found\n'],
    ['GET', '/livez/linearizable_read', 404, '404 page not found\n'],
    ['POST', '/health', 405, 'Method Not Allowed\n'],
    ['HEAD', '/health', 405, 'Method Not Allowed\n'],
    ['POST', '/version', 405, 'Method Not Allowed\n'],
    ['PUT', '/livez', 405, 'Method Not Allowed\n'],
    ['DELETE', '/readyz/non_learner', 405, 'Method Not Allowed\n'],
    ['POST', '/metrics', 200, 'etcd_server_has_leader 1\n'],
    ['OPTIONS', '/anything', 200, ''],
  ])('%s %s returns status %i', async (method, path, status, body) => {
    const answer = await ask(path, { method });
    expect(answer).toMatchObject({ status, body });
    expect(answer.headers['allow']).toBe(status === 405 ? 'GET' : undefined);
    expect(answer.headers['x-content-type-options']).toBe(status >= 400 ? 'nosniff' : undefined);
    expect(answer.headers['access-control-allow-origin']).toBe('*');
  });

  it.each([
    ['/metrics', 200],
    ['/health', 200],
    ['/livez', 200],
    ['/readyz/non_learner', 200],
    ['/version', 404],
    ['/v3/kv/range', 404],
  ])('%s on a metrics listener returns status %i', async (path, status) => {
    const answer = await ask(path, { handler: metricsOnly });
    expect(answer.status).toBe(status);
    expect(answer.headers['access-control-allow-origin']).toBeUndefined();
  });
});

describe('/health', () => {
  const noLeader = (w: World): void => void (w.leader = 0n);
  const alarms =
    (...raised: AlarmType[]) =>
    (w: World): void =>
      void (w.alarms = raised);
  const cases: readonly (readonly [when: string, path: string, prepare: (w: World) => void, reason: string])[] = [
    ['on a healthy member', '/health', () => {}, ''],
    ['with NOSPACE and CORRUPT alarms', '/health', alarms(AlarmType.NOSPACE, AlarmType.CORRUPT), 'ALARM NOSPACE'],
    ['with a NOSPACE alarm', '/health?exclude=NOSPACE', alarms(AlarmType.NOSPACE), ''],
    [
      'with NOSPACE and CORRUPT alarms',
      '/health?exclude=NOSPACE',
      alarms(AlarmType.NOSPACE, AlarmType.CORRUPT),
      'ALARM CORRUPT',
    ],
    [
      'with NOSPACE and CORRUPT alarms',
      '/health?exclude=NOSPACE&exclude=CORRUPT',
      alarms(AlarmType.NOSPACE, AlarmType.CORRUPT),
      '',
    ],
    ['with an alarm of an unknown type', '/health', alarms(9 as AlarmType), 'ALARM UNKNOWN'],
    ['without a leader', '/health', noLeader, 'RAFT NO LEADER'],
    ['without a leader', '/health?serializable=true', noLeader, ''],
    ['without a leader', '/health?serializable=1', noLeader, 'RAFT NO LEADER'],
    [
      'when ReadIndex times out',
      '/health',
      (w) => (w.indexError = etcdErrors.TIMEOUT),
      'RANGE ERROR:etcdserver: request timed out',
    ],
    ['when ReadIndex times out', '/health?serializable=true', (w) => (w.indexError = etcdErrors.TIMEOUT), ''],
    [
      'when local reads fail',
      '/health?serializable=true',
      (w) => (w.readError = etcdErrors.CORRUPT),
      `RANGE ERROR:${etcdErrors.CORRUPT.message}`,
    ],
  ];
  for (const [when, path, prepare, reason] of cases)
    it(`${when}, GET ${path} reports ${reason === '' ? 'a healthy member' : `the failure "${reason}"`}`, async () => {
      prepare(world);
      const answer = await ask(path);
      const body = `{"health":"${reason === '' ? 'true' : 'false'}","reason":"${reason}"}`;
      expect([answer.status, answer.body]).toEqual(reason === '' ? [200, body] : [503, `${body}\n`]);
      expect(answer.headers['content-type']).toBe('text/plain; charset=utf-8');
      expect([health.successes, health.failures]).toEqual(reason === '' ? [1, 0] : [0, 1]);
      expect(world.openCursors).toBe(0);
    });
});

describe('/livez and /readyz', () => {
  it.each<[string, string, (w: World) => void, number, string]>([
    ['on a healthy member', '/livez', () => {}, 200, 'ok\n'],
    ['on a healthy member', '/livez?verbose', () => {}, 200, '[+]serializable_read ok\nok\n'],
    ['on a healthy member', '/livez/serializable_read', () => {}, 200, 'ok\n'],
    ['on a healthy member', '/readyz', () => {}, 200, 'ok\n'],
    [
      'on a healthy member',
      '/readyz?verbose=false',
      () => {},
      200,
      '[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n',
    ],
    [
      'with a CORRUPT alarm',
      '/readyz?verbose&exclude=data_corruption&exclude=linearizable_read&exclude=nosuch',
      (w) => (w.alarms = [AlarmType.CORRUPT]),
      200,
      '[+]serializable_read ok\n[+]non_learner ok\nok\n',
    ],
    ['with a NOSPACE alarm', '/readyz', (w) => (w.alarms = [AlarmType.NOSPACE]), 200, 'ok\n'],
    ['on a learner', '/livez', (w) => (w.isLearner = true), 200, 'ok\n'],
    [
      'on a learner with a CORRUPT alarm and a ReadIndex timeout',
      '/readyz?exclude=serializable_read',
      (w) => {
        w.alarms = [AlarmType.CORRUPT];
        w.isLearner = true;
        w.indexError = etcdErrors.TIMEOUT;
      },
      503,
      '[-]data_corruption failed: alarm activated: CORRUPT\n[-]linearizable_read failed: etcdserver: request timed out\n[-]non_learner failed: not supported for learner\n\n',
    ],
    [
      'on a learner',
      '/readyz/non_learner',
      (w) => (w.isLearner = true),
      503,
      '[-]non_learner failed: not supported for learner\n\n',
    ],
    [
      'when local reads fail',
      '/livez',
      (w) => (w.readError = etcdErrors.CORRUPT),
      503,
      `[-]serializable_read failed: ${etcdErrors.CORRUPT.message}\n\n`,
    ],
  ])('%s, GET %s returns status $3 and the body $4', async (_, path, prepare, status, body) => {
    prepare(world);
    expect(await ask(path)).toMatchObject({ status, body });
  });

  it('count the successes and errors of each check', async () => {
    await ask('/livez');
    world.isLearner = true;
    await ask('/readyz/non_learner');
    await ask('/livez');
    expect(
      [...health.checks].map(({ type, name, successes, errors, lastSucceeded }) => [
        type,
        name,
        successes,
        errors,
        lastSucceeded,
      ]),
    ).toEqual([
      ['livez', 'serializable_read', 2, 0, true],
      ['readyz', 'non_learner', 0, 1, false],
    ]);
  });
});

describe('a path that is not canonical', () => {
  it.each([
    ['//v3/kv/range', '/v3/kv/range'],
    ['//health?exclude=NOSPACE', '/health?exclude=NOSPACE'],
    ['/v3/./kv/../kv//put', '/v3/kv/put'],
  ])('%s is redirected to %s, preserving the method and body', async (path, location) => {
    const { status, headers } = await ask(path, { method: 'POST' });
    expect([status, headers['location']]).toEqual([307, location]);
  });

  it.each(['//\\other.example', '///\\other.example/..', '//', '/health/?x=//'])(
    '%s returns 404 instead of a redirect',
    async (path) => {
      expect(await ask(path)).toMatchObject({ status: 404, headers: { 'content-type': 'text/plain; charset=utf-8' } });
    },
  );
});

describe('a request from a browser', () => {
  it.each([
    ['https://a.b:443', 'https://a.b:443'],
    ['https://a.b', undefined],
    ['', undefined],
  ])(
    'with the origin "%s" gets CORS headers only if that is exactly the --cors value https://a.b:443',
    async (origin, allowed) => {
      const handler = open({ corsOrigins: ['https://a.b:443'] });
      const answer = await ask('/health', { handler, headers: [['Origin', origin]] });
      expect(answer.status).toBe(200);
      expect(answer.headers['access-control-allow-origin']).toBe(allowed);
      expect(answer.headers['access-control-allow-methods']).toBe(
        allowed === undefined ? undefined : 'POST, GET, OPTIONS, PUT, DELETE',
      );
    },
  );

  it.each([
    ['good', 200],
    ['good:2379', 200],
    ['[::1]:2379', 200],
    ['evil.example:2379', 421],
    ['', 421],
  ])('with the Host header "%s" gets status %i under --host-whitelist=good,::1', async (host, status) => {
    const handler = open({ hostWhitelist: ['good', '::1'] });
    expect((await ask('/health', { handler, headers: [['Host', host]] })).status).toBe(status);
  });
});
