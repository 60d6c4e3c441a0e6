/** Tests how a recording derives its request counts from the members' metrics. */
import { expect, it } from 'vitest';
import { countsBetween, withUncounted } from '../../../src/bench/record/request-counts.ts';
import { parseExposition } from '../../../src/metrics/exposition.ts';

function page(received: number, counted: Readonly<Record<string, number>>) {
  const lines = Object.entries(counted).flatMap(([method, count]) =>
    ['started', 'handled'].map(
      (name) => `grpc_server_${name}_total{grpc_method="${method}",grpc_type="unary"} ${count}`,
    ),
  );
  return parseExposition([`etcd_server_client_requests_total{type="unary"} ${received}`, ...lines, ''].join('\n'));
}

it.each([
  { listeners: 'all', counted: { Txn: 600, Range: 400 }, uncounted: 0 },
  { listeners: 'some', counted: { Txn: 100, Range: 50 }, uncounted: 850 },
  { listeners: 'none', counted: { Txn: 0, Range: 0 }, uncounted: 1_000 },
])(
  'traffic recording infers 400 reads from 1,000 requests and 600 writes when etcd has per-method gRPC metrics for $listeners of its listeners',
  ({ counted, uncounted }) => {
    const counts = countsBetween([[page(0, { Txn: 0, Range: 0 }), page(1_000, counted)]]);
    expect(withUncounted(counts, 600)).toMatchObject({ all: 1_000, reads: 400, uncounted });
  },
);
