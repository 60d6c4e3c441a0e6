/**
 * Tests watches from the client's point of view on one member. test/sim/watch-clients.ts tests them on whole clusters.
 */
import { describe, expect, it } from 'vitest';
import { KV } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { RpcRig, type RigOptions } from './rig.ts';
import { WatchClient } from './watch-client.ts';

const everything = { key: '\0', range_end: '\0' };
const unavailable = 14;

function rigWith(puts: readonly string[], options: RigOptions = {}): RpcRig {
  const rig = new RpcRig(options);
  for (const [i, key] of puts.entries()) put(rig, key, String(i + 2));
  return rig;
}

function put(rig: RpcRig, key: string, value: string): void {
  expect(rig.call(KV.Put, { key: utf8(key), value: utf8(value) }).code).toBe(0);
}

function remove(rig: RpcRig, key: string, end = ''): void {
  expect(rig.call(KV.DeleteRange, { key: utf8(key), range_end: utf8(end) }).code).toBe(0);
}

describe('the start revision of a watch', () => {
  const cases = [
    { name: 'if it is 0, only new events are sent', start_revision: 0, first: [] },
    {
      name: 'if it is in the past, the events since then are sent before new ones',
      start_revision: 3,
      first: ['0 at 4: put b=3@3, put a=4@4'],
    },
    {
      name: 'if it is the current revision, the event of that revision is sent before new ones',
      start_revision: 4,
      first: ['0 at 4: put a=4@4'],
    },
  ];
  it.each(cases)('$name', ({ start_revision, first }) => {
    const rig = rigWith(['a', 'b', 'a']);
    const client = new WatchClient(rig);
    client.create({ ...everything, start_revision });
    expect(client.told()).toEqual(['0 at 4: created', ...first]);
    put(rig, 'c', 'x');
    expect(client.told()).toEqual(['0 at 5: put c=x@5']);
  });

  it('if it is in the future, earlier events are not sent', () => {
    const rig = rigWith(['a']);
    const client = new WatchClient(rig);
    client.create({ ...everything, start_revision: 4 });
    put(rig, 'a', 'early');
    put(rig, 'a', 'due');
    expect(client.told()).toEqual(['0 at 2: created', '0 at 4: put a=due@4']);
  });

  it('if it is compacted, the client is told the oldest available revision', () => {
    const rig = rigWith(['a', 'b', 'a']);
    rig.call(KV.Compact, { revision: 3 });
    const client = new WatchClient(rig);
    client.create({ ...everything, start_revision: 2 });
    client.create({ ...everything, start_revision: 3 });
    expect(client.told()).toEqual([
      '0 at 4: created',
      '0 at 0: canceled, compacted 3',
      '1 at 4: created',
      '1 at 4: put b=3@3, put a=4@4',
    ]);
    client.cancel(0n); // what etcd's Go client does then
    client.cancel(0n);
    expect(client.told()).toEqual(['0 at 4: canceled']);
  });

  it('if it is the compaction revision, a deletion at that revision is sent, which etcd 3.4 loses (etcd#18089)', async () => {
    const rig = rigWith(['a']);
    remove(rig, 'a');
    rig.call(KV.Compact, { revision: 3 });
    await rig.finishWork();
    const client = new WatchClient(rig);
    client.create({ key: 'a', start_revision: 3 });
    expect(client.told()).toEqual(['0 at 3: created', '0 at 3: delete a@3']);
  });
});

