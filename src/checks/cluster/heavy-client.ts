/** Finds the one client that is the reason for a trouble, from the evidence of `--traffic`. */
import { formatBytes, formatNumber, formatShare } from '../../base/figures.ts';
import type { ClientEvidence, ClientsEvidence } from '../../collect/client-tallies.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import { known } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { nameWithId } from '../state/member-state.ts';
import { allOf, check, type Finding, isFound, type Problem } from '../check.ts';
import { isApiServer, isProxy, whoWords } from './client-words.ts';
import { mostOf, shareOf } from './clients.ts';
import type { ClusterCheck } from './needs.ts';

/** Less explains no trouble. */
const heavyBytesPerSec = 1024 * 1024;
const { connectionsMany } = clusterRules['heavy-client'].limits;

interface ClientTrouble extends Problem {
  /** The ids of findings that it is the reason for. */
  readonly explains: readonly string[];
}

/** What one client does alone. `has` tells whether other checks have found a trouble. */
export function clientTroubles(evidence: ClusterEvidence, has: (id: string) => boolean): readonly ClientTrouble[] {
  const all = evidence.clients?.value ?? null;
  if (all === null) return [];
  const who = (client: ClientEvidence): string => whoWords(client, evidence);
  const memberOf = (client: ClientEvidence): string => nameWithId(evidence, client.member);
  const behind = (client: ClientEvidence): string =>
    isProxy(client) ? ' It stands for others: look there who they are.' : '';
  const troubles: ClientTrouble[] = unreadBy(evidence, all).map(({ client, isSure }) => ({
    seen: `${who(client)} ${isSure ? 'does' : 'probably does'} not read its watch on ${memberOf(client)}, which keeps the events for it`,
    remedy: `Restart this client. If it falls behind again, give it more CPU or a faster network, or let it watch less.${behind(client)}`,
    trouble: 'slow-watcher',
    explains: ['slow-watchers'],
  }));
  const [reader, holder] = [mostOf(all, 'bytes'), mostOf(all, 'connections')];
  const bytesPerSec = (reader?.bytes?.out ?? 0) / all.seconds;
  // What was carried by connections that have ended is not known.
  const least = (reader?.ended ?? 0) > 0 ? 'at least ' : '';
  if (reader !== null && has('bulk-reads') && bytesPerSec >= heavyBytesPerSec) {
    troubles.push({
      seen: `${who(reader)} reads ${least}${formatBytes(bytesPerSec)} a second, ${formatShare(shareOf(reader, 'bytes', all))} of what ${memberOf(reader)} sends to clients`,
      remedy: `Let it read once and then watch, or read page by page (--limit).${behind(reader)}`,
      trouble: 'large-reads',
      explains: ['bulk-reads'],
    });
  }
  const isMany = holder !== null && holder.connections >= connectionsMany && !isApiServer(holder);
  if (holder !== null && (has('connections') || isMany)) {
    troubles.push({
      seen: `${who(holder)} has ${formatNumber(holder.connections)} connections open, ${formatShare(shareOf(holder, 'connections', all))} of those to ${memberOf(holder)}`,
      remedy: `Let it use one connection for all its requests, and close what it does not need.${behind(holder)}`,
      explains: ['connections'],
    });
  }
  return troubles;
}

/** From outside a client that does not read looks like one that waits. So that is only told if it can be no other. */
function unreadBy(
  { members }: ClusterEvidence,
  { clients }: ClientsEvidence,
): readonly { readonly client: ClientEvidence; readonly isSure: boolean }[] {
  return members.flatMap(({ id, metrics }) => {
    if ((metrics.value?.use.slowWatchers ?? 0) === 0) return [];
    const own = clients.filter(({ member }) => member === id);
    const sure = own.filter(({ unread }) => unread > 0);
    const silent = own.filter((client) => client.silent > 0);
    const isSure = sure.length > 0;
    return (isSure ? sure : silent.length === 1 ? silent : []).map((client) => ({ client, isSure }));
  });
}

/** Whether one client is the reason for what other checks have found, which is in `findings`. */
export const heavyClient = (findings: readonly Finding[]): ClusterCheck =>
  check({
    ...clusterRules['heavy-client'],
    needs: ({ clients }) => known(clients?.value, clients?.missing ?? 'nobody looked'),
    judge: (_, evidence) =>
      allOf(
        clientTroubles(evidence, (id) => isFound(findings, id)),
        'none explains a trouble',
      ),
  });
