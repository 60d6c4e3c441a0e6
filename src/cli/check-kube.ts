/** `bench check --kube`: checks etcd with nothing but a kubeconfig. */
import { nowMs } from '../base/clock.ts';
import { ExitCode, Failure } from '../base/failure.ts';
import type { Evidence, EvidenceWith } from '../checks/evidence/evidence.ts';
import { isLoginRequired } from '../client/control.ts';
import { gatherApiServer } from '../collect/kube/api-server.ts';
import { type ClientAccess, openClientAccess } from '../collect/kube/client-access.ts';
import { addGap } from '../collect/kube/client-credentials.ts';
import { findEtcdPods, type FoundPod, type KubeSession, type PodQuery } from '../collect/kube/etcd-pods.ts';
import { type GatheredPods, gatherPods } from '../collect/kube/gather-pods.ts';
import type { KubeEvidence } from '../collect/kube/kube-evidence.ts';
import { Kubectl } from '../collect/kube/kubectl.ts';
import { flagOf } from '../collect/kube/pod-launch.ts';
import { PodProber } from '../collect/kube/pod-probe.ts';
import type { MemberArtifacts } from '../collect/member-artifacts.ts';
import { settingsOf } from '../collect/settings.ts';
import { containerOf, serverSpecOf } from '../outputs/kubernetes/objects.ts';
import { builtInFlags } from '../outputs/kubernetes/servers.ts';
import { askCluster, silenceOf } from './check-cluster.ts';
import { readGivenCredentials } from './connection-options.ts';
import type { Typed, TypedFlags } from './flags.ts';
import { printLine } from './output.ts';
import { Progress, stderrSink } from './progress.ts';

export type PodsEvidence = EvidenceWith<'kube' | 'checkedAt'>;

/** These read keys, or make a member read them. */
const clientFlags = ['contents', 'traffic', 'hash', 'upgrade-to'];

export async function examineKube(typed: Typed, earlier: Evidence): Promise<Evidence> {
  const { flags } = typed;
  if (earlier.ssh) return podStates(flags, earlier);
  const given = await readGivenCredentials(flags);
  const progress = new Progress(stderrSink(), nowMs);
  const session: KubeSession = { kubectl: await openKubectl(flags), reads: [], gaps: [] };
  try {
    progress.status('finding the etcd pods');
    const pods = await findPods(session, flags);
    const access = pods.length === 0 ? null : await openClientAccess(session, pods, given);
    if (access === null) rejectClientFlags(flags, pods.length > 0);
    if (pods.length === 0) {
      progress.status("reading the API server's metrics");
      return { apiServer: await gatherApiServer(session) };
    }
    progress.status(`checking ${pods.map(({ name }) => name).join(', ')}`);
    if (access === null) return await examinePods(session, pods);
    return await examineAsClient(session, pods, access, typed);
  } finally {
    progress.clear();
  }
}

/** The hosts have supplied everything else. The API server may be down together with etcd, which must not cost the diagnosis. */
async function podStates(flags: TypedFlags, { cluster }: Evidence): Promise<Evidence> {
  try {
    const session: KubeSession = { kubectl: await openKubectl(flags), reads: [], gaps: [] };
    const members = Promise.resolve(cluster?.members ?? []);
    const pods = await findPods(session, flags);
    if (pods.length === 0) throw new Failure('KUBE_PODS', 'no etcd pod was found');
    return { kube: (await gatherPods(session, pods, { members, isRepeated: false })).kube };
  } catch (thrown) {
    if (!(thrown instanceof Failure)) throw thrown;
    printLine(`warning: the pods were not checked: ${thrown.message}`);
    return {};
  }
}

export function openKubectl(flags: TypedFlags): Promise<Kubectl> {
  return Kubectl.open({ context: flags.text('context'), kubeconfig: flags.text('kubeconfig') });
}

/** Empty only for the control plane: the API server's metrics say nothing about the etcd that `-n` or `--selector` names. */
export async function findPods(session: KubeSession, flags: TypedFlags): Promise<readonly FoundPod[]> {
  const query: PodQuery = { namespace: flags.text('namespace'), selector: flags.text('selector') };
  const pods = await findEtcdPods(session, query);
  if (pods.length > 0 || (query.namespace === null && query.selector === null)) return pods;
  const namespace = query.namespace ?? 'kube-system';
  const gap = session.gaps.find(({ evidence }) => evidence === 'pods');
  if (gap !== undefined) {
    throw new Failure('KUBE_PODS', `the pods in namespace ${namespace} cannot be listed: ${gap.message}`, {
      ...(gap.right !== null && { remedy: `ask for the right to ${gap.right} there` }),
    });
  }
  const matching = query.selector === null ? '' : ` that matches ${query.selector}`;
  throw new Failure('KUBE_PODS', `namespace ${namespace} has no etcd pod${matching}`, {
    remedy: `"${session.kubectl.words.join(' ')} get pods --all-namespaces --show-labels" lists all pods`,
  });
}

