/** Finds out what writes so much: watches every write of a cluster for a while, and adds them up by prefix and key. */
import { Failure, messageOf } from '../../base/failure.ts';
import type { Client } from '../../client/client.ts';
import type { Endpoint } from '../../client/endpoint.ts';
import type { TrafficEvidence } from '../../collect/cluster-evidence.ts';
import { isKind, prefixOf, shownPrefix } from '../../collect/prefix-tallies.ts';
import { found, type Seen, unseen } from '../../collect/seen.ts';
import { HotKeys } from './hot-keys.ts';
import {
  defaultBytesPerSecMax,
  requireFullRead,
  TrafficTallies,
  watchedSeconds,
  watchTraffic,
} from './traffic-watch.ts';

/** For each measure: writes and bytes. */
const keysTold = 10;

export async function gatherTraffic(
  client: Client,
  endpoint: Endpoint,
  timeMs: number,
): Promise<Seen<TrafficEvidence>> {
  const [tallies, hotKeys] = [new TrafficTallies(), new HotKeys()];
  try {
    await requireFullRead(client, endpoint);
  } catch (thrown) {
    const remedy = thrown instanceof Failure ? thrown.remedy : null;
    return { ...unseen(messageOf(thrown)), ...(remedy === null ? {} : { remedy }) };
  }
  const watched = await watchTraffic(client, {
    endpoint,
    signal: AbortSignal.timeout(timeMs),
    bytesPerSecMax: defaultBytesPerSecMax,
    onEvents: (events) => {
      for (const event of events) {
        tallies.add(event);
        hotKeys.add(event.kv!.key, event.kv!.value.length);
      }
    },
  });
  const seconds = watchedSeconds(watched);
  if (seconds === 0) return unseen('the time was too short, or the member ended each watch');
  const prefixes = tallies.prefixes().map(({ prefix, isKind: ofKind, creates, updates, deletes, bytes }) => {
    return { prefix, isKind: ofKind, creates, updates, deletes, bytes };
  });
  const keys = hotKeys.hottest(keysTold).map(({ key, writes, bytes }) => {
    const prefix = prefixOf(key);
    const name = shownPrefix(Buffer.from(key).toString('latin1'));
    return { key: name, prefix: shownPrefix(prefix), isKind: isKind(prefix), writes, bytes };
  });
  return found({ seconds, askedSeconds: timeMs / 1e3, gaps: watched.gaps, prefixes, keys });
}
