// Writes to infra0 of scenes.sh. Without an argument: the keys of a small Kubernetes cluster.
// `until-full`: updates one ConfigMap until the quota is exceeded. `forever`: renews node leases.
import { setTimeout as sleep } from 'node:timers/promises';

const kinds = [
  { prefix: '/registry/events/default/event', count: 2400, bytes: 700 },
  { prefix: '/registry/pods/default/web', count: 300, bytes: 3500 },
  { prefix: '/registry/secrets/default/secret', count: 120, bytes: 3000 },
  { prefix: '/registry/configmaps/default/config', count: 80, bytes: 1500 },
  { prefix: '/registry/leases/kube-node-lease/node', count: 20, bytes: 500 },
];

/** Returns whether etcd accepted the transaction. */
async function put(keys, bytes, start = '') {
  const value = btoa(start.padEnd(bytes, 'x'));
  const success = keys.map((key) => ({ requestPut: { key: btoa(key), value } }));
  const response = await fetch('http://10.0.0.5:2379/v3/kv/txn', { method: 'POST', body: JSON.stringify({ success }) });
  await response.text();
  return response.ok;
}

const mode = process.argv[2];
if (mode === 'until-full') {
  while (await put(['/registry/configmaps/default/config-0'], 200_000));
} else if (mode === 'forever') {
  for (let i = 0; ; i++) {
    void put([`/registry/leases/kube-node-lease/node-${i % 20}`], 500);
    await sleep(40);
  }
} else {
  // Without this key, bench cannot identify the distribution, and prints the repair steps of all of them.
  await put(['/registry/configmaps/kube-system/kubeadm-config'], 500, 'etcd:\n  external:\n');
  for (const { prefix, count, bytes } of kinds) {
    const keys = Array.from({ length: count }, (_, i) => `${prefix}-${i}`);
    while (keys.length > 0) await put(keys.splice(0, 20), bytes);
  }
}
