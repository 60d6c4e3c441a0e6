/** Compactions are minutes apart, so their rejections show only in the counters since startup. */
import { sum } from '../../../base/sum.ts';
import type { ClusterEvidence } from '../../../collect/cluster-evidence.ts';
import { text } from '../../../troubles/text/space.gen.ts';
import { scrapesOf } from '../../view/scrape-window.ts';

/** Fewer may be an operator's mistakes. */
const deniedMin = 3;

/** Null if any client has compacted since the members started. */
export function describeDeniedCompactions({ members }: ClusterEvidence): string | null {
  const scraped = members.filter((member) => scrapesOf(member).length > 0);
  const scrapes = scraped.flatMap((member) => scrapesOf(member).slice(-1));
  const calls = (code: string): number =>
    sum(scrapes, (scrape) => scrape.sum('grpc_server_handled_total', { grpc_method: 'Compact', grpc_code: code }) ?? 0);
  const count = calls('PermissionDenied');
  return count >= deniedMin && calls('OK') === 0 ? text.history.denied({ members: scraped, count }) : null;
}
