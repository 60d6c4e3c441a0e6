/** Finds etcd pods in the output of kubectl. */
import type { Parsed } from '../parsed.ts';
import type { EtcdPod } from './pod.ts';

export function parsePods(text: string, _path: string): Parsed<EtcdPod> {
  return { items: [], rest: text };
}
