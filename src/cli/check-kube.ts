/** `bench check --kube`: checks etcd with nothing but a kubeconfig. */
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { Profile } from '../checks/profiles.ts';
import { gatherApiServer } from '../collect/kube/api-server.ts';
import { Kubectl } from '../collect/kube/kubectl.ts';
import type { Typed } from './flags.ts';
import type { Interrupts } from './interrupts.ts';

export async function examineKube({ flags }: Typed): Promise<Evidence> {
  const kubectl = await Kubectl.open({ context: flags.text('context'), kubeconfig: flags.text('kubeconfig') });
  return { kind: 'api-server', evidence: await gatherApiServer({ kubectl, reads: [], gaps: [] }) };
}

export function watchKube(_typed: Typed, _profile: Profile, _interrupts: Interrupts): Promise<number> {
  throw new Error('not implemented');
}
