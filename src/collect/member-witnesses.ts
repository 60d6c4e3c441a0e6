/**
 * What the members' /metrics pages say, and what members hear of each other. `etcd_server_id` names the member behind a
 * page, because behind a load balancer each connection may reach another one.
 */
import { sleep } from '../base/clock.ts';
import type { Exposition } from '../metrics/exposition.ts';
import { Scraper } from '../metrics/scrape.ts';
import type { MetricsEvidence } from './cluster-evidence.ts';
import { backlogOf, isConnected, metricsEvidence, useSince, workSince } from './member-probe.ts';
import { found, type Seen, unseen } from './seen.ts';
import type { Place } from './server-calls.ts';
import { serviceOf, snapshotsSince } from './service-counts.ts';

/** A member that answers, and the places where it did. */
export interface Witness {
  readonly id: string;
  readonly places: readonly Place[];
}

/** As for calls: with three members behind a load balancer that chooses at random, one page in 130 is not found. */
const scrapesMax = 12;
/** A random pause, so that those who look for different members do not always meet the same ones. */
const pauseMsMax = 30;

/** The page of the member, on new connections until it was found. */
export async function readPage({ id, places }: Witness): Promise<Seen<Exposition>> {
  let why = 'it does not answer';
  for (let i = 0; i < scrapesMax; i++) {
    const { endpoint, tls } = places[i % places.length]!;
    const scraper = new Scraper(endpoint, tls);
    const { exposition, reason } = await scraper.scrape();
    scraper.close();
    const owner = exposition?.labelValue('etcd_server_id', 'server_id') ?? null;
    if (exposition !== null && owner === id) return found(exposition);
    if (exposition === null || owner === null) {
      // No page of an etcd: the metrics are off, or on another port. One more try is for a connection that was cut.
      why = reason ?? `${endpoint.url}/metrics: not the page of an etcd`;
      if (i >= places.length) break;
    } else why = `${endpoint.url}/metrics: the page of another member`;
    await sleep(Math.random() * pauseMsMax);
  }
  return unseen(why);
}

/** The figures of the last page, with what happened since those before it. `pages` are of one member, the oldest first. */
export function evidenceOf(pages: readonly Seen<Exposition>[], others: readonly string[]): Seen<MetricsEvidence> {
  const [before, after] = [pages[0]!, pages.at(-1)!];
  if (after.value === null) return unseen(after.missing);
  const metrics = metricsEvidence(after.value, others, Date.now() / 1e3);
  const seen = pages.flatMap(({ value }) => value ?? []);
  return found({
    ...metrics,
    use: { ...metrics.use, lately: before.value === null ? null : useSince(before.value, after.value) },
    peers: metrics.peers.map((peer) => ({
      ...peer,
      heard: hears(before, after, peer.id),
      cut: isCut(seen, peer.id),
      snapshots: snapshotsSince(before.value, after.value, peer.id),
    })),
    service: serviceOf(seen),
    lately: seen.slice(1).map((page, i) => workSince(seen[i]!, page)),
    backlogs: seen.flatMap((page) => backlogOf(page) ?? []),
  });
}

/** Not connected at the last two looks. Once may be a peer that was restarted a moment ago. */
function isCut(pages: readonly Exposition[], other: string): boolean {
  return pages.length > 1 && pages.slice(-2).every((page) => !isConnected(page, other));
}

/** Whether bytes from `other` came between two pages of a member; null if that is not known. */
export function hears(before: Seen<Exposition>, after: Seen<Exposition>, other: string): boolean | null {
  if (before.value === null || after.value === null) return null;
  return received(after.value, other) > received(before.value, other);
}

/** Without a sample nothing has come since the start. */
function received(page: Exposition, from: string): number {
  return page.value('etcd_network_peer_received_bytes_total', { From: from }) ?? 0;
}
