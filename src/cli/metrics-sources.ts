/** What a command knows about where members serve /metrics: `--metrics-url`, `--config`, and the etcds on this host. */
import { Failure } from '../base/failure.ts';
import { withoutLogin } from '../base/login-in-url.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { endpointOf } from '../collect/ask-servers.ts';
import { localHost } from '../collect/host.ts';
import type { LocalMember } from '../collect/local/local-members.ts';
import { MetricsFinder } from '../collect/metrics-finder.ts';
import { endpointsOf, type Listeners } from '../collect/metrics-routes.ts';
import type { Settings } from '../collect/settings.ts';
import type { TypedFlags } from './flags.ts';

/** `configurations` are those of `--config`. `members` default to the etcds on the local host. Throws a Failure USAGE. */
export function metricsFinderOf(
  flags: TypedFlags,
  configurations: readonly Settings[] = [],
  members?: readonly LocalMember[],
): MetricsFinder {
  const given = flags.all('metrics-url').flatMap((text) => text.split(/,(?![^/]*@)/).map(parseMetricsUrl));
  return new MetricsFinder(given, () => listenersOf(configurations, members));
}

function parseMetricsUrl(text: string): Endpoint {
  const endpoint = endpointOf(text.trim().replace(/(?<=:\d+)\/metrics$/, ''));
  if (endpoint !== null) return endpoint;
  throw new Failure('USAGE', `--metrics-url "${withoutLogin(text)}" is not the URL of a metrics listener`, {
    remedy: 'use a URL such as http://10.0.0.1:2381, without credentials or a path',
  });
}

/** Most commands never need the parsers of configuration files, so they are loaded on demand. */
async function listenersOf(
  given: readonly Settings[],
  members?: readonly LocalMember[],
): Promise<readonly Listeners[]> {
  const { listOf } = await import('../collect/settings.ts');
  const local = members ?? (await (await import('../collect/local/local-members.ts')).localMembers(localHost));
  return [...given, ...local.map(({ settings }) => settings)].map((settings) => {
    const urls = (flag: string): readonly Endpoint[] => endpointsOf(listOf(settings, flag));
    return {
      clientPorts: urls('listen-client-urls').map(({ port }) => port),
      metrics: [...urls('listen-metrics-urls'), ...urls('listen-client-http-urls')],
    };
  });
}
