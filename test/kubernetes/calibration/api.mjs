// A minimal client for the lab's API servers, with the administrator's credentials. It runs on a node of the lab.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { Agent, request } from 'node:https';
import { createInterface } from 'node:readline';

const { clusters, users } = JSON.parse(execFileSync('kubectl', ['config', 'view', '--raw', '-o', 'json']));
const decoded = (base64) => Buffer.from(base64, 'base64');
const agent = new Agent({
  keepAlive: true,
  maxSockets: 16,
  ca: decoded(clusters[0].cluster['certificate-authority-data']),
  cert: decoded(users[0].user['client-certificate-data']),
  key: decoded(users[0].user['client-key-data']),
});

/** Not through the load balancer, which drops its connections when a busy API server misses a few health checks. */
const servers = [11, 12, 13].map((host) => `https://192.0.2.${host}:6443`);
let turn = 0;

async function send(method, path, body) {
  const type = method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json';
  const text = body === undefined ? '' : JSON.stringify(body);
  // The API server derives the name of the field manager from the user agent.
  const headers = { 'content-type': type, 'content-length': Buffer.byteLength(text), 'user-agent': 'kubelet' };
  const [response] = await once(
    request(servers[turn++ % servers.length] + path, { method, agent, headers }).end(text),
    'response',
  );
  return response.setEncoding('utf8');
}

/** Resolves with the object in the response. Rejects unless the request succeeded. */
export async function api(method, path, body) {
  const response = await send(method, path, body);
  const object = JSON.parse((await response.toArray()).join(''));
  if (response.statusCode >= 300) throw new Error(`${method} ${path}: ${object.message}`);
  return object;
}

/** Yields the events of a watch. Throws if the API server ends it. */
export async function* watch(path) {
  for await (const line of createInterface({ input: await send('GET', `${path}?watch=1&timeoutSeconds=7200`) }))
    yield JSON.parse(line);
  throw new Error(`the API server ended the watch of ${path}`);
}
