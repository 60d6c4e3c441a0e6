/** Scrapes one member. `etcd_server_id` identifies it, because behind a load balancer each connection may reach another one. */
import { sleep } from '../base/clock.ts';
import { messageOf } from '../base/failure.ts';
import { httpRequest } from '../client/dial.ts';
import { type Exposition, parseExposition } from '../metrics/exposition.ts';
import { scrapeBytesMax as bytesMax, scrapeTlsOptions } from '../metrics/scrape.ts';
import type { ScrapeArtifact } from './cluster-evidence.ts';
import { localHost } from './host.ts';
import { found, type Seen, unseen } from './seen.ts';
import type { Place } from './server-calls.ts';

/** A member that responds, and the places where it did. */
export interface Witness {
  readonly id: string;
  readonly places: readonly Place[];
}

export type Scrape = Exposition & { readonly artifact: ScrapeArtifact };

/** With three members behind a load balancer that chooses at random, one scrape in 130 misses its member. */
const scrapesMax = 12;
/** Jitter, so that searches for different members do not stay in step. */
const pauseMsMax = 30;

/** Scrapes on new connections until the right member responds. */
export async function readPage({ id, places }: Witness): Promise<Seen<Scrape>> {
  let why = '';
  for (let i = 0; i < scrapesMax; i++) {
    const place = places[i % places.length]!;
    const { value, missing } = await scrapeAt(place).then(found, (thrown: unknown) => unseen(messageOf(thrown)));
    const owner = value?.labelValue('etcd_server_id', 'server_id') ?? null;
    if (value !== null && owner === id) return found(value);
    const reason = missing ?? (owner === null ? 'not the page of an etcd' : 'the page of another member');
    why = `${place.endpoint.url}/metrics: ${reason}`;
    // The metrics are off, or on another port. One retry covers a dropped connection.
    if (owner === null && i >= places.length) break;
    await sleep(Math.random() * pauseMsMax);
  }
  return unseen(why);
}

async function scrapeAt({ endpoint, tls, host: { dial } = localHost }: Place): Promise<Scrape> {
  const socket = { dial, tls: endpoint.secure ? scrapeTlsOptions(endpoint, tls) : null, timeoutMs: 2_000 };
  const { status, body: text } = await httpRequest(endpoint, { ...socket, path: '/metrics', bytesMax });
  if (status !== 200) throw new Error(`HTTP ${status}`);
  const atMs = Date.now();
  return Object.assign(parseExposition(text, atMs), { artifact: { atMs, text } });
}
