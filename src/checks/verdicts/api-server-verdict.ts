/** The diagnosis of etcd from the metrics of an API server. */
import type { ApiServerEvidence } from '../../collect/kube/api-server.ts';
import type { Answer } from '../answer.ts';

export function judgeApiServer(_evidence: ApiServerEvidence): Answer {
  throw new Error('not implemented');
}
