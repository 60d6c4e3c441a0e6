// `npm run bench:null [CLIENTS CONNECTIONS SECONDS [floor]]`: the load generator against a server of ours that answers a put with
// nothing but a header, in a process of its own: what the generator and the wire engine cost, and how far they go.
// With `floor`, the server is floor.mjs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runLoad } from '../../build/bench/load/load.js';
import { freePorts } from '../../build/bench/targets/ports.js';
import { parseEndpoint } from '../../build/client/endpoint.js';
import { parseProcessCpuSeconds } from '../../build/metrics/proc-texts.js';
import { startServer } from './server.mjs';

const [clients = 1000, connections = 100, seconds = 6] = process.argv.slice(2).map(Number);
const [port] = await freePorts(1, Math.random);
const [program, ...args] = process.argv[5] === 'floor' ? ['floor.mjs', 'answer'] : ['../tools/null-server-process.mjs'];
const server = await startServer(
  [process.execPath, join(import.meta.dirname, program), ...args, `${port}`],
  /listening/,
);
const cpuSeconds = () => parseProcessCpuSeconds(readFileSync(`/proc/${server.pid}/stat`, 'latin1'));

const phase = { arrival: { model: 'closed' }, count: null, mix: [{ op: 'put', weight: 1 }] };
const workload = {
  name: 'null',
  description: '',
  clients,
  connections,
  spread: 'all',
  requestTimeoutMs: 5000,
  seed: 1,
  keys: { sizeBytes: { kind: 'fixed', bytes: 256 }, count: null, order: 'uniform', zipfTheta: 0.99 },
  values: { kind: 'fixed', bytes: 1024 },
  preload: 0,
  phases: [
    { ...phase, name: 'warm-up', warmUp: true, durationMs: 2000 },
    { ...phase, name: 'load', warmUp: false, durationMs: seconds * 1000 },
  ],
  events: [],
  thresholds: {},
};
const channel = { transport: 'wire', tls: null, connectTimeoutMs: 5000, keepAliveMs: 0, maxReceiveBytes: 1e6 };
const endpoints = [parseEndpoint(`127.0.0.1:${port}`)];
const spec = {
  workload,
  endpoints,
  leader: null,
  absent: [],
  channel,
  token: null,
  prefix: Buffer.from('/null/'),
  bound: null,
};
let before = null;
let after = null;
const events = {
  onProgress: () => {},
  onPhaseStart: (index) => void (index === 1 && (before = cpuSeconds())),
  onPhaseEnd: (index) => void (index === 1 && (after = cpuSeconds())),
};
const { phases } = await runLoad(spec, events, new AbortController().signal);
await server.stop();
const { completed, elapsedMs, errors, generator } = phases[1];
const serverUs = ((after - before) * 1e6) / completed;
const rate = Math.round(completed / (elapsedMs / 1e3)).toLocaleString('en-US');
process.stdout.write(
  `${clients} clients on ${connections} connections: ${rate} puts/s, CPU per put: generator ` +
    `${generator.cpuUsPerOp.toFixed(1)} µs, server ${serverUs.toFixed(1)} µs, errors ${JSON.stringify(errors)}\n`,
);
