/** The cluster that a procedure changes. */
import type { DeepPartial } from '../api/message.ts';
import { Maintenance, type UnaryMethod } from '../api/methods.ts';
import { nowMs, sleep } from '../base/clock.ts';
import { messageOf } from '../base/failure.ts';
import { endpointOf, isLocal } from '../collect/ask-servers.ts';
import type { ClusterEvidence, MemberEvidence, StatusEvidence } from '../collect/cluster-evidence.ts';
import { gatherCluster, type GatherOptions } from '../collect/gather-cluster.ts';
import { withLocalLimits } from '../collect/host-facts.ts';
import { type Answer, type Place, ServerCalls } from '../collect/server-calls.ts';
import { targetFailure } from '../client/control.ts';
import { quorumStateOf } from '../checks/state/member-state.ts';
import { withUniqueNames } from '../checks/state/unique-names.ts';
import type { Client } from '../client/client.ts';
import { onlyRoot, stuck } from './procedure.ts';

/** A member that was defragmented has to read the log again that it missed. */
const caughtUpMsMax = 120_000;
const pollMs = 500;
/** Between two pieces of a snapshot. */
const silentMsMax = 120_000;

export class FixedCluster {
  readonly #options: GatherOptions;
  readonly #calls: ServerCalls;

  constructor(options: GatherOptions) {
    this.#options = options;
    this.#calls = new ServerCalls(options.user, options.logsInAtEach);
  }

  /** The same cluster, which is still found when those are away that were named. A password goes to no new place. */
  alsoAt(members: readonly MemberEvidence[]): FixedCluster {
    const { endpoints } = this.#options;
    const places = members.map((member) => this.#placeOf(member));
    const more = places.filter(
      ({ endpoint, isTrusted }) => isTrusted && !endpoints.some(({ url }) => url === endpoint.url),
    );
    return new FixedCluster({ ...this.#options, endpoints: [...endpoints, ...more.map(({ endpoint }) => endpoint)] });
  }

  /** Takes two or three seconds. */
  async look(): Promise<ClusterEvidence> {
    return withUniqueNames(await withLocalLimits(await gatherCluster(this.#options)));
  }

  /** Calls this member and no other, also behind a load balancer. */
  async on<Q, R>(
    member: MemberEvidence,
    method: UnaryMethod<Q, R>,
    request: DeepPartial<Q>,
    timeoutMs?: number,
  ): Promise<R> {
    const place = this.#placeOf(member);
    try {
      await this.#calls.login([place]); // first, as newer releases tell nobody else who they are
      const { clusterId } = await this.#calls.identify(place);
      return await this.#calls.onMember({ clusterId, memberId: member.id }, [place], (server) =>
        server.unary(method, request, timeoutMs),
      );
    } catch (thrown) {
      throw failureOf(thrown);
    }
  }

  /** For many calls to this member. The caller closes it. */
  clientOf(member: MemberEvidence): Promise<Client> {
    return this.#calls.clientOf(member.id, [this.#placeOf(member)]);
  }

  /** All that this member has, in pieces, with a hash at the end. */
  async *snapshot(member: MemberEvidence): AsyncGenerator<Uint8Array> {
    const client = await this.clientOf(member);
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), silentMsMax);
    try {
      const stream = await client.serverStream(Maintenance.Snapshot, {}, { timeoutMs: 0, signal: silence.signal });
      for await (const { blob } of stream) {
        yield blob;
        timer.refresh();
      }
    } catch (thrown) {
      throw silence.signal.aborted
        ? stuck(`${member.name} sends nothing any more`, 'run this again')
        : failureOf(thrown);
    } finally {
      clearTimeout(timer);
      await client.close();
    }
  }

  /** Calls the leader, which needs no other member for an answer. */
  async onLeader<Q, R>(method: UnaryMethod<Q, R>, request: DeepPartial<Q>, timeoutMs?: number): Promise<R> {
    const { leader } = quorumStateOf(await this.look());
    if (leader === null) throw stuck('there is no leader now', 'wait for the election, and start again');
    return this.on(leader, method, request, timeoutMs);
  }

  /** Waits until the member answers and has all that the leader had when this was called. */
  async caughtUp(member: MemberEvidence, leader: MemberEvidence): Promise<StatusEvidence> {
    const untilMs = nowMs() + caughtUpMsMax;
    const goal = await this.#applied(leader);
    while (nowMs() < untilMs) {
      const status = await this.status(member);
      if (status !== null && status.appliedIndex >= (goal ?? 0)) return status;
      await sleep(pollMs);
    }
    throw stuck(
      `${member.name} has not caught up within ${caughtUpMsMax / 60_000} minutes`,
      'look at its log, and start again when it has',
    );
  }

  async #applied(member: MemberEvidence): Promise<number | null> {
    return (await this.status(member))?.appliedIndex ?? null;
  }

  /** Null if it does not answer. */
  async status(member: MemberEvidence): Promise<StatusEvidence | null> {
    const place = this.#placeOf(member);
    const again = async (thrown: unknown): Promise<Answer> => {
      if (!this.#calls.hasUser) throw thrown;
      await this.#calls.login([place]); // a token ends after minutes, and when the member restarts
      return this.#calls.identify(place);
    };
    const answer = await this.#calls
      .identify(place)
      .catch(again)
      .catch(() => null);
    return answer?.memberId === member.id ? answer.status.value : null;
  }

  /** As the checks do, a password goes only where the user said, or to another machine's address in the list of members. */
  #placeOf({ endpoint: url, name }: MemberEvidence): Place {
    const endpoint = url === null ? null : endpointOf(url);
    if (endpoint === null) throw stuck(`${name} has no client URL`, 'start it first');
    const { endpoints, tls, user } = this.#options;
    const isGiven = endpoints.some((each) => each.url === endpoint.url);
    return { endpoint, tls, isTrusted: isGiven || user === null || !isLocal(endpoint) };
  }
}

/** What a call ends with, as something to tell. Its words have those of etcd. */
export function failureOf(thrown: unknown): unknown {
  const words = messageOf(thrown);
  if (words.endsWith('permission denied')) return onlyRoot(words);
  if (words.startsWith('etcdserver: ') && targetFailure(thrown)?.code !== 'AUTH')
    return stuck(`etcd refuses: ${words}`, 'run this again later');
  return targetFailure(thrown) ?? thrown;
}
