// The load balancer in front of the lab's API servers: `node load-balancer.mjs LISTEN_ADDRESS BACKEND_ADDRESS...`.
// Like HAProxy in a kubeadm cluster, it forwards TCP connections round-robin to the API servers that pass /readyz.
import { get } from 'node:https';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const port = 6443;
const checkIntervalMs = 500;
const checkTimeoutMs = 2500;
const [listenAddress, ...addresses] = process.argv.slice(2);

/** `state` is 'ready', 'unready' (listening, but /readyz fails or times out) or 'down'. */
const backends = addresses.map((host) => ({ host, state: 'down', clients: new Set() }));
const inState = (state) => backends.filter((backend) => backend.state === state);

function probe(host) {
  return new Promise((resolve) => {
    const options = { host, port, path: '/readyz', rejectUnauthorized: false };
    get({ ...options, signal: AbortSignal.timeout(checkTimeoutMs) }, (response) => {
      response.resume();
      resolve(response.statusCode === 200 ? 'ready' : 'unready');
    }).on('error', (error) => resolve(error.name === 'AbortError' ? 'unready' : 'down'));
  });
}

async function monitor(backend) {
  for (let failures = 0; ; await sleep(checkIntervalMs)) {
    const state = await probe(backend.host);
    if (state !== backend.state) console.log(new Date().toISOString(), backend.host, state);
    backend.state = state;
    failures = state === 'ready' ? 0 : failures + 1;
    // Long-lived HTTP/2 clients would otherwise stay on an API server that has lost its etcd.
    if (failures >= 3 && inState('ready').length > 0) for (const client of backend.clients) client.destroy();
  }
}

let turn = 0;

/** Falls back to unready backends, so that clients see the API server's own error, and kubeadm init can bootstrap. */
function nextBackend() {
  const candidates = [inState('ready'), inState('unready'), backends].find((list) => list.length > 0);
  return candidates[turn++ % candidates.length];
}

createServer({ noDelay: true }, (client) => {
  const { host, clients } = nextBackend();
  const server = connect({ host, port, noDelay: true });
  clients.add(client);
  client.pipe(server).pipe(client);
  client.on('error', () => {});
  server.on('error', () => client.destroy());
  client.on('close', () => {
    clients.delete(client);
    server.destroy();
  });
}).listen(port, listenAddress);

await Promise.all(backends.map(monitor));
