/** `bench check --prometheus URL --since TIME`: diagnoses a period without access to the cluster. */
import { nowMs } from '../base/clock.ts';
import { ExitCode, Failure } from '../base/failure.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { QueryFault } from '../collect/history-evidence.ts';
import { Kubectl } from '../collect/kube/kubectl.ts';
import { Prometheus, QueryError } from '../collect/prometheus/client.ts';
import { gatherPeriod } from '../collect/prometheus/period.ts';
import { parseServiceName, serviceTransport } from '../collect/prometheus/service-transport.ts';
import { findCluster } from '../collect/prometheus/targets.ts';
import type { Typed, TypedFlags } from './flags.ts';
import { readMatch, readPeriod } from './period-options.ts';
import { Progress, stderrSink } from './progress.ts';
import { prometheusAtUrl, tokenVariable } from './prometheus-options.ts';

export async function examinePeriod({ flags }: Typed): Promise<Evidence> {
  const period = readPeriod(flags, Math.floor(Date.now() / 1e3));
  const match = readMatch(flags);
  const prometheus = await connect(flags);
  const progress = new Progress(stderrSink(), nowMs);
  let queries = 0;
  prometheus.onResponse = () => progress.status(`querying ${prometheus.address}: ${++queries} done`);
  progress.status(`querying ${prometheus.address}`);
  try {
    const cluster = await findCluster(prometheus, period, match);
    const evidence = await gatherPeriod(prometheus, cluster, period);
    return { period: { ...evidence, warnings: prometheus.warnings } };
  } catch (thrown) {
    if (!(thrown instanceof QueryError)) throw thrown;
    throw new Failure('UNREACHABLE', `cannot query Prometheus at ${prometheus.address}: ${thrown.message}`, {
      exitCode: ExitCode.unreachable,
      remedy: (flags.has('kube') ? kubeRemedies[thrown.fault] : undefined) ?? remedies[thrown.fault] ?? unreachable,
    });
  } finally {
    prometheus.onResponse = () => {};
    progress.clear();
  }
}

const unreachable = 'check that the address is correct and reachable from this host';

const remedies: Partial<Record<QueryFault, string>> = {
  login: `pass a valid token in --prometheus-token-file or ${tokenVariable}, or a tenant with --prometheus-header 'X-Scope-OrgID: TENANT'`,
  certificate: 'pass the CA that signed its certificate in --prometheus-cacert',
  limit: 'choose a shorter period, select one cluster with --match, or retry when Prometheus is less busy',
  path: 'pass the URL up to /api/v1, including any proxy path, such as https://HOST/prometheus',
};

const kubeRemedies: Partial<Record<QueryFault, string>> = {
  login: 'ask for the right "get services/proxy" in that namespace, or pass a URL without --kube',
  path: 'check the port, and append any path that precedes /api/v1, as in NAMESPACE/SERVICE:PORT/prometheus',
  unreached:
    'check that the Service has a ready pod, or run "kubectl port-forward" to it and pass that URL without --kube',
};

async function connect(flags: TypedFlags): Promise<Prometheus> {
  const service = parseServiceName(flags.text('prometheus')!);
  if (!flags.has('kube')) {
    if (service === null) return (await prometheusAtUrl(flags))!;
    throw new Failure('USAGE', `${flags.shown('prometheus')} is not a URL`, {
      remedy: 'add --kube if it is a Kubernetes Service, or use a URL such as http://HOST:9090',
    });
  }
  if (service === null) {
    throw new Failure('USAGE', 'with --kube, --prometheus must be NAMESPACE/SERVICE[:PORT]', {
      remedy: 'name a Service such as monitoring/prometheus-operated:9090, or omit --kube to use a URL',
    });
  }
  const kubectl = await Kubectl.open({ context: flags.text('context'), kubeconfig: flags.text('kubeconfig') });
  return new Prometheus(await serviceTransport(kubectl, service));
}
