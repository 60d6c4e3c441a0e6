/** A port-forward to one pod that is reopened when needed. It distinguishes a closed port in the pod from a failure of the tunnel. */
import { sleep } from '../../base/clock.ts';
import { messageOf } from '../../base/failure.ts';
import { type Endpoint, parseEndpoint } from '../../client/endpoint.ts';
import { type Kubectl, KubectlError, type PodName, type Tunnel } from './kubectl.ts';

/** The container runtime reported that nothing listens on the port. */
export class PortRefusedError extends KubectlError {}

class TunnelDroppedError extends KubectlError {}

const droppedConnection = /\bEOF\b|connection reset/;
const refusal = /error forwarding port \d+.*connection refused/i;
/** kubectl closes the local connection first, and then prints why and exits. */
const exitDelayMs = 1_000;

export class PodTunnel {
  readonly #open: () => Promise<Tunnel>;
  #tunnel: Tunnel | null = null;

  constructor(kubectl: Kubectl, pod: PodName, ports: readonly number[]) {
    this.#open = () => kubectl.forward(pod, ports);
  }

  /** Calls `talk` with the local end of the pod's port. Throws a KubectlError. One call at a time. */
  use<T>(port: number, talk: (local: Endpoint) => Promise<T>): Promise<T> {
    // A load balancer drops the connections to an API server that has lost its etcd, and sends the next one elsewhere.
    return this.#useOnce(port, talk).catch((thrown: unknown) => {
      if (thrown instanceof TunnelDroppedError) return this.#useOnce(port, talk);
      throw thrown;
    });
  }

  close(): void {
    this.#tunnel?.close();
    this.#tunnel = null;
  }

  async #useOnce<T>(port: number, talk: (local: Endpoint) => Promise<T>): Promise<T> {
    const tunnel = this.#tunnel ?? (await this.#connect());
    try {
      return await talk(parseEndpoint(`127.0.0.1:${tunnel.localPorts.get(port)}`));
    } catch (thrown) {
      const delay = new AbortController();
      const stderr = await Promise.race([tunnel.closed, sleep(exitDelayMs, delay.signal)]);
      delay.abort();
      this.close();
      if (typeof stderr !== 'string') throw new KubectlError(`port ${port}: ${messageOf(thrown)}`);
      if (refusal.test(stderr)) throw new PortRefusedError(`nothing listens on port ${port}`);
      throw new TunnelDroppedError('the port-forward was interrupted');
    }
  }

  async #connect(): Promise<Tunnel> {
    const tunnel = await this.#open().catch((thrown: unknown) => {
      const isDropped = thrown instanceof KubectlError && droppedConnection.test(thrown.message);
      throw isDropped ? new TunnelDroppedError(thrown.message) : thrown;
    });
    this.#tunnel = tunnel;
    void tunnel.closed.then(() => {
      if (this.#tunnel === tunnel) this.#tunnel = null;
    });
    return tunnel;
  }
}
