/**
 * A TCP proxy on loopback for faults between a client and a server: a tunnel, a load balancer, a firewall or a bad link.
 * Faults between the members of a cluster are injected with the product's `PeerProxies`.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface Connection {
  /** How many packets the client has sent before the current one. */
  readonly packets: number;
  /** Drops everything from now on, and tells neither side. */
  mute(): void;
  close(): void;
}

export class TcpProxy {
  /** Connections go to these ports in turn. If there is none, or it refuses, the connection is closed. */
  ports: readonly number[];
  /** Whether a packet from the client is forwarded. */
  filter: (packet: Buffer, connection: Connection) => boolean = () => true;
  /** Added in each direction. */
  delayMs = 0;
  /** New connections are closed after being idle for this long; 0 for never. */
  idleMs = 0;
  /** How many were accepted so far. */
  connections = 0;
  readonly #server = createServer({ noDelay: true }, (client) => this.#accept(client));
  readonly #sockets = new Set<Socket>();
  readonly #muted = new WeakSet<Socket>();
  #isPaused = false;

  static async to(...ports: readonly number[]): Promise<TcpProxy> {
    const proxy = new TcpProxy(ports);
    await once(proxy.#server.listen({ port: 0, host: '127.0.0.1' }), 'listening');
    return proxy;
  }

  private constructor(ports: readonly number[]) {
    this.ports = ports;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Resets the open connections. New ones work. */
  reset(): void {
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }

  /** Mutes the open connections, like a firewall that has forgotten them. New ones work. */
  mute(): void {
    for (const socket of this.#sockets) this.#muted.add(socket);
  }

  /** Holds back all traffic until `resume`. */
  pause(): void {
    this.#isPaused = true;
    for (const socket of this.#sockets) socket.pause();
  }

  resume(): void {
    this.#isPaused = false;
    for (const socket of this.#sockets) socket.resume();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(client: Socket): void {
    const port = this.ports[this.connections++ % this.ports.length];
    if (port === undefined) return void client.destroy();
    const server = connect({ port, host: '127.0.0.1', noDelay: true });
    const connection = {
      packets: 0,
      mute: () => [client, server].forEach((socket) => this.#muted.add(socket)),
      close: () => [client, server].forEach((socket) => socket.destroy()),
    };
    client.setTimeout(this.idleMs, connection.close);
    this.#forward(server, client, () => true);
    this.#forward(client, server, (packet) => {
      const passes = this.filter(packet, connection);
      connection.packets++;
      return passes;
    });
  }

  #forward(from: Socket, to: Socket, passes: (packet: Buffer) => boolean): void {
    const deliver = (action: () => unknown): unknown =>
      this.delayMs === 0 ? action() : setTimeout(action, this.delayMs);
    this.#sockets.add(from);
    if (this.#isPaused) from.pause();
    from.on('data', (packet: Buffer) => {
      if (!this.#muted.has(from) && passes(packet)) deliver(() => to.write(packet));
    });
    from.on('error', () => to.destroy());
    from.on('close', () => {
      this.#sockets.delete(from);
      deliver(() => to.destroySoon());
    });
  }
}
