import { describe, expect, it } from 'vitest';
import { MemberBoard } from '../../src/collect/member-board.ts';
import { isStalled, sampledLines } from '../../src/collect/member-figures.ts';
import type { MemberEvent } from '../../src/collect/member-row.ts';
import { parseExposition } from '../../src/metrics/exposition.ts';

const usual = { puts: 0, rejected: 0, applied: 0, started: 1_000, isLeader: 0, pending: 0, elsewhere: 0 };

function page(atMs: number, values: Partial<typeof usual> = {}) {
  const { puts, rejected, applied, started, isLeader, pending, elsewhere } = { ...usual, ...values };
  const put = 'grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"';
  const text = `etcd_server_has_leader 1
etcd_server_is_leader ${isLeader}
etcd_server_proposals_applied_total ${applied}
etcd_server_proposals_pending ${pending}
etcd_server_client_requests_total{type="unary"} ${puts + rejected + elsewhere}
etcd_mvcc_db_total_size_in_bytes 4096
grpc_server_started_total{${put}} ${puts + rejected}
grpc_server_handled_total{grpc_code="OK",${put}} ${puts}
grpc_server_handled_total{grpc_code="ResourceExhausted",${put}} ${rejected}
process_start_time_seconds ${started}`;
  return parseExposition(text.match(sampledLines)!.join('\n'), atMs);
}

function boardOf(...ids: string[]) {
  const events: MemberEvent[] = [];
  const board = new MemberBoard(2_000, (event) => events.push(event));
  board.list(ids.map((id) => ({ id, name: id })));
  const add = (id: string, atMs: number, values: Partial<typeof usual> | null = {}, alarms?: string[]): void =>
    board.add({ id, page: values && page(atMs, values), alarms }, atMs);
  return { board, add, ids: () => events.map(({ id }) => id) };
}

describe("a member's row in bench top", () => {
  it.each([
    { what: 'counts successes and errors separately', later: { puts: 300, rejected: 10 }, writes: 100, errors: 5 },
    { what: 'has rates of 0 for an idle member', later: { puts: 100 }, writes: 0, errors: 0 },
    { what: 'has unknown rates across a restart', later: { puts: 500, started: 2_000 }, writes: null, errors: null },
    {
      what: 'has unknown rates if a listener is not counted',
      later: { puts: 100, elsewhere: 900 },
      writes: null,
      errors: null,
    },
  ])('$what', ({ later, writes, errors }) => {
    const { board, add } = boardOf('a');
    add('a', 0, { puts: 100 });
    expect(board.rows(0)[0]).toMatchObject({ role: 'follower', writesPerSec: null });
    add('a', 2_000, later);
    expect(board.rows(2_000)[0]).toMatchObject({ writesPerSec: writes, errorsPerSec: errors });
  });

  it('computes no rate from an extra sample that closely follows another', () => {
    const { board, add } = boardOf('a');
    add('a', 0);
    add('a', 2_000, { puts: 200 });
    add('a', 2_010, { puts: 250 });
    expect(board.rows(2_010)[0]!.writesPerSec).toBe(100);
    add('a', 4_000, { puts: 400 });
    expect(board.rows(4_000)[0]!.writesPerSec).toBe(100);
  });

  it.each([
    { what: 'a failed sample', fails: true, atMs: 2_500 },
    { what: 'a sample that hangs', fails: false, atMs: 5_000 },
  ])('is marked as stale, and keeps only its sizes, after $what', ({ fails, atMs }) => {
    const { board, add } = boardOf('a');
    add('a', 0, { isLeader: 1 });
    add('a', 2_000, { isLeader: 1, puts: 200 });
    if (fails) add('a', atMs, null);
    const unknown = { role: null, writesPerSec: null, behind: null };
    expect(board.rows(atMs)[0]).toMatchObject({ ...unknown, isStale: true, ageMs: atMs - 2_000, databaseBytes: 4_096 });
  });

  it.each([
    { what: 'no lag for a member that was only sampled earlier', applied: 20_000, behind: 0 },
    { what: 'a lag of 5000 entries for a member that is behind', applied: 15_000, behind: 5_000 },
  ])('shows $what', ({ applied, behind }) => {
    const { board, add } = boardOf('a', 'b');
    for (const id of ['a', 'b']) add(id, 0);
    add('b', 2_000, { applied });
    add('a', 2_500, { applied: 25_000 });
    expect(board.rows(2_500).map((row) => row.behind)).toEqual([0, behind]);
  });

  it('has a bounded history', () => {
    const { board, add } = boardOf('a');
    for (let i = 0; i < 100; i++) add('a', i * 2_000);
    expect(board.rows()[0]!.history).toHaveLength(8);
  });
});

it('bench top reports each change of a member once', () => {
  const { add, ids } = boardOf('a');
  const samples = [{}, { isLeader: 1 }, { isLeader: 1 }, null, null, { started: 2_000 }, null, { started: 2_000 }];
  samples.forEach((values, i) => add('a', i * 2_000, values));
  expect(ids()).toEqual(['leader', 'silent', 'restart', 'silent', 'back']);
});

it('bench top reports a member that was added or removed, but not one that has only received its name', () => {
  const { board, ids } = boardOf('a');
  const a = { id: 'a', name: 'a' };
  for (const name of ['http://b:2380', 'b']) board.list([a, { id: 'b', name }]);
  board.list([a]);
  expect(ids()).toEqual(['added', 'removed']);
});

it('bench top reports an alarm once, although the members apply it at different times', () => {
  const { add, ids } = boardOf('a', 'b');
  add('a', 0, {}, ['NOSPACE']);
  add('b', 1, {}, []);
  add('b', 2_000, {}, ['NOSPACE']);
  expect(ids()).toEqual(['alarm']);
  for (const atMs of [4_000, 6_000, 8_000]) add('a', atMs, {}, []);
  expect(ids()).toEqual(['alarm', 'disarm']);
});

it.each([
  { label: 'is stalled if it applies nothing between two samples', later: { pending: 3 }, stalled: true },
  { label: 'is not stalled if it applies an entry', later: { pending: 3, applied: 1 }, stalled: false },
  { label: 'is not stalled once none are pending', later: { pending: 0 }, stalled: false },
])('a member with pending proposals $label', ({ later, stalled }) =>
  expect(isStalled(page(0, { pending: 1 }), page(2_000, later))).toBe(stalled),
);
