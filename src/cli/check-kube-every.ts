/** `bench check --kube --every`. Between full checks it lists the pods and scrapes each member. Nothing writes to the Raft log. */
import { ExitCode, Failure } from '../base/failure.ts';
import type { Answer } from '../checks/answer.ts';
import { type Evidence, judgeEvidence } from '../checks/evidence/evidence.ts';
import { withoutSecrets } from '../checks/evidence/redaction.ts';
import type { Profile } from '../checks/profiles.ts';
import { gatherApiServer } from '../collect/kube/api-server.ts';
import { type ClientAccess, openClientAccess } from '../collect/kube/client-access.ts';
import type { FoundPod, KubeSession } from '../collect/kube/etcd-pods.ts';
import { gatherPods } from '../collect/kube/gather-pods.ts';
import type { Kubectl } from '../collect/kube/kubectl.ts';
import type { PortProbe } from '../collect/kube/pod-probe.ts';
import { instanceOf, PodSampler, stateIn } from '../collect/kube/pod-sampler.ts';
import { quickLook } from '../collect/quick-look.ts';
import { ServerCalls } from '../collect/server-calls.ts';
import { examineAsClient, findPods, openKubectl, type PodsEvidence, podsEvidenceOf } from './check-kube.ts';
import { type Look, rejectSingleCheckFlags, type Watched, watchCluster, watchOptionsOf } from './check-watch.ts';
import type { Typed } from './flags.ts';
import type { Interrupts } from './interrupts.ts';

export async function watchKube(typed: Typed, profile: Profile, interrupts: Interrupts): Promise<number> {
  rejectSingleCheckFlags(typed.flags);
  const options = await watchOptionsOf(typed.flags);
  let watched: WatchedPods | undefined;
  try {
    watched = new WatchedPods(await openKubectl(typed.flags), typed, profile);
    return await watchCluster(watched, options, interrupts);
  } catch (thrown) {
    await options.metrics?.close();
    throw thrown;
  } finally {
    watched?.close();
  }
}

interface Client {
  readonly access: ClientAccess;
  readonly calls: ServerCalls;
}

class WatchedPods implements Watched {
  readonly #kubectl: Kubectl;
  readonly #typed: Typed;
  readonly #profile: Profile;
  readonly #sampler = new PodSampler();
  #client: Client | null = null;
  #last: Evidence | null = null;

  constructor(kubectl: Kubectl, typed: Typed, profile: Profile) {
    this.#kubectl = kubectl;
    this.#typed = typed;
    this.#profile = profile;
  }

  async check(): Promise<Answer> {
    this.#last = withoutSecrets(await this.#gather(this.#newSession()));
    return judgeEvidence(this.#last, this.#profile);
  }

  async look(): Promise<Look> {
    const session = this.#newSession();
    const pods = await findPods(session, this.#typed.flags).catch((thrown: unknown) => {
      if (thrown instanceof Failure) return null;
      throw thrown;
    });
    if (pods === null) return { seen: 'unreachable', answer: null };
    const states = pods.map((pod) => `${instanceOf(pod)} ${pod.state.isReady}`);
    if (this.#client !== null) {
      const { access, calls } = this.#client;
      const places = access.endpoints.map((endpoint) => ({ endpoint, tls: access.tls, host: access.host, isTrusted: true }));
      return { seen: [...states, await quickLook(places, calls)].join('\n'), answer: null };
    }
    const samples = await this.#sampler.sample(session, pods);
    const updated = this.#last?.kind === 'pods' ? withSamples(this.#last, pods, samples) : null;
    return { seen: [...states, ...samples.map(stateIn)].join('\n'), answer: updated && judgeEvidence(updated, this.#profile) };
  }

  close(): void {
    this.#sampler.close();
    this.#client?.access.close();
  }

  async #gather(session: KubeSession): Promise<Evidence> {
    const pods = await findPods(session, this.#typed.flags);
    if (pods.length === 0) {
      // The API server's view would make the problems of the pods seem resolved.
      if (this.#last !== null && this.#last.kind !== 'api-server')
        throw new Failure('KUBE_PODS', 'the etcd pods can no longer be listed', { exitCode: ExitCode.unreachable });
      return { kind: 'api-server', evidence: await gatherApiServer(session) };
    }
    // Pods may have been replaced, and Secrets renewed.
    this.#client?.access.close();
    this.#client = null;
    const access = await openClientAccess(session, pods);
    if (access !== null) {
      this.#sampler.close();
      this.#client = { access, calls: new ServerCalls(access.user) };
      return examineAsClient(session, pods, access, this.#typed, this.#client.calls);
    }
    const probes = await this.#sampler.probe(session, pods);
    return podsEvidenceOf(await gatherPods(session, pods, { probes, isRepeated: true }));
  }

  #newSession(): KubeSession {
    return { kubectl: this.#kubectl, reads: [], gaps: [] };
  }
}

/** The last full check, with what the members' metrics have shown since the previous sample. */
function withSamples(last: PodsEvidence, pods: readonly FoundPod[], samples: readonly PortProbe[]): PodsEvidence {
  const updated = last.kube.pods.map((each) => {
    const scrapes = samples[pods.findIndex(({ name }) => name === each.pod.name)]?.scrapes;
    return each.probe?.port === 'open' && scrapes?.length === 2 ? { ...each, probe: { ...each.probe, scrapes } } : each;
  });
  return { ...last, kube: { ...last.kube, pods: updated } };
}
