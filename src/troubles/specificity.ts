/** How much the error of a client or wrapper reveals about its cause. */
import { type TroubleId, troubles } from './table.gen.ts';

/**
 * The most useful first.
 *
 * - `cause`: the error proves what is wrong.
 * - `symptom`: it shows how etcd failed, but not why.
 * - `timeout`: it only shows that no response arrived.
 * - `unknown`: it is not in the catalogue.
 * - `routine`: clients of a healthy cluster get it too, and recover.
 */
const specificities = ['cause', 'symptom', 'timeout', 'unknown', 'routine'] as const;
export type Specificity = (typeof specificities)[number];

const exceptions: Readonly<Partial<Record<TroubleId, Specificity>>> = {
  'no-listener': 'symptom',
  'leader-changed': 'symptom',
  'stopped-server': 'symptom',
  'start-timeout': 'symptom',
  'no-answer': 'timeout',
  'k3s-own-etcd': 'timeout',
  'patroni-alone': 'timeout',
  'talos-service': 'timeout',
  'compacted-revision': 'routine',
  'lease-gone': 'routine',
  'many-pings': 'routine',
  'no-users': 'routine',
  'old-token': 'routine',
  'k3s-turn': 'routine',
  'wrapper-error': 'unknown',
};

export function specificityOf(trouble: TroubleId | null): Specificity {
  if (trouble === null) return 'unknown';
  return exceptions[trouble] ?? (troubles[trouble].symptom === true ? 'symptom' : 'cause');
}

/** Lower is more specific. */
export function specificityRank(trouble: TroubleId | null): number {
  return specificities.indexOf(specificityOf(trouble));
}