describe('selecting events', () => {
  it('a watch can cover a key, a prefix, a range, or all keys from a given key onwards', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'b' });
    client.create({ key: 'b', range_end: 'c' });
    client.create({ key: 'a', range_end: 'b1' });
    client.create({ key: 'b1', range_end: '\0' });
    client.responses();
    for (const key of ['a', 'b', 'b1', 'c']) put(rig, key, '');
    expect(client.told().sort()).toEqual([
      '0 at 3: put b=@3',
      '1 at 3: put b=@3',
      '1 at 4: put b1=@4',
      '2 at 2: put a=@2',
      '2 at 3: put b=@3',
      '3 at 4: put b1=@4',
      '3 at 5: put c=@5',
    ]);
  });

  it('an empty key is treated as the smallest possible key', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ range_end: '\0' });
    client.create({});
    put(rig, '\0', '');
    put(rig, 'a', '');
    expect(client.told().slice(2).sort()).toEqual(['0 at 2: put \0=@2', '0 at 3: put a=@3', '1 at 2: put \0=@2']);
  });

  it('filters drop events, and a response that has no events left is not sent', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'a', filters: [0] });
    client.create({ key: 'a', filters: [1] });
    client.create({ key: 'a', filters: [0, 1] });
    client.responses();
    put(rig, 'a', 'x');
    remove(rig, 'a');
    expect(client.told()).toEqual(['1 at 2: put a=x@2', '0 at 3: delete a@3']);
  });

  it('all changes of one revision are in one response', () => {
    const rig = rigWith(['a1', 'a2', 'b']);
    const client = new WatchClient(rig);
    client.create({ ...everything });
    client.responses();
    remove(rig, 'a', 'b');
    expect(client.told()).toEqual(['0 at 5: delete a1@5, delete a2@5']);
  });
});

describe('previous values', () => {
  it('are sent for updates and deletions, but not for a new key', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'a', prev_kv: true });
    client.create({ key: 'a' });
    client.responses();
    put(rig, 'a', '1');
    put(rig, 'a', '2');
    remove(rig, 'a');
    put(rig, 'a', '3');
    const told = client.told();
    expect(told.filter((text) => text.startsWith('0'))).toEqual([
      '0 at 2: put a=1@2',
      '0 at 3: put a=2@3<-1',
      '0 at 4: delete a@4<-2',
      '0 at 5: put a=3@5',
    ]);
    expect(told.filter((text) => text.startsWith('1') && text.includes('<-'))).toEqual([]);
  });

  it('are left out when they are compacted', () => {
    const rig = rigWith(['a', 'a', 'a']);
    rig.call(KV.Compact, { revision: 3 });
    const client = new WatchClient(rig);
    client.create({ key: 'a', prev_kv: true, start_revision: 3 });
    expect(client.told()[1]).toBe('0 at 4: put a=3@3, put a=4@4<-3');
  });
});

describe('watch IDs', () => {
  it('are assigned in ascending order, skipping those in use', () => {
    const client = new WatchClient(new RpcRig());
    client.create({ key: 'a', watch_id: 1n });
    for (let i = 0; i < 3; i++) client.create({ key: 'a' });
    client.create({ key: 'a', watch_id: -7n });
    expect(client.responses().map(({ watch_id }) => watch_id)).toEqual([1n, 0n, 2n, 3n, -7n]);
  });

  it('an invalid create request is rejected, and the stream stays open', () => {
    const client = new WatchClient(rigWith(['a']));
    client.create({ key: 'a', watch_id: 5n });
    client.create({ key: 'a', watch_id: 5n });
    client.create({ key: 'b', range_end: 'a' });
    client.create({ key: 'a', start_revision: -1 });
    client.request(undefined);
    client.create({ key: 'a' });
    expect(client.told()).toEqual([
      '5 at 2: created',
      '-1 at 2: created, canceled, mvcc: duplicate watch ID provided on the WatchStream',
      '-1 at 2: created, canceled, mvcc: watcher range is empty',
      '-1 at 2: created, canceled, etcdserver: mvcc: required revision has been compacted',
      '0 at 2: created',
    ]);
  });

  it('cancelling a watch is confirmed and stops its events, and cancelling an unknown ID gets no response', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'a' });
    client.cancel(0n);
    client.cancel(0n);
    put(rig, 'a', '');
    expect(client.told()).toEqual(['0 at 1: created', '0 at 1: canceled']);
    expect(rig.watches.watchers).toBe(0);
  });
});

