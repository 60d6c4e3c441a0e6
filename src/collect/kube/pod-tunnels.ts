/**
 * A Host that dials etcd pods through port-forwards, and nothing else.
 *
 * Each port of each pod has its own kubectl, because kubectl exits when the pod refuses or resets a single connection. A tunnel
 * is opened again when it is next needed. A dial fails with ECONNREFUSED only if Kubernetes says that nothing listens there,
 * and otherwise with TUNNEL_FAILED.
 */
import { Readable } from 'node:stream';
import { nowMs, orAborted } from '../../base/clock.ts';
import { messageOf } from '../../base/failure.ts';
import { type Dial, dialDirectly } from '../../client/dial.ts';
import type { Host } from '../host.ts';
import { tunnelError } from '../tunnel.ts';
import type { FoundPod } from './etcd-pods.ts';
import { forwardedSocket } from './forwarded-socket.ts';
import { type Kubectl, KubectlError, type Tunnel } from './kubectl.ts';
import { allPortsOf, podAt } from './pod-addresses.ts';

/** kubectl exits within milliseconds after it has closed the connections of a broken tunnel. */
const exitMs = 1_000;
/** Collectors retry at once. For this long they get the same error, instead of a new kubectl each. */
const holdOffMs = 3_000;

interface Forward {
  readonly tunnel: Promise<Tunnel>;
  /** When another kubectl may be started for this port. */
  reopensAtMs: number;
}

export class PodTunnels {
  readonly host: Host = { ...withoutFiles, isTunneled: true, dial: (address, signal) => this.#dial(address, signal) };
  readonly #kubectl: Pick<Kubectl, 'forward'>;
  readonly #pods: readonly FoundPod[];
  /** By pod and port. */
  readonly #forwards = new Map<string, Forward>();
  #isClosed = false;

  constructor(kubectl: Pick<Kubectl, 'forward'>, pods: readonly FoundPod[]) {
    this.#kubectl = kubectl;
    this.#pods = pods;
  }

  /** Rejects with a KubectlError. */
  open(pod: FoundPod, port: number): Promise<Tunnel> {
    if (this.#isClosed) return Promise.reject(new KubectlError('the check has finished'));
    const id = `${pod.name}:${port}`;
    const known = this.#forwards.get(id);
    if (known !== undefined && nowMs() < known.reopensAtMs) return known.tunnel;
    const forward: Forward = { tunnel: this.#kubectl.forward(pod, [port]), reopensAtMs: Infinity };
    this.#forwards.set(id, forward);
    void forward.tunnel
      .then(async ({ closed }) => isRefusal(await closed))
      .catch(() => true)
      .then((holdsOff) => (forward.reopensAtMs = nowMs() + (holdsOff ? holdOffMs : 0)));
    return forward.tunnel;
  }

  close(): void {
    this.#isClosed = true;
    for (const { tunnel } of this.#forwards.values()) void tunnel.then((open) => open.close()).catch(() => {});
  }

  readonly #dial: Dial = async (address, signal) => {
    const { host, port } = address;
    const pod = podAt(address, this.#pods);
    if (pod === null) throw tunnelError(`${host ?? 'a Unix socket'} is not the address of a single etcd pod`);
    if (!allPortsOf(pod).includes(port))
      throw tunnelError(
        `a port-forward cannot reach port ${port}, because ${pod.name} does not listen on localhost there`,
      );
    const tunnel = await orAborted(this.open(pod, port), signal).catch((thrown: unknown) => {
      const isGone = thrown instanceof KubectlError && thrown.reason === 'not-found';
      throw isGone ? refused() : errorFrom(pod, messageOf(thrown));
    });
    if (tunnel === null) throw errorFrom(pod, 'kubectl did not open it in time');
    const whyClosed = async (): Promise<Error | null> => {
      const message = await orAborted(tunnel.closed, AbortSignal.timeout(exitMs));
      return message === null ? null : errorFrom(pod, message);
    };
    // After kubectl has exited, another program may get its local port.
    const exited = await Promise.race([tunnel.closed, Promise.resolve(null)]);
    if (exited !== null) throw errorFrom(pod, exited);
    const local = { host: '127.0.0.1', port: tunnel.localPorts.get(port)!, socketPath: null };
    const socket = await dialDirectly(local, signal).catch(async (thrown: unknown) => {
      throw (await whyClosed()) ?? errorFrom(pod, messageOf(thrown));
    });
    return forwardedSocket(socket, whyClosed);
  };
}

/** A connection that the API server or a kubelet refuses has the same words, but not the runtime's `forwarding` before them. */
function isRefusal(message: string): boolean {
  return /error forwarding port \d+ to pod .*connection refused|pod is not running/i.test(message);
}

function errorFrom({ name }: FoundPod, message: string): Error {
  if (isRefusal(message)) return refused();
  const reason =
    message
      .split('\n')
      .at(-1)!
      .replace(/^error: /, '') || 'kubectl exited';
  return tunnelError(`the port-forward to ${name} failed: ${reason}`);
}

function refused(): Error {
  return Object.assign(new Error('connection refused'), { code: 'ECONNREFUSED' });
}

function unavailable(): Promise<never> {
  return Promise.reject(Object.assign(new Error('not available through a port-forward'), { code: 'ENOENT' }));
}

const withoutFiles: Omit<Host, 'dial'> = {
  resolve: () => Promise.resolve([]),
  run: unavailable,
  read: () => Promise.resolve(''),
  files: {
    list: unavailable,
    names: () => Readable.from([]),
    link: unavailable,
    stat: unavailable,
    lstat: unavailable,
    realpath: unavailable,
    statfs: unavailable,
    freeBytes: unavailable,
    stream: () => Readable.from([]),
  },
};
