/** `bench check --every`: how the cluster is looked at again and again. check-watch.ts says when, and tells what changes. */
import { nowMs } from '../base/clock.ts';
import type { Answer } from '../checks/answer.ts';
import { judgeEvidence } from '../checks/evidence/judge.ts';
import { withoutSecrets } from '../checks/evidence/redaction.ts';
import type { Profile } from '../checks/profiles.ts';
import type { TlsSettings } from '../client/channel.ts';
import { parseEndpoint } from '../client/endpoint.ts';
import { isLocal } from '../collect/ask-servers.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import { readAccess } from '../collect/connection.ts';
import type { EvidenceWith } from '../collect/evidence.ts';
import { localHost } from '../collect/host.ts';
import type { MemberArtifacts } from '../collect/member-artifacts.ts';
import { quickLook } from '../collect/quick-look.ts';
import { type Place, ServerCalls } from '../collect/server-calls.ts';
import { askCluster, type ClientRoute } from '../collect/sources/cluster.ts';
import { type CheckRequest, type SourceContext, withLocalDefaults } from '../collect/sources/request.ts';
import { readTlsFiles } from '../collect/tls-files.ts';
import { WatchedWork } from '../collect/watched-work.ts';
import { type Look, watchCluster, type Watched, watchOptionsOf } from './check-watch.ts';
import type { TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';

export interface RepeatedCheck {
  readonly request: CheckRequest;
  readonly context: SourceContext;
  readonly profile: Profile;
}

/**
 * Until it is stopped. Certificates may be renewed meanwhile, so their files are read again before each whole check. While they do not
 * fit together, as when only one of two is replaced yet, those that were read before serve on.
 */
export async function watchEndpoints(check: RepeatedCheck, flags: TypedFlags, interrupts: Interrupts): Promise<number> {
  const request = await withLocalDefaults(check.request, check.context);
  const access = await readAccess(request);
  const options = await watchOptionsOf(flags);
  let { tls } = access;
  const currentTls = async (): Promise<TlsSettings | null> =>
    (tls &&= await readTlsFiles(request.tls).catch(() => tls));
  const route = { ...access, user: await check.context.user(), host: localHost, currentTls };
  return watchCluster(watchAsClient(route, { ...check, request }), options, interrupts);
}

interface WatchedRoute extends ClientRoute {
  readonly currentTls?: () => Promise<TlsSettings | null>;
  /** More evidence for each full check. */
  readonly beside?: (cluster: ClusterEvidence) => Promise<MemberArtifacts>;
}

export function watchAsClient(route: WatchedRoute, { request, context, profile }: RepeatedCheck): Watched {
  const { endpoints, user, metrics: finder, host, currentTls, beside } = route;
  const calls = new ServerCalls(user);
  const work = new WatchedWork();
  let last: EvidenceWith<'cluster'> | null = null;
  let look = (): Promise<Look> => Promise.resolve({ seen: String(nowMs()), answer: null }); // nobody has answered yet
  const check = async (): Promise<Answer> => {
    const tls = (await currentTls?.()) ?? route.tls;
    const gathered = await askCluster({ ...route, tls, repeated: calls }, request, context);
    const now = withoutSecrets({ ...gathered, ...(await beside?.(gathered.cluster)) }) as typeof gathered;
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
      const seen = `${await quickLook(places, calls)}\n${(await currentTls?.())?.certPem ?? ''}`;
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
