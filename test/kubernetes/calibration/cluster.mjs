// Simulates the nodes and the users of a cluster, on a node of the lab. The real controllers and scheduler do the rest.
//
// Each line on stdin is a JSON object, and gets one line on stdout with the counts of kubelets.mjs. If the object has a size
// ({nodes, podsPerNode, podsPerSec}), the cluster first grows to that size. The program exits when stdin closes.
import { createInterface } from 'node:readline';
import { api } from './api.mjs';
import { counts, report, runPods, startNode } from './kubelets.mjs';
import { deployment, podSpec, service } from './objects.mjs';

/** The pod churn comes from rolling restarts of these Deployments. Each has a Service. */
const deployments = 12;
const replicas = 10;
const concurrency = 12;
const deploymentsPath = '/apis/apps/v1/namespaces/churn/deployments';

const current = { nodes: 0, pods: deployments * replicas };
let rollouts = 0;
let rolloutTimer;

/** Calls `create` with each number from `from` to below `to`. */
async function createAll(from, to, create) {
  const worker = async () => {
    while (from < to) await create(from++);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
}

async function createDeployment(number) {
  await api('POST', '/api/v1/namespaces/churn/services', service(`app-${number}`));
  await api('POST', deploymentsPath, deployment(`app-${number}`, replicas));
}

/** A pod that only takes up space, as most pods of a cluster do at any time. No kubelet starts it. */
function createRestingPod(number) {
  const spec = { ...podSpec(), nodeName: `node-${number % current.nodes}` };
  return api('POST', '/api/v1/namespaces/default/pods', { metadata: { name: `resting-${number}` }, spec });
}

function restartNextDeployment() {
  const template = { metadata: { annotations: { rollout: String(++rollouts) } } };
  return api('PATCH', `${deploymentsPath}/app-${rollouts % deployments}`, { spec: { template } }).catch(report);
}

async function growTo({ nodes, podsPerNode, podsPerSec }) {
  clearInterval(rolloutTimer);
  const isFirst = current.nodes === 0;
  await createAll(current.nodes, nodes, (number) => startNode(`node-${number}`, number + 1));
  current.nodes = nodes;
  if (isFirst) await createAll(0, deployments, createDeployment);
  await createAll(current.pods, nodes * podsPerNode, createRestingPod);
  current.pods = nodes * podsPerNode;
  rolloutTimer = setInterval(restartNextDeployment, (1e3 * replicas) / podsPerSec);
}

await api('POST', '/api/v1/namespaces', { metadata: { name: 'churn' } });
void runPods('churn');
for await (const line of createInterface({ input: process.stdin })) {
  const { size } = JSON.parse(line);
  if (size !== undefined) await growTo(size);
  console.log(JSON.stringify(counts));
}
process.exit();
