// `npm run bench:stalls [-- CLIENTS [SECONDS [MAIN]]]`: traces every put that takes `bench node` more than 10 ms to its cause.
// MAIN is the dist/cli/main.js of another build. The data directory is created in the current directory.
import { mkdtempSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { KV } from '../../build/api/methods.js';
import { utf8 } from '../../build/base/bytes.js';
import { call, connect } from './node-client.mjs';
import { startNode } from './server.mjs';
import { wallMs, watchEventLoop } from './stall-probe.mjs';

const [clients = 20, seconds = 20] = process.argv.slice(2, 4).map(Number);
const main = process.argv[4];
const slowMs = 10;
const warmUpMs = 2_000;
const value = new Uint8Array(1024).fill(7);

/** A put is attributed to the first cause whose spans cover enough of it. `during` further restricts a cause. */
const causes = [
  { name: 'the client or the host stalled', kind: 'client' },
  { name: 'garbage collection', kind: 'gc' },
  { name: 'a WAL write blocked', kind: 'write' },
  { name: 'the event loop was blocked during a flush', kind: 'blocked', during: 'flush' },
  { name: 'the event loop was blocked', kind: 'blocked' },
  { name: 'a new WAL segment', kind: 'wal cut' },
  { name: 'a slow WAL sync during a flush', kind: 'sync', during: 'flush' },
  { name: 'a slow WAL sync', kind: 'sync' },
];
const coveredShare = 0.4;

function causeOf(put, spans) {
  const overlapMs = (kind) =>
    spans
      .filter((span) => span.kind === kind)
      .reduce((sum, span) => sum + Math.max(0, Math.min(span.toMs, put.toMs) - Math.max(span.fromMs, put.fromMs)), 0);
  const explains = ({ kind, during }) =>
    overlapMs(kind) >= coveredShare * (put.toMs - put.fromMs) && (during === undefined || overlapMs(during) > 0);
  return causes.find(explains)?.name ?? 'unknown';
}

/** The spans of the probe, and those between the server's debug messages "… begins" and "… done". */
function spansIn(log) {
  const begunMs = new Map();
  return log.match(/^\{.*\}$/gm).flatMap((line) => {
    const { msg, ts, ...span } = JSON.parse(line);
    if (msg === undefined) return span;
    const [, kind, step] = /^(.*) (begins|done)$/.exec(msg) ?? [];
    if (step === 'begins') begunMs.set(kind, Date.parse(ts));
    return step === 'done' ? { kind, fromMs: begunMs.get(kind), toMs: Date.parse(ts) + 1 } : [];
  });
}

async function load(port) {
  const connections = await Promise.all(Array.from({ length: clients }, () => connect(port)));
  const startMs = wallMs() + warmUpMs;
  const slow = [];
  let puts = 0;
  const client = async (connection) => {
    for (let fromMs = wallMs(); fromMs < startMs + seconds * 1e3; fromMs = wallMs()) {
      await call(connection, KV.Put, KV.Put.request.encode({ key: utf8(`${Math.random()}`.padEnd(256)), value }));
      if (fromMs < startMs) continue;
      puts++;
      if (wallMs() - fromMs > slowMs) slow.push({ fromMs, toMs: wallMs() });
    }
  };
  await Promise.all(connections.map(client));
  return { puts, slow };
}

const clientSpans = [];
watchEventLoop((span) => span.kind === 'blocked' && clientSpans.push({ ...span, kind: 'client' }));
const directory = mkdtempSync('stalls-');
const node = await startNode(`${directory}/data`, {
  main,
  nodeFlags: ['--import', fileURLToPath(new URL('stall-probe.mjs', import.meta.url))],
  flags: ['--log-level=debug', '--quota-backend-bytes=8589934592'],
});
const { puts, slow } = await load(node.port).finally(node.stop);
rmSync(directory, { recursive: true });

const spans = [...clientSpans, ...spansIn(node.log())];
const rows = {};
for (const put of slow) {
  const row = (rows[causeOf(put, spans)] ??= { puts: 0, 'slowest, ms': 0 });
  row.puts++;
  row['slowest, ms'] = Math.max(row['slowest, ms'], Math.round(put.toMs - put.fromMs));
}
console.log(`${slow.length} of ${puts} puts from ${clients} clients took more than ${slowMs} ms`);
console.table(rows);
process.exit();