function rejectClientFlags(flags: TypedFlags, hasPods: boolean): void {
  const flag = clientFlags.find((name) => flags.has(name));
  if (flag === undefined) return;
  const reason = hasPods ? "kubectl cannot provide this etcd's credentials" : 'no etcd pod was found';
  throw new Failure('USAGE', `--${flag} needs a client connection to etcd, but ${reason}`, {
    remedy: `omit --${flag}, or add --ssh with the members' hosts`,
  });
}

async function examinePods(session: KubeSession, pods: readonly FoundPod[]): Promise<PodsEvidence> {
  const probers = pods.map((pod) => new PodProber(session.kubectl, pod));
  const probes = await Promise.all(probers.map((prober) => prober.probe(session).finally(() => prober.close())));
  return podsEvidenceOf(await gatherPods(session, pods, { probes, isRepeated: false }));
}

export function podsEvidenceOf(gathered: GatheredPods): PodsEvidence {
  return { checkedAt: new Date().toISOString(), ...besideOf(gathered) };
}

async function examineAsClient(
  session: KubeSession,
  pods: readonly FoundPod[],
  client: ClientAccess,
  typed: Typed,
): Promise<Evidence> {
  const { user, host } = client;
  const asking: Promise<Evidence | null> = askCluster(client, typed, user, undefined, host)
    .catch(async (thrown: unknown) =>
      (await needsPodCheck(thrown, session, client, typed.flags))
        ? null
        : { silence: await silenceOf(thrown as Failure, client, host) },
    )
    .finally(() => client.close());
  const members = asking.then(
    (asked) => asked?.cluster?.members ?? [],
    () => [],
  );
  const [asked, gathered] = await Promise.all([asking, gatherPods(session, pods, { members, isRepeated: false })]);
  if (asked !== null) return { ...asked, ...besideOf(gathered) };
  rejectClientFlags(typed.flags, true);
  return examinePods(session, pods);
}

/**
 * Whether the pods should be checked without a client, because the client's failure says nothing about the cluster. If so, this adds
 * a gap. If not, no member responds. Throws all other errors.
 */
export async function needsPodCheck(
  thrown: unknown,
  session: KubeSession,
  client: ClientAccess,
  flags: TypedFlags,
): Promise<boolean> {
  if (!(thrown instanceof Failure)) throw thrown;
  const addStatusGap = (message: string): void =>
    void session.gaps.push({ evidence: 'status', pod: null, reason: 'failed', right: null, message });
  if (thrown.exitCode === ExitCode.unreachable) {
    if (!(await client.isTunnelFailure(thrown))) return false;
    addStatusGap('no member responded through its port-forward');
  } else if (client.user !== null && isLoginRequired(thrown)) {
    addStatusGap('etcd did not complete the login, which needs a quorum');
  } else if (thrown.code === 'AUTH' && !flags.has('user')) {
    // The Secret may be out of date, or authentication may have been enabled by hand.
    addGap(session, 'failed', `${thrown.message}; pass --user`);
  } else throw thrown;
  return true;
}

export function besideOf({ pods, kube, story }: GatheredPods): MemberArtifacts & { readonly kube: KubeEvidence } {
  const config = configOf(pods);
  return { kube, ...(config && { config }), ...(story && { story }) };
}

function configOf(pods: readonly FoundPod[]): MemberArtifacts['config'] {
  // OpenShift computes the flags in a start script, so checking them would produce findings on a healthy cluster.
  const isOfOpenShift = ({ launch }: FoundPod): boolean =>
    /\/static-pod-certs\//.test(flagOf(launch, 'cert-file') ?? '');
  // The built-in server has flags that etcd would reject.
  const isBuiltIn = ({ object }: FoundPod): boolean => builtInFlags(containerOf(serverSpecOf(object)).words) !== null;
  const configurations = pods.flatMap((pod) =>
    pod.launch && !isOfOpenShift(pod) && !isBuiltIn(pod) ? settingsOf(pod.launch) : [],
  );
  if (configurations.length === 0) return undefined;
  return {
    checkedAt: new Date().toISOString(),
    name: `namespace ${pods[0]!.namespace}`,
    configurations,
    leftOut: null,
  };
}
