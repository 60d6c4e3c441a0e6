// `npm run -s build:modules && node test/micro/lease-storm.mjs [LEASES] [etcd]` (default 100,000): what leases that end together
// do to puts. A fresh `bench node`, or the etcd of PATH, in a directory here, so that the disk is the checkout's; as many leases
// with a key each, all of which end within a second; and 500 puts a second, measured from the time at which each was due.
// Figures, not tests.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { KV, Lease } from '../../build/api/methods.js';
import { utf8 } from '../../build/base/bytes.js';
import { nowMs, sleep } from '../../build/base/clock.js';
import * as client from './node-client.mjs';
import { startEtcd, startNode } from './server.mjs';

const leases = Number(process.argv[2] ?? 100_000);
const isEtcd = process.argv[3] === 'etcd';
const putsPerSecond = 500;
const besideMs = 10_000;
/** Leases are granted meanwhile, which a busy machine has to do at this rate. */
const preparationSeconds = Math.ceil(leases / (isEtcd ? 200 : 3_000)) + 5;
const value = new Uint8Array(1_024).fill(7);
const results = join(import.meta.dirname, '../../results');
mkdirSync(results, { recursive: true });
const dir = mkdtempSync(join(results, 'leases-'));
const server = await (isEtcd ? startEtcd : startNode)(dir);
const connection = await client.connect(server.port);

function call(method, request) {
  return client.call(connection, method, method.request.encode(request), (bytes) =>
    method.response.decode(bytes.slice()),
  );
}

async function grantAll(endMs) {
  let next = 1;
  const worker = async () => {
    while (next <= leases) {
      const ID = BigInt(next++);
      const TTL = Math.floor((endMs - nowMs()) / 1e3);
      if (TTL < 2) throw new Error('the first leases end before the last is granted: try fewer');
      await call(Lease.LeaseGrant, { ID, TTL });
      await call(KV.Put, { key: utf8(`lease/${ID}`), lease: ID });
    }
  };
  await Promise.all(Array.from({ length: 500 }, worker));
}

async function leasesLeft() {
  return (await call(KV.Range, { key: utf8('lease/'), range_end: utf8('lease0'), count_only: true })).count;
}

/** Latencies of puts until `isOver`, asked once a second. */
async function puts(isOver) {
  const latenciesMs = [];
  const open = [];
  const startMs = nowMs();
  let over = false;
  const asking = (async () => {
    while (!(await isOver(nowMs() - startMs))) await sleep(1_000);
    over = true;
  })();
  for (let i = 0; !over; i++) {
    const dueMs = startMs + (i * 1e3) / putsPerSecond;
    if (dueMs > nowMs()) await sleep(dueMs - nowMs());
    const key = utf8(`key/${i % 1_000}`);
    open.push(call(KV.Put, { key, value }).then(() => latenciesMs.push(nowMs() - dueMs)));
  }
  await Promise.all([...open, asking]);
  latenciesMs.sort((a, b) => a - b);
  const at = (share) => latenciesMs[Math.floor((latenciesMs.length - 1) * share)].toFixed(1);
  return `p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, slowest ${at(1)} ms, of ${latenciesMs.length} puts in ${((nowMs() - startMs) / 1e3).toFixed(1)} s`;
}

try {
  const endMs = nowMs() + preparationSeconds * 1e3 + besideMs;
  await grantAll(endMs);
  process.stdout.write(`granted  ${leases} leases, ${((endMs - nowMs()) / 1e3).toFixed(1)} s before they end\n`);
  const before = await puts((ms) => Promise.resolve(ms >= besideMs || nowMs() > endMs - 2_000));
  process.stdout.write(`before   ${before}\n`);
  while ((await leasesLeft()) === leases) await sleep(50);
  process.stdout.write(`during   ${await puts(async () => (await leasesLeft()) === 0)}\n`);
  process.stdout.write(`after    ${await puts((ms) => Promise.resolve(ms >= besideMs))}\n`);
} finally {
  await server.stop();
  rmSync(dir, { recursive: true });
}
