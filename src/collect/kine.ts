/** Recognizes kine, which serves a part of etcd's API from a SQL database. */
import type { Member } from '../api/gen/etcdserverpb/cluster.ts';
import { Failure } from '../base/failure.ts';
import { text } from '../troubles/text/members.gen.ts';
import type { Host } from './host.ts';

const sockets = ['/var/lib/rancher/k3s/server/kine.sock', '/var/lib/rancher/rke2/server/kine.sock'];

/** kine lists only itself, without an id (pkg/server/cluster.go in k3s-io/kine). */
export function isKine(members: readonly Pick<Member, 'ID' | 'name'>[]): boolean {
  return members.some(({ ID, name }) => ID === 0n && name === 'kine');
}

export async function kineSocketOn(host: Host): Promise<string | null> {
  const stats = await Promise.all(sockets.map((path) => host.files.stat(path).catch(() => null)));
  return sockets.find((_, i) => stats[i] !== null) ?? null;
}

export function kineFailure(endpoint: string): Failure {
  return new Failure('KINE', text.kine.found({ endpoint }), { remedy: text.kine.remedy });
}
