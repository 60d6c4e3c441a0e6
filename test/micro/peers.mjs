// `npm run bench:peers [-- ROUNDS SECONDS DIR]`: the CPU that load generators need for a put: bench, floor.mjs, and those of h2load, etcd's
// `benchmark` and ghz that are in PATH. They take turns, each against a fresh etcd of PATH: a server that costs nothing
// answers hundreds of puts in one write, which no user meets, and makes every generator look lighter than it is. etcd's data go
// to DIR, by default into memory: on a slow disk it is the disk that sets the pace, and generators wake up for a few answers each.
//
// All are measured from outside and alike: CPU time from /proc, puts by etcd's revision, between two moments at full load.
// bench and `benchmark` make a new key for every put; the others send the same bytes again and again.
import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PutRequest } from '../../build/api/gen/etcdserverpb/kv.js';
import { Maintenance } from '../../build/api/methods.js';
import { median, pairedRatio } from '../../build/bench/measure/statistics.js';
import { findProgram } from '../../build/bench/targets/child-server.js';
import { chooseTargets } from '../../build/bench/targets/targets.js';
import { Client } from '../../build/client/client.js';
import { defaultChannelSettings } from '../../build/client/connect.js';
import { parseProcessCpuSeconds } from '../../build/metrics/proc-texts.js';
import { ProgramMeter } from '../../build/metrics/program-meter.js';

const [rounds = 5, seconds = 4] = process.argv.slice(2, 4).map(Number);
const place = process.argv[4] ?? '/dev/shm';
const isAllowed = Number.isInteger(rounds) && rounds >= 1 && rounds <= 50 && seconds >= 1 && seconds <= 20;
if (!isAllowed || !existsSync(place)) {
  process.stderr.write(
    'usage: npm run bench:peers -- ROUNDS SECONDS DIR\n' +
      '1 to 50 rounds (5) of 1 to 20 seconds (4), with the data of etcd in the folder DIR (/dev/shm)\n',
  );
  process.exit(2);
}
/** From the first puts until the window begins: the warm-up of put-max takes two of them. */
const settleMs = 3_000;
const startMsMax = 15_000;
/** More than an etcd writes meanwhile, so that a full disk or memory is refused. */
const dataBytes = (settleMs / 1e3 + seconds) * 50_000 * 1_300;
/** Ends a generator whose parent is gone. */
const lifeSeconds = Math.ceil(seconds) + 20;

