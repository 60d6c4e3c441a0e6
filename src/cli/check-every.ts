/** `bench check --every`: how the cluster is looked at again and again. check-watch.ts says when, and tells what changes. */
import { nowMs } from '../base/clock.ts';
import type { Answer } from '../checks/answer.ts';
import { judgeEvidence } from '../checks/evidence/judge.ts';
import { withoutSecrets } from '../checks/evidence/redaction.ts';
import type { Profile } from '../checks/profiles.ts';
import { parseEndpoint } from '../client/endpoint.ts';
import type { User } from '../client/token-source.ts';
import { isLocal } from '../collect/ask-servers.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import type { Host } from '../collect/host.ts';
import type { MemberArtifacts } from '../collect/member-artifacts.ts';
import type { MetricsFinder } from '../collect/metrics-finder.ts';
import { quickLook } from '../collect/quick-look.ts';
import { type Place, ServerCalls } from '../collect/server-calls.ts';
import { WatchedWork } from '../collect/watched-work.ts';
import { askCluster, type ClusterSubject } from './check-cluster.ts';
import { type Look, watchCluster, type Watched, watchOptionsOf } from './check-watch.ts';
import { type ClusterAccess, readClusterAccess, readUser } from './connection-options.ts';
import type { Typed } from './flags.ts';
import type { Interrupts } from './interrupts.ts';

/**
 * Until it is stopped. Certificates may be renewed meanwhile, so their files are read again before each whole check. While they do not
 * fit together, as when only one of two is replaced yet, those that were read before serve on.
 */
export async function checkEvery(typed: Typed, profile: Profile, interrupts: Interrupts): Promise<number> {
  const { flags } = typed;
  let access = (await readClusterAccess(flags))!;
  const options = await watchOptionsOf(flags);
  const user = await readUser(flags, process.env);
  const readAccess = async (): Promise<ClusterAccess> =>
    (access = (await readClusterAccess(flags).catch(() => null)) ?? access);
  return watchCluster(watchAsClient({ readAccess, user, finder: access.metrics }, typed, profile), options, interrupts);
}

export interface WatchedAccess {
  /** Called before each check, and at each sample. */
  readonly readAccess: () => Promise<Omit<ClusterAccess, 'others'>>;
  readonly user: User | null;
  /** Outlives each check, so that no port is guessed twice. */
  readonly finder: MetricsFinder;
  /** Default: the local host. */
  readonly host?: Host;
  /** More evidence for each full check. */
  readonly beside?: (cluster: ClusterEvidence) => Promise<MemberArtifacts>;
}

export function watchAsClient(
  { readAccess, user, finder, host, beside }: WatchedAccess,
  typed: Typed,
  profile: Profile,
): Watched {
  const calls = new ServerCalls(user);
  const work = new WatchedWork();
  let last: ClusterSubject | null = null;
  let look = (): Promise<Look> => Promise.resolve({ seen: String(nowMs()), answer: null }); // nobody has answered yet
  const check = async (): Promise<Answer> => {
    const current = await readAccess();
    const { endpoints, tls } = current;
    const gathered = await askCluster({ ...current, metrics: finder }, typed, user, calls, host);
    const now = withoutSecrets({ ...gathered, ...(await beside?.(gathered.cluster)) }) as ClusterSubject;
    const members = gathered.cluster.members.flatMap(({ id, endpoint: url, metrics }) => {
      const endpoint = url === null ? null : parseEndpoint(url);
      if (endpoint === null) return [];
      const isNamed = endpoints.some((named) => named.url === endpoint.url);
      const place: Place = { endpoint, tls, host, isTrusted: isNamed || user === null || !isLocal(endpoint) };
      return [{ id, places: [place], hasPage: metrics.value !== null }];
    });
    const paged = members.filter(({ hasPage }) => hasPage);
    const places = members.flatMap((member) => member.places);
    look = async () => {
      // First, so that an alarm is known before the writes that are refused because of it.
      await work.look(paged, finder);
      const seen = `${await quickLook(places, calls)}\n${(await readAccess()).tls?.certPem ?? ''}`;
      return { seen, answer: judgeEvidence({ ...now, cluster: work.in(now.cluster) }, profile) };
    };
    if (last === null) await work.look(paged, finder);
    // What was refused while there was an alarm says nothing about the time after it.
    if ((last?.cluster.alarms.value ?? []).length > 0) work.forget();
    last = now;
    return judgeEvidence({ ...now, cluster: work.before(now.cluster) }, profile);
  };
  return { check, look: () => look() };
}
