// `node test/micro/million.mjs [keys]` (default 1,000,000; after npm run build:modules): etcd of PATH and the embedded
// node, one after the other, filled with keys of 256 B + 1 KiB: puts/s into the empty and into the full store, what the
// process holds, files on disk, and how long a restart takes until the first answer. Ten minutes and 8 GB of disk for a
// million.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { KV } from '../../build/api/methods.js';
import { Client } from '../../build/client/client.js';
import { defaultChannelSettings } from '../../build/client/connect.js';
import { parseEndpoint } from '../../build/client/endpoint.js';
import { startEtcd, startNode } from './server.mjs';

const keys = Number(process.argv[2] ?? 1_000_000);
const measured = Math.min(20_000, Math.floor(keys / 4));
const writers = 512;
const value = new Uint8Array(1_024).map((_, i) => i * 7);

const targets = { etcd: startEtcd, node: startNode };

function clientOf(port) {
  const endpoints = [parseEndpoint(`127.0.0.1:${port}`)];
  return new Client({ endpoints, channel: defaultChannelSettings, user: null, timeoutMs: 60_000 });
}

/** `ms` is the time until the first linearizable read is answered. */
async function start(startServer, directory) {
  const startMs = performance.now();
  const server = await startServer(directory, { flags: ['--quota-backend-bytes=8589934592'] });
  const client = clientOf(server.port);
  await client.unary(KV.Range, { key: Uint8Array.of(1) });
  const ms = performance.now() - startMs;
  await client.close();
  return { ...server, ms };
}

/** Puts per second. */
async function put({ port }, from, to) {
  const client = clientOf(port);
  const startMs = performance.now();
  let next = from;
  const write = async () => {
    while (next < to) {
      const key = Buffer.from(String(next++).padStart(256, '0'));
      await client.unary(KV.Put, { key, value });
    }
  };
  await Promise.all(Array.from({ length: writers }, write));
  await client.close();
  return ((to - from) / (performance.now() - startMs)) * 1e3;
}

function memory(pid) {
  const text = readFileSync(`/proc/${pid}/status`, 'latin1');
  const mib = (name) => Math.round(Number(new RegExp(`${name}:\\s+(\\d+)`).exec(text)?.[1] ?? NaN) / 1024);
  return { rssMiB: mib('VmRSS'), rssAnonMiB: mib('RssAnon'), rssFileMiB: mib('RssFile') };
}

/** Blocks that are taken, as du counts. */
function diskBytes(directory) {
  return readdirSync(directory, { recursive: true }).reduce(
    (sum, name) => sum + statSync(join(directory, name)).blocks * 512,
    0,
  );
}

async function measure(target, startServer, directory) {
  const first = await start(startServer, directory);
  const emptyPerSec = await put(first, 0, measured);
  await put(first, measured, keys - measured);
  const fullPerSec = await put(first, keys - measured, keys);
  const filled = memory(first.pid);
  await first.stop();
  const files = diskBytes(directory);
  const second = await start(startServer, directory);
  const restarted = memory(second.pid);
  await second.stop();
  const figures = { emptyPerSec, fullPerSec, ...filled, bytesPerKey: files / keys, restartMs: second.ms };
  for (const [name, figure] of Object.entries({ ...figures, rssAnonAfterRestartMiB: restarted.rssAnonMiB }))
    process.stdout.write(`${target.padEnd(6)} ${name.padEnd(24)} ${Math.round(figure).toLocaleString('en-US')}\n`);
}

for (const [target, startServer] of Object.entries(targets)) {
  const results = join(import.meta.dirname, '../../results');
  mkdirSync(results, { recursive: true });
  const directory = mkdtempSync(join(results, 'million-'));
  try {
    await measure(target, startServer, directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}
