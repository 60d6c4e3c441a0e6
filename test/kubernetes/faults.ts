/** Faults of the lab's control plane. Each lasts while `during` runs, and is then undone. */
import { expect } from 'vitest';
import { etcdctl, mustRun, type NodeName, nodes, waitUntilHealthy } from './lab.ts';
import { waitForEtcdToStop, withEtcdStopped } from './operator.ts';

export type Fault = (during: () => Promise<void>) => Promise<void>;

const pki = '/etc/kubernetes/pki/etcd';
/** Where the manifest is while etcd is stopped. */
const manifest = '/etc/kubernetes/etcd.yaml';

function editedManifest(members: readonly NodeName[], edit: string): Fault {
  const original = '/etc/kubernetes/original.yaml';
  return async (during) => {
    await Promise.all(
      members.map((node) => withEtcdStopped(node, `cp ${manifest} ${original}; sed -i '${edit}' ${manifest}`)),
    );
    try {
      await during();
    } finally {
      await Promise.all(members.map((node) => withEtcdStopped(node, `mv ${original} ${manifest}`)));
    }
  };
}

function limited(node: NodeName, resource: 'cpu' | 'memory', limit: string): Fault {
  const request = String.raw`s/^        ${resource}: .*$/        ${resource}: ${limit}/`;
  return editedManifest(
    [node],
    String.raw`${request}; s/^    resources:$/&\n      limits:\n        ${resource}: ${limit}/`,
  );
}

export function misspelledFlag(...members: readonly NodeName[]): Fault {
  return editedManifest(members, 's/--snapshot-count/--snapshot-cuont/');
}

export function throttled(node: NodeName, limit = '20m'): Fault {
  return async (during) => {
    await limited(node, 'cpu', limit)(during);
    // The other members would keep the slow round trips in their histograms, and a later test would find them.
    await Promise.all(nodes.filter((other) => other !== node).map((other) => withEtcdStopped(other, '')));
  };
}

export function oomKilled(node: NodeName): Fault {
  return limited(node, 'memory', '12Mi');
}

export function removedManifest(node: NodeName): Fault {
  return async (during) => {
    await mustRun(node, `mv /etc/kubernetes/manifests/etcd.yaml ${manifest}; ${waitForEtcdToStop}`);
    try {
      await during();
    } finally {
      await mustRun(node, `mv ${manifest} /etc/kubernetes/manifests/`);
    }
  };
}

/** etcd reads its certificate at every handshake, so the connections that are already open keep working. */
export function expiredServerCertificate(node: NodeName): Fault {
  return async (during) => {
    await mustRun(
      node,
      `cd ${pki}
       cp server.crt valid.crt
       openssl x509 -x509toreq -in valid.crt -key server.key -copy_extensions copy |
         faketime '10 days ago' openssl x509 -req -CA ca.crt -CAkey ca.key -copy_extensions copy -days 5 -out server.crt`,
    );
    try {
      await during();
    } finally {
      await mustRun(node, `mv ${pki}/valid.crt ${pki}/server.crt`);
    }
  };
}

export function fullQuota(): Fault {
  const smallQuota = editedManifest(nodes, String.raw`s/^    - etcd$/&\n    - --quota-backend-bytes=48000000/`);
  const fill = async (): Promise<void> => {
    for (let i = 0; i < 100; i++) await etcdctl('cp1', ['put', 'filler'], { input: 'x'.repeat(1_400_000) });
  };
  return (during) =>
    smallQuota(async () => {
      await waitUntilHealthy();
      await expect(fill()).rejects.toThrow('database space exceeded');
      try {
        await during();
      } finally {
        await etcdctl('cp1', ['del', 'filler']);
        await mustRun('cp1', 'bench fix space --endpoints local --yes');
      }
    });
}
