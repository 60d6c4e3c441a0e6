/**
 * The interfaces between calls and connections. A channel has one connection at a time, to one of its endpoints, over
 * our own engine or grpc-js. The load calls `unary` directly. `client.ts` adds promises, tokens and retries.
 */
import type { CallOptions, ClientConnection, ClientStream, ReplySink, StreamHandler } from '../wire/contract.ts';
import type { BackoffSettings } from './retry-policy.ts';
import type { Dial } from './dial.ts';
import type { Endpoint } from './endpoint.ts';

export type TransportName = 'wire' | 'grpc-js';

/** Plain data, which can be passed to worker threads. The certificates are PEM texts, not paths. */
export interface TlsSettings {
  readonly caPem: string | null;
  readonly certPem: string | null;
  readonly keyPem: string | null;
  /** The name that the server's certificate must have. Null: the endpoint's host. */
  readonly serverName: string | null;
  readonly insecureSkipVerify: boolean;
}

export interface ChannelSettings {
  readonly transport: TransportName;
  readonly tls: TlsSettings | null;
  /** The limit for TCP, TLS and the HTTP/2 preface together. */
  readonly connectTimeoutMs: number;
  /** Sends a PING after this time of silence while a call is open; 0 for never. */
  readonly keepAliveMs: number;
  /** If nothing comes for this time after the PING, the connection is lost. Default 20 s, as in grpc-go. */
  readonly keepAliveTimeoutMs?: number;
  /**
   * The shortest time between two PINGs without an answer to a call in between. Default 5 s: etcd closes connections
   * that send more.
   */
  readonly keepAliveGapMs?: number;
  readonly maxReceiveBytes: number;
  /** Memory for the incomplete answers and the unsent requests of one connection. Default 64 MiB; grpc-js has no limit. */
  readonly heldBytesMax?: number;
  /** Default: gRPC's, from 1 s to 120 s. */
  readonly reconnect?: BackoffSettings;
  /** Opens the connections of the `wire` transport. Default: a direct connection, which reads without allocating. */
  readonly dial?: Dial | undefined;
}

export interface Channel {
  /** True while it is connected and the server accepts calls. */
  readonly ready: boolean;
  /** Why it is not ready, with the endpoint. */
  readonly trouble?: string | undefined;
  /** The endpoint that calls go to, as its place in the list. */
  readonly place: number;
  /**
   * Connects, and from then on reconnects by itself. Rejects with a ConnectFailure if no endpoint can be reached. Then
   * it does not try again until the next call of `connect`.
   */
  connect(): Promise<void>;
  /**
   * Starts a unary call, and copies `request`. Returns a handle for `cancel`. If the channel is not ready, the call
   * ends with Unavailable. `onReply` always comes in a later turn.
   */
  unary(method: string, request: Uint8Array, options: CallOptions, token: number, sink: ReplySink): number;
  cancel(handle: number): void;
  openStream(method: string, options: CallOptions, handler: StreamHandler): ClientStream;
  /** Gives open calls `graceMs` to end, then closes the connection and does not reconnect. */
  close(graceMs: number): Promise<void>;
}

/** One connection, as a channel uses it. The connections of our own engine have this form. */
export type Link = Pick<
  ClientConnection,
  'ready' | 'openCalls' | 'unary' | 'cancel' | 'openStream' | 'close' | 'abort'
>;

export interface LinkEvents {
  /** It accepts no more calls. The open ones may still succeed. Can be called again when the connection ends. */
  onLost(reason: string): void;
  /** Called once, when the connection and all its calls have ended. */
  onClosed(): void;
}

/** Makes one connection. Rejects with a ConnectFailure, also soon after `signal` aborts. */
export type Connect = (
  endpoint: Endpoint,
  settings: ChannelSettings,
  events: LinkEvents,
  signal: AbortSignal,
) => Promise<Link>;
