/**
 * test/node/rpc/request-cases.ts states how etcd responds to unusual requests. This test verifies those cases against a
 * real etcd.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KV, type UnaryMethod } from '../../../src/api/methods.ts';
import { putCases, rangeCases, type RequestCase, txnCases } from '../../node/rpc/request-cases.ts';
import { startEtcd, type Etcd } from '../../tools/etcd.ts';
import { RawGrpc } from '../../tools/raw-grpc.ts';
import { codeBefore36 } from '../../tools/releases.ts';

let etcd: Etcd;
let grpc: RawGrpc;

beforeAll(async () => {
  etcd = await startEtcd();
  grpc = new RawGrpc(`127.0.0.1:${etcd.clientPort}`);
});
afterAll(async () => {
  grpc.close();
  await etcd.stop();
});

const outcomeOf = (error: string): string => (error === '' ? 'accepted' : `rejected with "${error}"`);

function holds<Q>(method: UnaryMethod<Q, unknown>, cases: readonly RequestCase<Q>[]): void {
  const asked = cases.filter((each) => each.errorIn34 !== null);
  for (const { says, request, error, errorIn34 } of asked)
    it(`${says}: ${outcomeOf(errorIn34 ?? error)}`, async () => {
      const answer = await grpc.unary(method.path, method.request.encode(request)).then(
        () => '',
        (thrown: { details: string; code: number }) => {
          expect(thrown.code).toBe(codeBefore36(thrown.details));
          return thrown.details;
        },
      );
      const expected = errorIn34 ?? error;
      expect(answer).toBe(expected === '' ? '' : `etcdserver: ${expected}`);
    });
}

describe('how etcd 3.4 validates a Put request', () => holds(KV.Put, putCases));
describe('how etcd 3.4 validates a Range request', () => holds(KV.Range, rangeCases));
describe('how etcd 3.4 validates a Txn request', () => holds(KV.Txn, txnCases));
