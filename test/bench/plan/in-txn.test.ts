/** Tests writes with `inTxn` by decoding them with the generated codecs. */
import { expect, it } from 'vitest';
import { KV, Lease } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { Plan } from '../../../src/bench/plan/plan.ts';
import { RequestEncoder } from '../../../src/bench/plan/request-encoder.ts';
import { parseExperiment } from '../../../src/bench/workload/workload-file.ts';

const none = { duration: null, rate: null, clients: null, connections: null, seed: null, quick: false, set: [] };

function encoderOf(entry: string): RequestEncoder {
  const text = `
clients: 1
keys: { size: { min: 16B, max: 300B }, count: 50 }
values: { size: { min: 0B, max: 20KiB } }
preload: 50
phases: [{ name: load, count: 40, arrival: { model: open, rate: 10 }, mix: [{ ${entry} }] }]`;
  const { workload } = parseExperiment(text, 'test.yaml', none);
  return new RequestEncoder(new Plan(workload, workload.phases[0]!, 0, utf8('/p/')));
}

it.each([
  ['put', KV.Put, 'request_put'],
  ['create', KV.Put, 'request_put'],
  ['delete', KV.DeleteRange, 'request_delete_range'],
  ['delete-oldest', KV.DeleteRange, 'request_delete_range'],
] as const)(
  'the workload operation "%s" with inTxn: true sends its usual request inside a Txn that compares the key',
  (op, method, $case) => {
    const [plain, inTxn] = [encoderOf(`op: ${op}`), encoderOf(`op: ${op}, inTxn: true`)];
    for (let index = 0; index < 40; index++) {
      const value = method.request.decode(plain.encode(index, 0));
      expect(KV.Txn.request.decode(inTxn.encode(index, 0))).toMatchObject({
        compare: [{ key: value.key, target_union: { $case: 'version', value: -1 } }],
        success: [{ request: { $case, value } }],
        failure: [],
      });
      expect(inTxn.method).toBe(KV.Txn.path);
    }
  },
);

it('a put with inTxn grants its lease outside the transaction, and does not mistake the Txn response for a grant', () => {
  const encoder = encoderOf('op: put, inTxn: true, lease: { ttl: 60s, keys: 10 }');
  const { ID } = Lease.LeaseGrant.request.decode(encoder.encode(0, 0));
  expect(encoder.method).toBe(Lease.LeaseGrant.path);
  expect(encoder.read(0, Lease.LeaseGrant.response.encode({ ID, TTL: 60 }))).toBe('next');

  expect(KV.Txn.request.decode(encoder.encode(0, 0)).success).toMatchObject([{ request: { value: { lease: ID } } }]);
  expect(encoder.read(0, KV.Txn.response.encode({ header: { revision: 7 }, succeeded: true }))).toBe('done');
});
