/** The threads in `dist`, before, between and after loads. */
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

describe('a pool of threads', () => {
  it.each([
    { warm: true, connections: 100, lanes: 2 },
    { warm: true, connections: 1, lanes: 1 },
    { warm: false, connections: 100, lanes: 2 },
    { warm: false, connections: 1, lanes: 1 },
  ])('of 2, warm $warm, gives $lanes lanes to $connections connections', ({ warm, connections, lanes }) => {
    const pool = new ThreadPool(2);
    if (warm) pool.start();
    expect(take(pool, connections).lanes).toHaveLength(lanes);
  });

  it('gives no thread away twice', () => {
    const pool = new ThreadPool(2);
    pool.start();
    pool.start();
    const [first, second] = [take(pool, 2), take(pool, 2)];
    expect(first.pacer).not.toBe(second.pacer);
    expect(new Set([...first.lanes, ...second.lanes]).size).toBe(4);
  });

  it('tells who waits for a thread that it has ended', async () => {
    const pool = new ThreadPool(1);
    pool.start();
    const [lane] = take(pool, 1).lanes;
    await lane!.end();
    await expect(lane!.connected()).rejects.toThrow('exited with code');
  });

  it('has as many lanes as the machine has room for, and at least one', () => {
    expect(take(new ThreadPool(), 1).lanes).toHaveLength(1);
  });
});
