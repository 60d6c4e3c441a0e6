// Records what delays a process, for stalls.mjs. Loaded into `bench node` with --import, it also times WAL writes and syncs,
// and adds each span to the server's log.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { PerformanceObserver } from 'node:perf_hooks';
import { isMainThread } from 'node:worker_threads';

const shortestMs = 3;

/** Unix time, so that spans of different processes can be compared. */
export const wallMs = () => performance.timeOrigin + performance.now();

/** Calls `onSpan` with `{ kind, fromMs, toMs }` for each garbage collection, and whenever the event loop is blocked. */
export function watchEventLoop(onSpan) {
  new PerformanceObserver((list) => {
    for (const { startTime, duration } of list.getEntries()) {
      const fromMs = performance.timeOrigin + startTime;
      if (duration >= shortestMs) onSpan({ kind: 'gc', fromMs, toMs: fromMs + duration });
    }
  }).observe({ entryTypes: ['gc'] });
  let dueMs = Infinity;
  setInterval(() => {
    const toMs = wallMs();
    if (toMs - dueMs >= shortestMs) onSpan({ kind: 'blocked', fromMs: dueMs, toMs });
    dueMs = toMs + shortestMs;
  }, shortestMs).unref();
}

function watchWal(onSpan) {
  const { writeSync } = fs;
  const { waitAsync } = Atomics;
  const timed = (kind) => {
    const fromMs = wallMs();
    return () => wallMs() - fromMs >= shortestMs && onSpan({ kind, fromMs, toMs: wallMs() });
  };
  fs.writeSync = (descriptor, ...rest) => {
    const end = descriptor > 2 ? timed('write') : null;
    const written = writeSync(descriptor, ...rest);
    end?.();
    return written;
  };
  syncBuiltinESMExports();
  // Only src/node/disk/syncer.ts calls this.
  Atomics.waitAsync = (...args) => {
    const reply = waitAsync(...args);
    if (reply.async) void reply.value.then(timed('sync'));
    return reply;
  };
}

if (isMainThread && process.argv[2] === 'node') {
  const log = (span) => console.error(JSON.stringify(span));
  watchEventLoop(log);
  watchWal(log);
}
