/** Tests which failures are retried and how, and the backoff delays from grpc/doc/connection-backoff.md. */
import { describe, expect, it } from 'vitest';
import { methodByPath } from '../../src/api/methods.ts';
import {
  Backoff,
  grpcBackoff,
  isRepeatable,
  remedyFor,
  wasNotSent,
  type FailedCall,
} from '../../src/client/retry-policy.ts';
import { Http2ClientConnection } from '../../src/wire/client-connection.ts';
import { Code } from '../../src/wire/status.ts';

const write = { repeatable: false, unseen: false, hadToken: true, hasUser: true };
const read = { ...write, repeatable: true };

describe('the retry policy', () => {
  it.each<[label: string, code: Code, message: string, call: Omit<FailedCall, 'code' | 'message'>, remedy: string]>([
    ['retries on another endpoint when a read', Code.Unavailable, 'etcdserver: no leader', read, 'elsewhere'],
    ['retries on another endpoint when a read', Code.Unavailable, 'etcdserver: leader changed', read, 'elsewhere'],
    ['retries on another endpoint when a read', Code.Unavailable, 'connection reset', read, 'elsewhere'],
    ['gives up when a write', Code.Unavailable, 'etcdserver: no leader', write, 'give up'],
    ['gives up when a write', Code.Unavailable, 'connection reset', write, 'give up'],
    [
      'retries on another endpoint when a write that was never sent',
      Code.Unavailable,
      'refused',
      { ...write, unseen: true },
      'elsewhere',
    ],
    ['gives up when a read', Code.DeadlineExceeded, 'context deadline exceeded', read, 'give up'],
    ['gives up when a read', Code.Canceled, 'context canceled', read, 'give up'],
    ['gives up when a read', Code.Unknown, 'etcdserver: too many requests', read, 'give up'],
    ['gives up when a read', Code.ResourceExhausted, 'etcdserver: mvcc: database space exceeded', read, 'give up'],
    ['fetches a new auth token when a write', Code.Unauthenticated, 'etcdserver: invalid auth token', write, 'refresh'],
    [
      'fetches a new auth token when a write',
      Code.InvalidArgument,
      'etcdserver: revision of auth store is old',
      write,
      'refresh',
    ],
    [
      'gives up when a write without a configured user',
      Code.Unauthenticated,
      'etcdserver: invalid auth token',
      { ...write, hasUser: false },
      'give up',
    ],
    [
      'fetches a new auth token when a write without a token',
      Code.InvalidArgument,
      'etcdserver: user name is empty',
      { ...write, hadToken: false },
      'refresh',
    ],
    ['gives up when a write with a token', Code.InvalidArgument, 'etcdserver: user name is empty', write, 'give up'],
    ['gives up when a read', Code.PermissionDenied, 'etcdserver: permission denied', read, 'give up'],
  ])('%s fails with gRPC code %i, "%s"', (_, code, message, call, remedy) => {
    expect(remedyFor({ ...call, code, message })).toBe(remedy);
  });

  it('retries only methods that are safe to execute twice', () => {
    const repeated = [...methodByPath.keys()].filter(isRepeatable).map((path) => path.split('/')[2]);
    expect(repeated.sort()).toEqual(
      [
        'AuthStatus',
        'Authenticate',
        'Check',
        'Hash',
        'HashKV',
        'LeaseKeepAlive',
        'LeaseLeases',
        'LeaseTimeToLive',
        'MemberList',
        'Range',
        'RangeStream',
        'RoleGet',
        'RoleList',
        'Status',
        'UserGet',
        'UserList',
      ].sort(),
    );
  });

  it.each([
    ['never processed', 'call not sent: http://127.0.0.1:1: connection refused', true],
    ['never processed', 'the server sent GOAWAY NO_ERROR "graceful_stop"', true],
    ['never processed', 'stream terminated by RST_STREAM with error code: REFUSED_STREAM', true],
    ['never processed', 'Stream refused by server', true],
    ['may have processed', 'stream terminated by RST_STREAM with error code: CANCEL', false],
    ['may have processed', 'connection closed by the peer', false],
    ['may have processed', 'etcdserver: no leader', false],
  ])('concludes that the server %s a call that failed with "%s"', (_, message, unseen) =>
    expect(wasNotSent(message)).toBe(unseen),
  );
});

describe('when a GOAWAY frame and a broken socket interrupt two calls', () => {
  const settings = Uint8Array.of(0, 0, 0, 4, 0, 0, 0, 0, 0);
  const goaway = (lastId: number): Uint8Array => Uint8Array.of(0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, lastId, 0, 0, 0, 0);

  it.each([
    { label: 'only the call after the last stream ID is reported as unsent', lastId: 1, unseen: [false, true] },
    { label: 'neither is reported as unsent if the last stream ID covers both', lastId: 3, unseen: [false, false] },
    { label: 'both are reported as unsent if the last stream ID is 0', lastId: 0, unseen: [true, true] },
  ])('$label', ({ lastId, unseen }) => {
    const messages: string[] = [];
    const options = { nowMs: 0, onOutput: () => {}, authority: 'a', secure: false };
    const connection = new Http2ClientConnection(options);
    connection.receive(settings, 1);
    const sink = { onReply: (token: number, _code: number, message: string) => void (messages[token] = message) };
    for (const token of [0, 1]) {
      connection.unary('/a/b', new Uint8Array(1), { timeoutMs: 0, metadata: [] }, token, sink, 1);
    }
    connection.takeOutput();
    connection.receive(goaway(lastId), 2);
    connection.transportClosed('connection closed by the peer');
    expect(messages.map(wasNotSent)).toEqual(unseen);
  });
});

describe('the backoff delay', () => {
  it('grows by a factor of 1.6 up to its maximum, and starts over after a reset', () => {
    const backoff = new Backoff({ baseMs: 100, maxMs: 300 }, () => 0.5);
    expect([1, 2, 3, 4, 5].map(() => Math.round(backoff.nextMs()))).toEqual([100, 160, 256, 300, 300]);
    backoff.reset();
    expect(backoff.nextMs()).toBe(100);
  });

  it.each([
    { label: 'the lowest', random: 0, ms: 800 },
    { label: 'the middle', random: 0.5, ms: 1_000 },
    { label: 'the highest', random: 0.999_999_999, ms: 1_200 },
  ])('of 1 s has a jitter of up to 20 percent: $label random number gives $ms ms', ({ random, ms }) => {
    expect(new Backoff(grpcBackoff, () => random).nextMs()).toBeCloseTo(ms, 3);
  });

  it("has gRPC's default values", () => expect(grpcBackoff).toEqual({ baseMs: 1_000, maxMs: 120_000 }));
});