describe('a progress notification', () => {
  it('is sent on request, for the whole stream', () => {
    const rig = rigWith(['a']);
    const client = new WatchClient(rig);
    client.askProgress();
    expect(client.told()).toEqual([]);
    client.create({ key: 'b' });
    client.askProgress();
    expect(client.told()).toEqual(['0 at 2: created', '-1 at 2: progress']);
    client.create({ key: 'b', start_revision: 9 });
    client.askProgress();
    expect(client.told()).toEqual(['1 at 2: created']);
  });

  it('is sent after all events up to its revision', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'a' });
    client.responses();
    rig.apply({ put: { key: utf8('a'), value: utf8('1') } }); // applied, and not read yet
    client.askProgress();
    expect(client.told()).toEqual(['0 at 2: put a=1@2', '-1 at 2: progress']);
  });

  it('is sent periodically to watches that asked for it and had no events', () => {
    const rig = new RpcRig({ progressIntervalMs: 1_000 });
    const client = new WatchClient(rig);
    client.create({ key: 'a', progress_notify: true });
    client.create({ key: 'b', progress_notify: true });
    client.create({ key: 'c' });
    put(rig, 'a', '');
    client.responses();
    const roundOf = (ms: number): string[] => {
      rig.clock.pass(ms);
      rig.settle();
      return client.told();
    };
    expect(roundOf(999)).toEqual([]);
    expect(roundOf(102)).toEqual(['1 at 2: progress']);
    expect(roundOf(1_101)).toEqual(['0 at 2: progress', '1 at 2: progress']);
  });
});

describe('a watch stream', () => {
  it('keeps sending events after the client half-closes it', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'a' });
    client.stream.end();
    rig.settle();
    put(rig, 'a', '');
    expect(client.told()).toHaveLength(2);
  });

  it('that requires a leader is closed after three election timeouts without one', () => {
    const rig = new RpcRig();
    const strict = new WatchClient(rig, [['hasleader', 'true']]);
    const patient = new WatchClient(rig);
    rig.status.leader = 0n;
    rig.clock.pass(2_900);
    rig.settle();
    expect(strict.recorder.end).toBeNull();
    rig.clock.pass(200);
    rig.settle();
    expect(strict.recorder.end).toMatchObject({ code: unavailable, message: 'etcdserver: no leader' });
    expect(new WatchClient(rig, [['hasleader', 'true']]).recorder.end).toMatchObject({ code: unavailable });
    expect(patient.recorder.end).toBeNull();
  });

  it('is closed first when the server stops, with an error that makes clients resume', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'a' });
    rig.service.streams.endAll();
    rig.settle();
    expect(client.recorder.end).toMatchObject({ code: unavailable, message: 'etcdserver: server stopped' });
    expect(rig.watches).toMatchObject({ streams: 0, watchers: 0, heldBytes: 0 });
  });

  it('is included in the per-method counters', () => {
    const rig = new RpcRig();
    const row = rig.methods.rowOf('/etcdserverpb.Watch/Watch');
    const client = new WatchClient(rig, [['client-api-version', '3.5']]);
    client.create({ key: 'a' });
    put(rig, 'a', '');
    client.stream.cancel();
    rig.settle();
    const { started, messagesReceived, messagesSent, handled } = rig.methods;
    expect([started[row], messagesReceived[row], messagesSent[row]]).toEqual([1, 1, 2]);
    expect(handled[row * 17 + 1]).toBe(1);
    expect([...rig.callers.versions]).toContainEqual({ version: '3.5', unaryCalls: 0, streams: 1 });
  });
});

