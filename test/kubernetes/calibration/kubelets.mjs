// Simulated kubelets. They send the API requests of a real kubelet, but run no containers. The sequence of status updates
// and events is the one that the lab's real kubelets send for a pod with one container and a readiness probe.
import { setTimeout as sleep } from 'node:timers/promises';
import { api, watch } from './api.mjs';
import { address, microTime, node, nodeConditions, nodeLease, podEvent, podStatus } from './objects.mjs';

const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const leaseIntervalMs = 10_000;
const statusIntervalMs = 300_000;
/** The time between two steps in the life of a pod. Controllers merge the changes that come faster than they work. */
const stepMs = 1_000;

export const counts = { renewals: 0, podsStarted: 0 };

export function report(error) {
  console.error(error.message);
}

/** Starts at a random point of the interval, because real kubelets are not in step. */
async function every(intervalMs, action) {
  for (let dueMs = performance.now() + Math.random() * intervalMs; ; dueMs += intervalMs) {
    await sleep(Math.max(0, dueMs - performance.now()));
    await action().catch(report);
    dueMs = Math.max(dueMs, performance.now() - intervalMs); // never catches up on missed turns
  }
}

export async function startNode(name, number) {
  let lease = await api('POST', leases, nodeLease(await api('POST', '/api/v1/nodes', node(name, number))));
  void every(leaseIntervalMs, async () => {
    lease = await api('PUT', `${leases}/${name}`, { ...lease, spec: { ...lease.spec, renewTime: microTime() } });
    counts.renewals++;
  });
  void every(statusIntervalMs, () =>
    api('PATCH', `/api/v1/nodes/${name}/status`, { status: { conditions: nodeConditions() } }),
  );
}

/** Starts and stops the pods of a namespace. Never resolves. */
export async function runPods(namespace) {
  const base = `/api/v1/namespaces/${namespace}`;
  const known = new Map();
  let addresses = 0;
  for await (const { type, object: pod } of watch(`${base}/pods`)) {
    const { uid, deletionTimestamp } = pod.metadata;
    if (type === 'DELETED') known.delete(uid);
    if (type === 'DELETED' || pod.spec.nodeName === undefined) continue;
    if (!known.has(uid)) {
      const ip = address(2 ** 16 + (addresses++ % 2 ** 16));
      known.set(uid, { ip, started: startPod(base, pod, ip).catch(report), isStopping: false });
    }
    const state = known.get(uid);
    if (deletionTimestamp === undefined || state.isStopping) continue;
    state.isStopping = true;
    state.started.then(() => stopPod(base, pod, state.ip)).catch(report);
  }
}

async function startPod(base, pod, ip) {
  await updateStatus(base, pod, 'creating', ip);
  await sleep(stepMs);
  for (const reason of ['Pulled', 'Created', 'Started']) await api('POST', `${base}/events`, podEvent(pod, reason));
  await updateStatus(base, pod, 'running', ip);
  await sleep(stepMs);
  await updateStatus(base, pod, 'ready', ip);
  counts.podsStarted++;
}

async function stopPod(base, pod, ip) {
  await api('POST', `${base}/events`, podEvent(pod, 'Killing'));
  await updateStatus(base, pod, 'ready', ip); // reports the generation that the deletion has raised
  await sleep(stepMs);
  await updateStatus(base, pod, 'stopped', ip);
  await api('DELETE', `${base}/pods/${pod.metadata.name}`, { gracePeriodSeconds: 0 });
}

/** The kubelet reads a pod before it patches the status (syncPod in pkg/kubelet/status/status_manager.go). */
async function updateStatus(base, { metadata: { name } }, stage, ip) {
  const pod = await api('GET', `${base}/pods/${name}`);
  await api('PATCH', `${base}/pods/${name}/status`, { status: podStatus(pod, stage, ip) });
}
