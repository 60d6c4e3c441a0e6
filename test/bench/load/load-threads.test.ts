/** Tests the pool of load generator threads, as built in `dist`, before, between and after loads. */
import { afterEach, describe, expect, it } from 'vitest';
import { ThreadPool, type StartedThreads } from '../../../src/bench/load/load-threads.ts';

const taken: StartedThreads[] = [];

function take(pool: ThreadPool, connections: number): StartedThreads {
  const threads = pool.take(connections);
  taken.push(threads);
  return threads;
}

afterEach(async () => {
  const ends = taken.splice(0).flatMap(({ lanes, pacer }) => [...lanes.map((lane) => lane.end()), pacer.terminate()]);
  await Promise.all(ends);
});

describe('the pool of load generator threads', () => {
  for (const { warm, connections, lanes } of [
    { warm: true, connections: 100, lanes: 2 },
    { warm: true, connections: 1, lanes: 1 },
    { warm: false, connections: 100, lanes: 2 },
    { warm: false, connections: 1, lanes: 1 },
  ]) {
    it(`hands out ${lanes} of its 2 threads for ${connections} connection(s) when it starts them ${warm ? 'in advance' : 'on demand'}`, () => {
      const pool = new ThreadPool(2);
      if (warm) pool.start();
      expect(take(pool, connections).lanes).toHaveLength(lanes);
    });
  }

  it('never hands out the same thread twice', () => {
    const pool = new ThreadPool(2);
    pool.start();
    pool.start();
    const [first, second] = [take(pool, 2), take(pool, 2)];
    expect(first.pacer).not.toBe(second.pacer);
    expect(new Set([...first.lanes, ...second.lanes]).size).toBe(4);
  });

  it('rejects a wait for a thread that has exited', async () => {
    const pool = new ThreadPool(1);
    pool.start();
    const [lane] = take(pool, 1).lanes;
    await lane!.end();
    await expect(lane!.connected()).rejects.toThrow('exited with code');
  });

  it('provides at least one lane at its default size', () => {
    expect(take(new ThreadPool(), 1).lanes).toHaveLength(1);
  });
});