const root = join(import.meta.dirname, '../..');
const directory = mkdtempSync(join(place, 'bench-peers-'));
/** What ends the processes of the round under way. */
let killAll = () => {};
process.once('exit', () => {
  killAll();
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

const message = join(directory, 'put.bin');
const body = join(directory, 'put.grpc');
const put = PutRequest.encode(
  PutRequest.create({ key: new Uint8Array(256).fill(0x6b), value: new Uint8Array(1_024).fill(0x76) }),
).finish();
const head = Buffer.alloc(5); // gRPC's: not compressed, the length
head.writeUInt32BE(put.length, 1);
writeFileSync(message, put);
writeFileSync(body, Buffer.concat([head, put]));

const main = join(root, 'dist/cli/main.js');
/** Each with 1,000 puts in flight on 100 connections, 256 B keys and 1 KiB values. */
const generators = [
  {
    name: 'bench',
    program: process.execPath,
    args: (address) => [
      main,
      'run',
      'put-max',
      `--endpoints=http://${address}`,
      `--duration=${lifeSeconds}s`,
      '--max-bytes=4GiB',
      `--out=${directory}`,
    ],
  },
  {
    name: 'floor',
    program: process.execPath,
    args: (address) => [join(import.meta.dirname, 'floor.mjs'), 'send', address.split(':')[1], String(lifeSeconds)],
  },
  {
    name: 'h2load',
    from: 'Debian: nghttp2-client',
    args: (address) => [
      ...['-c', '100', '-m', '10', '-D', String(lifeSeconds), '-d', body],
      ...['-H', 'content-type: application/grpc', '-H', 'te: trailers'],
      `http://${address}/etcdserverpb.KV/Put`,
    ],
  },
  {
    name: 'benchmark',
    from: 'etcd, tools/benchmark',
    args: (address) => [
      ...[`--endpoints=${address}`, '--conns=100', '--clients=1000', 'put', '--key-size=256', '--val-size=1024'],
      ...['--key-space-size=100000000', `--total=${lifeSeconds * 50_000}`],
    ],
  },
  {
    name: 'ghz',
    from: 'https://ghz.sh',
    args: (address) => [
      ...['--insecure', '-c', '1000', '--connections', '100', '-z', `${lifeSeconds}s`, '-B', message],
      ...['-i', join(root, 'proto'), '--proto', 'etcdserverpb/kv.proto', '--call', 'etcdserverpb.KV.Put', address],
    ],
  },
];

/** CPU microseconds per put, and puts per second. */
async function measure({ name, program = name, args }, label) {
  const context = { directory, label, log: console, signal: new AbortController().signal, network: null };
  const etcd = await target.start({ ...context, dataBytes, tls: false });
  const client = new Client({
    endpoints: etcd.endpoints,
    channel: defaultChannelSettings,
    user: null,
    timeoutMs: 5_000,
  });
  const logPath = join(directory, `${label}.txt`);
  const log = openSync(logPath, 'w');
  const { host, port } = etcd.endpoints[0];
  const child = spawn(program, args(`${host}:${port}`), { stdio: ['ignore', log, log] });
  closeSync(log);
  killAll = () => {
    child.kill('SIGKILL');
    etcd.members.signal(0, 'SIGKILL');
  };
  const ended = new Promise((resolve) => child.once('exit', resolve).once('error', resolve));
  const look = async () => {
    const { header, version } = await client.unary(Maintenance.Status, {});
    server = `etcd ${version}`;
    if (child.exitCode !== null) throw new Error(`ended early: ${lastLine(logPath)}`);
    const cpuSeconds = parseProcessCpuSeconds(readFileSync(`/proc/${child.pid}/stat`, 'latin1'));
    return { puts: header.revision, cpuSeconds, ms: performance.now() };
  };
  try {
    const startMs = performance.now();
    while ((await look()).puts < 1_000) {
      if (performance.now() - startMs > startMsMax) throw new Error(`sends no puts: ${lastLine(logPath)}`);
      await sleep(50);
    }
    await sleep(settleMs);
    const from = await look();
    await sleep(seconds * 1e3);
    const to = await look();
    const puts = to.puts - from.puts;
    return { cpuUs: ((to.cpuSeconds - from.cpuSeconds) * 1e6) / puts, perSec: (puts / (to.ms - from.ms)) * 1e3 };
  } finally {
    child.kill('SIGKILL');
    await ended;
    await client.close();
    await etcd.stop();
    killAll = () => {};
  }
}

function lastLine(path) {
  return readFileSync(path, 'utf8').trim().split('\n').at(-1);
}

const [target] = chooseTargets({ targets: ['etcd'], clusters: [], variants: [], isDrill: false, random: Math.random });

let server = '';

/** Figures by name and round. A generator that fails is left out from then on. */
async function measureAll() {
  const figures = new Map();
  const failed = new Map();
  const others = new ProgramMeter(performance.now());
  for (const generator of generators) {
    const { name, program = name, from } = generator;
    if ((await findProgram(program)) === null) failed.set(name, `not in PATH (${from})`);
    else figures.set(name, []);
  }
  for (let round = 0; round < rounds; round++) {
    for (const generator of round % 2 === 0 ? generators : generators.toReversed()) {
      const { name } = generator;
      if (failed.has(name)) continue;
      others.look();
      try {
        figures.get(name).push(await measure(generator, `${name}-${round + 1}`));
      } catch (thrown) {
        if (name === 'bench') throw thrown;
        failed.set(name, thrown.message);
        figures.delete(name);
      }
    }
  }
  return { figures, failed, othersCores: others.finish(performance.now(), 0).all.cpuCores };
}

function print({ figures, failed, othersCores }) {
  const ours = figures.get('bench');
  const row = (...cells) =>
    process.stdout.write(`${cells[0].padEnd(11)}${cells[1].padStart(11)}${cells[2].padStart(9)}   ${cells[3]}\n`);
  process.stdout.write(
    `${server}, 1,000 clients on 100 connections: medians of ${rounds} rounds of ${seconds} s in turn\n\n`,
  );
  row('', 'CPU per put', 'puts/s', 'bench needs, with its 95 % interval');
  for (const [name, theirs] of figures) {
    const cpuUs = median(theirs.map((figure) => figure.cpuUs));
    const perSec = Math.round(median(theirs.map((figure) => figure.perSec)));
    const { value, low, high } = pairedRatio(ours.map((figure, i) => [figure.cpuUs, theirs[i].cpuUs]));
    const interval = low === null ? '' : ` (${low.toFixed(2)} to ${high.toFixed(2)})`;
    const ratio = name === 'bench' ? '' : `${value.toFixed(2)}${interval} of it`;
    row(name, `${cpuUs.toFixed(1)} µs`, perSec.toLocaleString('en-US'), ratio);
  }
  for (const [name, why] of failed) process.stdout.write(`${name}: ${why}\n`);
  if (othersCores > 0.1 * availableParallelism())
    process.stdout.write(
      `other programs used ${othersCores.toFixed(1)} cores: at few puts/s, what bench does once a second weighs more\n`,
    );
}

try {
  print(await measureAll());
} catch (thrown) {
  process.stderr.write(`bench:peers: ${thrown.message}\n`);
  process.exitCode = 1;
}
