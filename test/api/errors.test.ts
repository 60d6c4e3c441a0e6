import { describe, expect, it } from 'vitest';
import { etcdErrorKey, etcdErrorOf, etcdErrors } from '../../src/api/errors.ts';

const rows = Object.entries(etcdErrors);

describe("the table of etcd's errors", () => {
  it('has all 63 errors of etcd, and 7 that etcd passes through unmapped', () => {
    const own = rows.filter(([, row]) => row.message.startsWith('etcdserver: '));
    expect(own.length).toBe(63);
    expect(rows.length).toBe(70);
  });

  it('has each message once, so that a message identifies one error', () => {
    expect(new Set(rows.map(([, row]) => row.message)).size).toBe(rows.length);
    for (const [key, row] of rows) expect(etcdErrorKey(row.message)).toBe(key);
  });

  it.each([
    { message: 'etcdserver: mvcc: database space exceeded', key: 'NO_SPACE', grpc: 8 },
    { message: 'etcdserver: too many requests', key: 'REQUEST_TOO_MANY_REQUESTS', grpc: 2 },
    { message: 'etcdserver: user name is empty', key: 'USER_EMPTY', grpc: 3 },
    { message: 'etcdserver: invalid auth token', key: 'INVALID_AUTH_TOKEN', grpc: 16 },
    { message: 'context deadline exceeded', key: 'PROPOSAL_DEADLINE_EXCEEDED', grpc: 4 },
  ])('maps the message $message to the error $key with gRPC code $grpc', ({ message, key, grpc }) => {
    expect(etcdErrorKey(message)).toBe(key);
    expect(etcdErrorOf(message)?.grpc).toBe(grpc);
  });

  it.each(['', 'etcdserver: ', 'etcdserver: no leader ', 'no leader', 'toString'])(
    'does not recognize %j as an etcd error',
    (text) => {
      expect(etcdErrorOf(text)).toBeNull();
    },
  );
});
