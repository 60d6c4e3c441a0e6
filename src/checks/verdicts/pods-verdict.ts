/** The diagnosis of etcd pods that were checked without client credentials. */
import type { KubeEvidence } from '../../collect/kube/kube-evidence.ts';
import type { Beside } from '../beside.ts';
import type { Profile } from '../profiles.ts';
import type { Answer } from '../answer.ts';

export interface PodsInput extends Pick<Beside, 'config' | 'story'> {
  readonly checkedAt: string;
  readonly kube: KubeEvidence;
}

export function judgePods(_input: PodsInput, _profile: Profile): Answer {
  throw new Error('not implemented');
}
