/**
 * The clients for all calls except the load itself: one for each member, for calls such as Status, and one for the
 * cluster, which calls any member that is alive.
 */
import type { DeepPartial } from '../../api/message.ts';
import type { UnaryMethod } from '../../api/methods.ts';
import type { ChannelSettings } from '../../client/channel.ts';
import { Client, leaderEndpoint } from '../../client/client.ts';
import type { Endpoint } from '../../client/endpoint.ts';
import type { User } from '../../client/token-source.ts';
import type { Metadata } from '../../wire/contract.ts';
import { Code, StatusError } from '../../wire/status.ts';
import { idleLimitMs } from './cleanup.ts';
import type { Caller, MemberCaller } from '../../client/control.ts';

export interface Control {
  /** Calls any member that is alive. Calls end early when `signal` aborts. */
  cluster(signal: AbortSignal): Caller;
  /** One for each endpoint, in the same order. */
  members(signal: AbortSignal): readonly MemberCaller[];
  /** The token for the requests of the load; null without authentication. */
  readonly token: string | null;
  /** Fetches a new token, after a server has refused the last one. */
  renewToken(): Promise<string | null>;
  /** The endpoint of the current leader, as its place; null if there is none. */
  leader(): Promise<number | null>;
  /** A client with connections of its own, which the caller closes. */
  newClient(): Client;
  close(): Promise<void>;
}

/**
 * Long enough for a delete of some hundred keys on a busy disk, and short enough for two more calls before the clean-up
 * gives up.
 */
const callTimeoutMs = idleLimitMs / 3;
/** The time limit for asking a member who leads. */
const leaderTimeoutMs = 1_000;
/** A page of keys may be larger than the limit for the load's replies. */
const maxReceiveBytes = 2 ** 31 - 1;

/** Rejects with a ConnectFailure if no endpoint can be reached, and with a StatusError if the user is refused. */
export async function openControl(
  endpoints: readonly Endpoint[],
  settings: ChannelSettings,
  user: User | null,
  signal: AbortSignal,
): Promise<Control> {
  // No PINGs, because during the load these connections are idle, and etcd closes connections that send PINGs without
  // an open call.
  const channel = { ...settings, maxReceiveBytes, keepAliveMs: 0 };
  const open = (): Client => new Client({ endpoints, channel, user, timeoutMs: callTimeoutMs });
  const client = open();
  const callers: ClusterCaller[] = [];
  try {
    await client.connect(signal);
    const metadata = await client.metadata();
    return {
      cluster: (signal) => {
        const caller = new ClusterCaller(open, signal);
        callers.push(caller);
        return caller;
      },
      members: (signal) =>
        endpoints.map((endpoint) => ({
          url: endpoint.url,
          unary: (method, request) => client.unary(method, request, { endpoint, signal }),
        })),
      newClient: open,
      token: tokenOf(metadata),
      renewToken: async () => tokenOf(await client.renewMetadata()),
      leader: async () => {
        const leader = await leaderEndpoint(client, leaderTimeoutMs);
        return leader === null ? null : endpoints.indexOf(leader);
      },
      close: async () => {
        await Promise.all([client, ...callers].map((each) => each.close()));
      },
    };
  } catch (thrown) {
    await client.close();
    throw thrown;
  }
}

function tokenOf(metadata: Metadata): string | null {
  return metadata.find(([name]) => name === 'token')?.[1] ?? null;
}

/**
 * Calls any member that is alive. If a call gets no answer in time, the next one uses a new connection: a firewall or
 * NAT may have silently dropped one that was idle during the load.
 */
export class ClusterCaller implements Caller {
  readonly #open: () => Client;
  readonly #signal: AbortSignal;
  #client: Client;
  /** Old connections, which are only waited for at the end, because a silent peer does not answer a close. */
  readonly #closing: Promise<void>[] = [];

  /** Connects at the first call, and again after a call without an answer. */
  constructor(open: () => Client, signal: AbortSignal) {
    this.#open = open;
    this.#signal = signal;
    this.#client = open();
  }

  async unary<Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: DeepPartial<Request>,
  ): Promise<Response> {
    const client = this.#client;
    try {
      return await client.unary(method, request, { signal: this.#signal });
    } catch (thrown) {
      const silent = thrown instanceof StatusError && thrown.code === Code.DeadlineExceeded;
      if (silent && client === this.#client) this.#reconnect();
      throw thrown;
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#closing, this.#client.close()]);
  }

  #reconnect(): void {
    this.#closing.push(this.#client.close());
    this.#client = this.#open();
  }
}
