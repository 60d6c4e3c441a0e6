/** Three real members behind proxies, under load, and the faults of a round. */
import { kill } from 'node:process';
import { rm } from 'node:fs/promises';
import { Cluster as Membership, KV, Maintenance } from '../../src/api/methods.ts';
import { sleep } from '../../src/base/clock.ts';
import type { Random } from '../../src/base/random.ts';
import { type Disturbance, PeerProxies } from '../../src/bench/targets/peer-proxies.ts';
import { Client } from '../../src/client/client.ts';
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import type { BenchNode } from './node.ts';
import { Cluster, eventually, startNodeCluster } from './cluster.ts';
import { WatchedClients } from './watched-clients.ts';

export const faults = ['kill', 'killAll', 'pause', 'isolate', 'cutOneWay', 'wipe'] as const;
export type Fault = (typeof faults)[number];

/** Elections take half a second, and what a member misses in a second is often gone from the leader's log. */
const args = [
  '--heartbeat-interval=50',
  '--election-timeout=500',
  '--snapshot-count=200',
  '--snapshot-catchup-entries=50',
  '--corrupt-check-time=2s',
  '--strict-reconfig-check=false', // a member counts as healthy after five seconds only
];

export class FaultCluster extends Cluster<BenchNode> {
  readonly #random: Random;
  readonly #proxies: PeerProxies;
  readonly #client: Client;
  readonly clients: WatchedClients;

  private constructor(random: Random, proxies: PeerProxies, members: BenchNode[]) {
    super(members);
    this.#random = random;
    this.#proxies = proxies;
    this.#client = new Client({
      endpoints: members.map(({ url }) => parseEndpoint(url)),
      channel: { ...defaultChannelSettings, reconnect: { baseMs: 50, maxMs: 200 } },
      user: null,
      timeoutMs: 5_000,
    });
    this.clients = new WatchedClients(this.#client, random);
  }

  static async start(random: Random): Promise<FaultCluster> {
    let proxies!: PeerProxies;
    const members = await startNodeCluster(3, {
      args,
      openNetwork: async (ports) => void (proxies = await PeerProxies.open(ports, { rttMs: 0, jitterMs: 0 }, () => 0)),
    });
    return new FaultCluster(random, proxies, members);
  }

  /**
   * Causes one fault under load. Afterwards all members must have the same state, and the history must be linearizable.
   */
  async round(fault: Fault): Promise<void> {
    const ending = new AbortController();
    const load = this.clients.load(ending.signal);
    await sleep(this.#random.below(500));
    try {
      await this.#strike(fault);
      await sleep(300);
    } finally {
      ending.abort();
    }
    await load;
    await this.#compact();
    await this.#untilEqual();
    await this.clients.judgeLast();
  }

  override async close(): Promise<void> {
    await this.#client.close();
    await super.close();
    this.#proxies.close();
  }

  log(): string {
    return this.members.map((member) => member.log()).join('\n');
  }

  async #strike(fault: Fault): Promise<void> {
    const place = this.#random.below(this.members.length);
    switch (fault) {
      case 'kill':
        return this.#kill([place]);
      case 'killAll':
        return this.#kill([0, 1, 2]);
      case 'pause':
        return this.#pause(place);
      case 'isolate':
        return this.#cut(place);
      case 'cutOneWay':
        return this.#cut(place, 'outgoing');
      case 'wipe':
        return this.#wipe(place);
    }
  }

  /** Half a second to two seconds: with and without an election. */
  #wait(): Promise<void> {
    return sleep(500 + this.#random.below(1_500));
  }

  async #kill(places: readonly number[]): Promise<void> {
    await Promise.all(places.map((place) => this.members[place]!.kill()));
    if (places.length === 1) await this.#wait();
    await Promise.all(places.map(async (place) => (this.members[place] = await this.members[place]!.restart())));
  }

  async #pause(place: number): Promise<void> {
    const { pid } = this.members[place]!;
    kill(pid, 'SIGSTOP');
    await this.#wait();
    kill(pid, 'SIGCONT');
  }

  async #cut(place: number, direction?: Disturbance['direction']): Promise<void> {
    const others = [...this.members.keys()].filter((other) => other !== place);
    this.#proxies.disturb([{ between: [place, others], direction, cut: 'silent' }]);
    await this.#wait();
    this.#proxies.disturb([]);
  }

  /** Its data are lost, so it is replaced by a new member at the same address. */
  async #wipe(place: number): Promise<void> {
    const ID = await this.memberId(this.members[place]!);
    const member = this.members[place]!;
    const endpoint = this.#client.endpoints[(place + 1) % 3]!;
    const { members } = await this.#client.unary(Membership.MemberList, {}, { endpoint });
    const { peerURLs } = members.find((each) => each.ID === ID)!;
    await member.kill();
    await rm(member.dataDir, { recursive: true });
    await eventually('the removal', () =>
      this.#succeeds(this.#client.unary(Membership.MemberRemove, { ID }, { endpoint })),
    );
    await eventually('the addition', () =>
      this.#succeeds(this.#client.unary(Membership.MemberAdd, { peerURLs }, { endpoint })),
    );
    this.members[place] = await member.restart([...member.args, '--initial-cluster-state=existing']);
  }

  /** A change that was refused for now, or whose answer is lost, is tried again. */
  #succeeds(change: Promise<unknown>): Promise<true | null> {
    return change.then(
      () => true,
      (error: unknown) => (/not found|already exists/.test(String(error)) ? true : null),
    );
  }

  /** Compacts after most rounds, so that there are snapshots and restarts after compactions too. */
  async #compact(): Promise<void> {
    const { header } = await this.#client.unary(KV.Range, { key: new Uint8Array([1]) });
    const revision = header!.revision - this.#random.below(1_000);
    if (revision > 0) await this.#client.unary(KV.Compact, { revision }).catch(() => {}); // perhaps it is compacted already
  }

  async #untilEqual(): Promise<void> {
    let states: string[] = [];
    const look = async (): Promise<true | null> => {
      states = await Promise.all(this.#client.endpoints.map((_, place) => this.#stateOf(place)));
      return new Set(states).size === 1 ? true : null;
    };
    await eventually('equal members', look).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${states.join('\n')}`);
    });
  }

  async #stateOf(place: number): Promise<string> {
    const endpoint = this.#client.endpoints[place]!;
    const answer = await this.#client.unary(Maintenance.HashKV, {}, { endpoint }).catch(() => null);
    if (answer === null) return `no answer from member ${place}`;
    const { header, hash, compact_revision } = answer;
    return `revision ${header!.revision}, compacted ${compact_revision}, hash ${hash}`;
  }
}
