// The Kubernetes objects of the simulated cluster. Their sizes are inputs of the calibration, not results: pods and nodes are
// padded to about the sizes that workloads/kubernetes.yaml assumes.
import { createHash } from 'node:crypto';

const range = (count, make) => Array.from({ length: count }, (_, i) => make(i));
const digest = (text) => createHash('sha256').update(text).digest('hex');
const now = () => new Date().toISOString().replace(/\.\d+/, '');
/** From 198.18.0.0/15, which is reserved for benchmarks. Nothing connects to these addresses. */
export const address = (number) => `198.${18 + ((number >> 16) & 1)}.${(number >> 8) & 255}.${number & 255}`;

export function node(name, number) {
  const resources = { cpu: '16', memory: '64Gi', 'ephemeral-storage': '100Gi', pods: '110' };
  const image = (i) => `registry.example.com/platform/team-${i % 7}/service-${i}`;
  return {
    metadata: { name, labels: { simulated: 'true', 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' } },
    status: {
      capacity: resources,
      allocatable: resources,
      addresses: [{ type: 'InternalIP', address: address(number) }],
      conditions: nodeConditions(),
      // A kubelet reports at most 50 images, each with up to five names.
      images: range(50, (i) => ({
        names: [...range(2, (k) => `${image(i)}@sha256:${digest(`${i}.${k}`)}`), `${image(i)}:v1.${i}.0`],
        sizeBytes: 1e8 + i,
      })),
    },
  };
}

export function nodeConditions() {
  return ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'Ready'].map((type) => ({
    type,
    status: type === 'Ready' ? 'True' : 'False',
    reason: `Kubelet${type}`,
    lastHeartbeatTime: now(),
  }));
}

export function nodeLease({ metadata: { name, uid } }) {
  return {
    metadata: { name, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid }] },
    spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime: microTime() },
  };
}

export const microTime = () => new Date().toISOString().replace('Z', '000Z');

export function podSpec() {
  return {
    nodeSelector: { simulated: 'true' },
    containers: [
      {
        name: 'app',
        image: 'registry.example.com/platform/app:v1',
        ports: [{ name: 'http', containerPort: 8080 }],
        resources: { requests: { cpu: '100m', memory: '128Mi' } },
        readinessProbe: { httpGet: { path: '/ready', port: 'http' } },
        env: range(40, (i) => ({ name: `APP_SETTING_${i}`, value: digest(String(i)) })),
      },
    ],
  };
}

export function deployment(name, replicas) {
  const labels = { app: name };
  return {
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec() } },
  };
}

/** Headless, because the lab has few service addresses. The controllers maintain its endpoints all the same. */
export function service(name) {
  return { metadata: { name }, spec: { clusterIP: 'None', selector: { app: name }, ports: [{ port: 8080 }] } };
}

/** `stage` is creating, running, ready or stopped. */
export function podStatus(pod, stage, ip) {
  const [isUp, ready] = [stage === 'running' || stage === 'ready', stage === 'ready'];
  const { name, image } = pod.spec.containers[0];
  const states = {
    creating: { waiting: { reason: 'ContainerCreating' } },
    stopped: { terminated: { exitCode: 0, reason: 'Completed', finishedAt: now() } },
  };
  const conditions = { PodReadyToStartContainers: isUp, Initialized: true, Ready: ready, ContainersReady: ready };
  const ids = { imageID: `sha256:${digest(image)}`, containerID: `containerd://${digest(pod.metadata.uid)}` };
  const state = states[stage] ?? { running: { startedAt: now() } };
  return {
    observedGeneration: pod.metadata.generation,
    phase: { creating: 'Pending', stopped: 'Succeeded' }[stage] ?? 'Running',
    startTime: pod.metadata.creationTimestamp,
    ...(stage !== 'creating' && { podIP: ip, podIPs: [{ ip }] }),
    conditions: Object.entries(conditions).map(([type, holds]) => ({
      type,
      status: holds ? 'True' : 'False',
      lastTransitionTime: now(),
    })),
    containerStatuses: [{ name, image, ...ids, ready, started: isUp, restartCount: 0, state }],
  };
}

export function podEvent({ metadata: { name, namespace, uid }, spec }, reason) {
  return {
    metadata: { generateName: `${name}.` },
    involvedObject: { apiVersion: 'v1', kind: 'Pod', name, namespace, uid, fieldPath: 'spec.containers{app}' },
    source: { component: 'kubelet', host: spec.nodeName },
    ...{ reason, message: `${reason} container app`, type: 'Normal', count: 1 },
    ...{ firstTimestamp: now(), lastTimestamp: now(), reportingComponent: 'kubelet', reportingInstance: spec.nodeName },
  };
}
