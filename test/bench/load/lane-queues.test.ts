import fc from 'fast-check';
import { expect, it } from 'vitest';
import { ClientQueue, ReleaseLog } from '../../../src/bench/load/lane-queues.ts';

it("the load generator's log of the times at which requests were released for sending returns them in FIFO order", () => {
  const step = fc.oneof(
    fc.record({ add: fc.integer({ min: 0, max: 5 }) }),
    fc.record({ take: fc.integer({ min: 0, max: 5 }) }),
  );
  fc.assert(
    fc.property(fc.array(step), (steps) => {
      const log = new ReleaseLog(1000);
      const model: number[] = [];
      steps.forEach((entry, timeUs) => {
        if ('add' in entry) {
          log.add(timeUs, entry.add);
          for (let i = 0; i < entry.add; i++) model.push(timeUs);
        } else for (let i = 0; i < entry.take && model.length > 0; i++) expect(log.take()).toBe(model.shift());
      });
    }),
  );
});

it("when the load generator's log of request release times is full, further requests join its newest batch, and none is lost", () => {
  const log = new ReleaseLog(2);
  log.add(10, 1);
  log.add(20, 2);
  log.add(30, 3);
  expect(Array.from({ length: 6 }, () => log.take())).toEqual([10, 20, 20, 20, 20, 20]);
  log.add(40, 1);
  expect(log.take()).toBe(40);
  expect(() => log.take()).toThrow('something was released');
});

it('the queue of clients in a load generator thread is a ring buffer that holds each client at most once', () => {
  const queue = new ClientQueue(3);
  for (const client of [2, 0, 1]) queue.push(client);
  expect(() => queue.push(0)).toThrow('no client is queued twice');
  expect([queue.shift(), queue.shift()]).toEqual([2, 0]);
  queue.push(2);
  expect([queue.shift(), queue.shift(), queue.count]).toEqual([1, 2, 0]);
  expect(() => queue.shift()).toThrow('a client is free');
});
