// Measures the traffic of the lab's etcd from its metrics, in the same way for the control plane, the workload and a replay.
import { setTimeout as sleep } from 'node:timers/promises';
import { parseExposition } from '../../../build/metrics/exposition.js';
import { nodes, onAll } from './machines.mjs';

const requests = (grpc_method) => ({
  name: `${grpc_method} requests/s`,
  metric: 'grpc_server_started_total',
  labels: { grpc_method },
});

export const cpu = { name: 'etcd CPU, millicores', metric: 'process_cpu_seconds_total', scale: 1e3, tolerance: 0.3 };

/** Each is summed over the members. `tolerance` is the deviation from the control plane that the calibration accepts. */
export const measures = [
  ...['Txn', 'Range', 'Put', 'DeleteRange', 'LeaseGrant'].map(requests),
  { name: 'kB/s in', metric: 'etcd_network_client_grpc_received_bytes_total', scale: 1e-3 },
  {
    name: 'kB/s out',
    metric: 'etcd_network_client_grpc_sent_bytes_total',
    scale: 1e-3,
    recorder: ['etcd_debugging_mvcc_total_put_size_in_bytes'],
  },
  {
    name: 'Watch events/s',
    metric: 'etcd_debugging_mvcc_events_total',
    recorder: ['etcd_mvcc_put_total', 'etcd_mvcc_delete_total'],
  },
  { name: 'Watch requests/s', metric: 'grpc_server_msg_received_total', labels: { grpc_method: 'Watch' } },
  { name: 'Watch streams', metric: 'etcd_debugging_mvcc_watch_stream_total', isGauge: true },
  cpu,
].map((measure) => ({ scale: 1, tolerance: 0.2, ...measure }));

export async function scrape() {
  const pages = (await onAll('curl -sSf http://127.0.0.1:2381/metrics')).map((text) => parseExposition(text));
  const total = (metric, labels) => pages.reduce((sum, page) => sum + (page.sum(metric, labels) ?? 0), 0);
  return { atMs: performance.now(), total };
}

/**
 * Resolves with the value of each measure, by its name. If `bench record` is running, its watch is subtracted: one event for
 * each write, with the key and the value. The CPU time that it causes stays in.
 */
export async function measureTraffic(seconds, { isRecording = false } = {}) {
  const before = await scrape();
  await sleep(seconds * 1e3);
  const after = await scrape();
  const rateOf = (metric, labels) =>
    (after.total(metric, labels) - before.total(metric, labels)) / ((after.atMs - before.atMs) / 1e3);
  const valueOf = ({ metric, labels, scale, isGauge, recorder = [] }) => {
    if (isGauge) return after.total(metric, labels) - Number(isRecording);
    // Every member counts every write, but only one member serves the recorder.
    const ofRecorder = isRecording ? recorder.reduce((sum, each) => sum + rateOf(each) / nodes.length, 0) : 0;
    return scale * (rateOf(metric, labels) - ofRecorder);
  };
  return Object.fromEntries(measures.map((measure) => [measure.name, valueOf(measure)]));
}

/** The share of the API servers' requests to etcd that took more than 100 ms. Above 1 %, they miss the workload's p99 limit. */
export async function measureSlowShare(seconds) {
  const metric = 'etcd_request_duration_seconds';
  const script = `kubectl --server https://$HOSTNAME:6443 get --raw /metrics | grep ^${metric}`;
  async function count() {
    const pages = (await onAll(script)).map((text) => parseExposition(text));
    const total = (suffix, labels) => pages.reduce((sum, page) => sum + page.sum(metric + suffix, labels), 0);
    return { all: total('_count'), fast: total('_bucket', { le: '0.1' }) };
  }
  const before = await count();
  await sleep(seconds * 1e3);
  const after = await count();
  return 1 - (after.fast - before.fast) / (after.all - before.all);
}
