/** Finds where the members of a user's cluster serve their metrics, before a round begins to scrape them. */
import { Cluster } from '../../api/methods.ts';
import type { TlsSettings } from '../../client/channel.ts';
import type { Caller, FullStatus } from '../../client/control.ts';
import { hex, type Route } from '../../collect/server-calls.ts';
import type { RunningTarget } from '../targets/target.ts';

/**
 * `statuses`, `callers` and the result are in the order of the endpoints. A status is null if the member is down. Empty for servers
 * that bench has started.
 */
export async function scrapeRoutes(
  { endpoints, metrics }: RunningTarget,
  tls: TlsSettings | null,
  statuses: readonly (FullStatus | null)[],
  callers: readonly Caller[],
): Promise<readonly Route[]> {
  if (metrics === undefined) return [];
  const voter = callers[statuses.findIndex((status) => status?.response.isLearner === false)];
  const list = await voter?.unary(Cluster.MemberList, {}).catch(() => null);
  return Promise.all(
    endpoints.map(async (endpoint, i) => {
      const id = statuses[i]?.response.header?.member_id;
      if (id === undefined) return { endpoint, tls };
      const listed = list?.members.find(({ ID }) => ID === id);
      return metrics.routeTo({ id: hex(id), places: [{ endpoint, tls }], listed });
    }),
  );
}