describe('a client that does not read', () => {
  const value = 'v'.repeat(10_000);
  const internal = 13;

  /** Its window is full, and more events wait. */
  function stalled(rig: RpcRig): WatchClient {
    const client = new WatchClient(rig);
    client.create({ key: 'a' });
    client.stream.pause();
    for (let i = 0; i < 40; i++) put(rig, 'a', value);
    return client;
  }

  it('uses at most one response part of memory, delays no other client, and gets all events later', () => {
    const rig = new RpcRig({ streamWindowBytes: 65_535 });
    const slow = stalled(rig);
    const quick = new WatchClient(rig);
    quick.create({ key: 'b' });
    put(rig, 'b', '');
    expect(quick.told()).toHaveLength(2);
    expect(rig.loop.server.pinnedBytes).toBeLessThan(40_000);
    expect(rig.watches.heldBytes).toBe(0);
    slow.stream.resume();
    rig.settle();
    const revisions = slow.responses().flatMap(({ events }) => events.map(({ kv }) => kv!.mod_revision));
    expect(revisions).toEqual(Array.from({ length: 40 }, (_, i) => i + 2));
  });

  it('eventually gets all events for each of its watches', () => {
    const rig = new RpcRig({ streamWindowBytes: 65_535 });
    const client = new WatchClient(rig);
    const watches = 30;
    for (let i = 0; i < watches; i++) client.create({ key: 'a', prev_kv: i % 3 === 0 });
    client.responses();
    client.stream.pause();
    for (let i = 0; i < 20; i++) put(rig, 'a', value);
    client.stream.resume();
    rig.settle();
    const seen = Array.from({ length: watches }, (): number[] => []);
    for (const { watch_id: id, events } of client.responses()) {
      seen[Number(id)]!.push(...events.map(({ kv }) => kv!.mod_revision));
    }
    for (const revisions of seen) expect(revisions).toEqual(Array.from({ length: 20 }, (_, i) => i + 2));
    expect(rig.watches.heldBytes).toBe(0);
  });

  it('is notified when the events that it missed have been compacted', () => {
    const rig = new RpcRig({ streamWindowBytes: 65_535 });
    const slow = stalled(rig);
    rig.call(KV.Compact, { revision: 41 });
    slow.stream.resume();
    rig.settle();
    expect(slow.told().at(-1)).toBe('0 at 0: canceled, compacted 41');
  });

  it('is interrupted after a minute, so that it resumes its watches', () => {
    const rig = new RpcRig({ streamWindowBytes: 65_535 });
    const slow = stalled(rig);
    const pass = (seconds: number): void => {
      for (let i = 0; i < seconds; i++) rig.loop.advance(1_000);
    };
    pass(59);
    expect(slow.recorder.end).toBeNull();
    pass(3);
    expect(slow.recorder.end).toMatchObject({ code: internal });
    expect(rig.watches.watchers).toBe(0);
  });
});

describe('a burst of changes', () => {
  it('is delivered completely, including changes that are compacted before the client reads them', async () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ key: 'a' });
    client.responses();
    const count = 3_000;
    for (let i = 0; i < count; i++) rig.apply({ put: { key: utf8('a'), value: utf8('') } });
    rig.apply({ compact: { revision: count + 1 } });
    await rig.finishWork();
    rig.settle();
    const revisions = client.responses().flatMap(({ events }) => events.map(({ kv }) => kv!.mod_revision));
    expect(revisions).toEqual(Array.from({ length: count }, (_, i) => i + 2));
  });

  it('reaches watchers with different past start revisions, each from its own revision', () => {
    const rig = rigWith([]);
    const count = 2_000;
    for (let i = 0; i < count; i++) rig.apply({ put: { key: utf8('a'), value: utf8('') } });
    const client = new WatchClient(rig);
    const starts = Array.from({ length: 40 }, (_, i) => 2 + ((i * 997) % count));
    for (const start_revision of starts) client.create({ key: 'a', start_revision });
    const seen = starts.map((): number[] => []);
    for (const { watch_id: id, events } of client.responses()) {
      seen[Number(id)]!.push(...events.map(({ kv }) => kv!.mod_revision));
    }
    for (const [i, start] of starts.entries()) {
      expect(seen[i]).toEqual(Array.from({ length: count + 2 - start }, (_, nth) => start + nth));
    }
  });
});

describe('large responses', () => {
  const long = (letter: string): string => letter.repeat(30_000);

  it('arrive intact', () => {
    const rig = new RpcRig();
    const client = new WatchClient(rig);
    client.create({ ...everything, prev_kv: true });
    put(rig, 'a', long('x'));
    put(rig, 'a', long('y'));
    const [, first, second] = client.responses();
    expect(first!.events[0]!.kv!.value).toEqual(utf8(long('x')));
    expect(second!.events[0]!.prev_kv!.value).toEqual(utf8(long('x')));
    expect(rig.watches.heldBytes).toBe(0);
  });

  it('are split into fragments at event boundaries if the watch allows fragments', () => {
    const rig = new RpcRig({ fragmentBytes: 70_000 });
    const client = new WatchClient(rig);
    client.create({ ...everything, fragment: true });
    client.create(everything);
    client.responses();
    const operations = ['a', 'b', 'c', 'd', 'e'].map((key) => {
      const value = { key: utf8(key), value: utf8(long(key)) };
      return { request: { $case: 'request_put' as const, value } };
    });
    rig.call(KV.Txn, { success: operations });
    const responses = client.responses().map(({ watch_id, fragment, events }) => [watch_id, fragment, events.length]);
    expect(responses).toEqual([
      [0n, true, 2],
      [0n, true, 2],
      [0n, false, 1],
      [1n, false, 5],
    ]);
  });
});
