/** Tells who uses the members on this machine, from the evidence of `--traffic`: a sentence, and the figures. */
import { capital, formatBytes, formatCount, formatList, formatShare } from '../../base/figures.ts';
import type { ClientEvidence, ClientsEvidence } from '../../collect/client-tallies.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import { sum } from '../../base/sum.ts';
import { nameWithId } from '../state/member-state.ts';
import type { CheckClients } from '../check-verdict.ts';
import { whatItIs, whoWords } from './client-words.ts';

type Measure = 'connections' | 'bytes';

/** Null without `--traffic`, and in bundles of older releases. */
export function clusterClients(evidence: ClusterEvidence): CheckClients | null {
  const { clients: seen = null } = evidence;
  if (seen === null) return null;
  const { value, missing } = seen;
  if (value === null) {
    const remedy = seen.remedy === undefined ? null : `${capital(seen.remedy)}.`;
    return { words: `who the clients are is not known: ${missing}`, remedy, note: null, clients: [] };
  }
  const { clients, seconds, withoutBytes } = value;
  const weight = (client: ClientEvidence): number =>
    Math.max(shareOf(client, 'connections', value), shareOf(client, 'bytes', value));
  return {
    words: wordsFor(value, evidence),
    remedy: null,
    note: withoutBytes === null ? null : `How many bytes each one sends and gets is not known: ${withoutBytes}.`,
    clients: clients
      .toSorted((a, b) => weight(b) - weight(a))
      .map((client) => ({
        ...{ member: nameWithId(evidence, client.member), address: client.address },
        program: client.program?.name ?? null,
        pid: client.program?.pid ?? null,
        processes: client.program?.processes ?? null,
        what: whatItIs(client, evidence),
        ...{ connections: client.connections, opened: client.opened, ended: client.ended },
        bytesInPerSec: client.bytes && client.bytes.in / seconds,
        bytesOutPerSec: client.bytes && client.bytes.out / seconds,
      })),
  };
}

function wordsFor(all: ClientsEvidence, evidence: ClusterEvidence): string {
  const { clients, seconds, withoutBytes } = all;
  if (clients.length === 0) return 'no client is connected to the member on this machine';
  const members = evidence.members.filter(({ id }) => clients.some(({ member }) => member === id));
  const names = formatList(members.map(({ name }) => name));
  const [get, have] = clients.length === 1 ? ['gets', 'has'] : ['get', 'have'];
  const count = formatCount(clients.length, 'client');
  const connections = formatCount(totalOf(clients, 'connections'), 'connection');
  const bytes = formatBytes(totalOf(clients, 'bytes') / seconds);
  const amount =
    withoutBytes === null
      ? `${count} with ${connections} ${get} ${bytes} a second from ${names}`
      : `${count} ${have} ${connections} to ${names}`;
  return `${amount}: ${sharesIn(all, evidence)}`;
}

function sharesIn(all: ClientsEvidence, evidence: ClusterEvidence): string {
  const most = (['bytes', 'connections'] as const).flatMap((by) => {
    const client = mostOf(all, by);
    return client === null ? [] : [{ client, share: `${formatShare(shareOf(client, by, all))} of the ${by}` }];
  });
  const each = [...new Set(most.map(({ client }) => client))].map((client) => {
    const shares = most.filter((other) => other.client === client).map(({ share }) => share);
    return `${whoWords(client, evidence)} has ${shares.join(' and ')}`;
  });
  return each.join(', and ') || 'none has half of it';
}

function amountOf({ connections, bytes }: ClientEvidence, by: Measure): number {
  return by === 'connections' ? connections : (bytes?.out ?? 0);
}

function totalOf(clients: readonly ClientEvidence[], by: Measure): number {
  return sum(clients, (client) => amountOf(client, by));
}

/** Among the clients of the same member. */
export function shareOf(client: ClientEvidence, by: Measure, { clients }: ClientsEvidence): number {
  const beside = clients.filter(({ member }) => member === client.member);
  return amountOf(client, by) / Math.max(1, totalOf(beside, by));
}

/** The client that has at least half of it; null if nobody has. */
export function mostOf(all: ClientsEvidence, by: Measure): ClientEvidence | null {
  const [first] = all.clients.toSorted((a, b) => amountOf(b, by) - amountOf(a, by));
  return first !== undefined && shareOf(first, by, all) >= 0.5 ? first : null;
}
