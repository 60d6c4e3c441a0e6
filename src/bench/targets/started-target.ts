/** Targets such as `--target etcd:3`: a new cluster for every round, with new directories and free ports. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Failure } from '../../base/failure.ts';
import { parseEndpoint } from '../../client/endpoint.ts';
import { storageUnder } from '../../metrics/fingerprint.ts';
import type { Variant } from '../workload/workload.ts';
import { type ClusterTls, clusterTls } from './cluster-certificates.ts';
import { refuseFullDisks } from './disk-guard.ts';
import { startNeighbour, type RunningNeighbour } from './neighbour.ts';
import { PeerNetwork } from './peer-network.ts';
import type { PeerPorts } from './peer-proxies.ts';
import { freePorts } from './ports.ts';
import type { ServerKind } from './server-kind.ts';
import { type ClusterPlan, type MemberPlace, memberNames, StartedCluster } from './started-cluster.ts';
import type { StartContext, RunningTarget, Target } from './target.ts';

/** Each attempt uses other ports, because another program may have taken one in the meantime. */
const startAttemptsMax = 5;

export interface StartedTargetSpec extends Pick<Target, 'name' | 'kind' | 'variant'> {
  readonly members: number;
  /** Returns a number in [0, 1), for the choice of ports. */
  readonly random: () => number;
  /** Finds the program. Throws a Failure if there is none. */
  readonly open: () => Promise<ServerKind>;
}

export class StartedTarget implements Target {
  readonly name: string;
  readonly kind: Target['kind'];
  readonly variant: Target['variant'];
  readonly #spec: StartedTargetSpec;

  constructor(spec: StartedTargetSpec) {
    this.name = spec.name;
    this.kind = spec.kind;
    this.variant = spec.variant;
    this.#spec = spec;
  }

  async check(): Promise<void> {
    await this.#spec.open();
  }

  async start(context: StartContext): Promise<RunningTarget> {
    const kind = await this.#spec.open();
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#attempt(kind, context);
      } catch (thrown) {
        const again = thrown instanceof Failure && thrown.code === 'PORT_TAKEN' && attempt < startAttemptsMax;
        if (!again) throw thrown;
      }
    }
  }

  get #flags(): readonly string[] {
    return Object.entries(this.variant?.flags ?? {}).map(([name, value]) => `--${name}=${value}`);
  }

  async #startNeighbour(): Promise<RunningNeighbour | null> {
    const { neighbour = null, data = null } = this.variant ?? {};
    return neighbour === null || data === null ? null : startNeighbour(neighbour, data.directory);
  }

  async #attempt(kind: ServerKind, context: StartContext): Promise<RunningTarget> {
    const { random } = this.#spec;
    const members = this.variant?.members ?? this.#spec.members;
    const places = placesIn(
      { ...context, variant: this.variant, members },
      await freePorts(portsPerMember(context) * members, random),
    );
    await refuseFullDisks(
      places.map(({ dataDirectory }) => dataDirectory),
      context.dataBytes,
    );
    const onMemberEnd: ClusterPlan['onMemberEnd'] = ({ clientPort }, how, why) => {
      const words = why === null || why.words === '' ? '' : `: ${why.words}`;
      if (places.length > 1) context.log.info(`the member at :${clientPort} exited with ${how}${words}`);
    };
    const helpers: Helper[] = [];
    const stopHelpers = async (): Promise<void> => {
      for (const helper of helpers.splice(0)) await helper.stop();
    };
    try {
      const neighbour = await this.#startNeighbour();
      if (neighbour !== null) helpers.push(neighbour);
      const certificates = join(context.directory, 'tls');
      const tls = context.tls ? await clusterTls(certificates) : undefined;
      if (tls !== undefined) helpers.push({ stop: () => rm(certificates, { recursive: true, force: true }) });
      const network =
        context.network === null
          ? null
          : await PeerNetwork.open(peerPorts(places), context.network, random() * 2 ** 32, tls);
      if (network !== null) helpers.push(network);
      const plan = { kind, places, disposable: true, flags: this.#flags, tls, onMemberEnd };
      const cluster = await StartedCluster.start(plan, context.signal);
      const hasOneDisk = this.variant?.memberDisks === undefined;
      return await runningCluster(cluster, { tls, network, hasOneDisk, afterStop: stopHelpers });
    } catch (thrown) {
      await stopHelpers();
      throw thrown;
    }
  }
}

interface AroundCluster {
  readonly tls: ClusterTls | undefined;
  readonly network: PeerNetwork | null;
  /** With several disks one file system does not describe them all. */
  readonly hasOneDisk: boolean;
  readonly afterStop: () => Promise<void>;
}

export async function runningCluster(
  cluster: StartedCluster,
  { tls, network, hasOneDisk, afterStop }: AroundCluster,
): Promise<RunningTarget> {
  const { places } = cluster;
  return {
    endpoints: cluster.members.map(({ url }) => parseEndpoint(url)),
    tls: tls?.settings ?? null,
    serverCommand: cluster.commands[0]!,
    storage: hasOneDisk ? await storageUnder(places[0]!.dataDirectory) : null,
    sharesHost: true,
    pids: cluster.members.flatMap(({ pid }) => pid ?? []),
    logs: places.map(({ logPath }) => logPath),
    directories: places.flatMap(({ dataDirectory, walDirectory = [] }) => [dataDirectory].concat(walDirectory)),
    ends: () => cluster.ends(),
    end: cluster.end,
    members: cluster,
    network,
    disposable: true,
    stop: async () => {
      await cluster.stop();
      await afterStop();
    },
  };
}

/** Something that is stopped together with the cluster. */
interface Helper {
  stop(): void | Promise<void>;
}

/** One port for clients and one for peers, and one more if there is a proxy for the peers. */
function portsPerMember({ network }: Pick<StartContext, 'network'>): number {
  return network === null ? 2 : 3;
}

interface ClusterContext extends Omit<StartContext, 'log' | 'signal'>, Pick<Target, 'variant'> {
  readonly members: number;
}

/** In a cluster the names of a member's files have its port, as in the report. */
function placesIn(context: ClusterContext, ports: readonly number[]): readonly MemberPlace[] {
  const { directory, label, variant } = context;
  const names = memberNames(context.members);
  return names.map((name, i) => {
    const count = portsPerMember(context);
    const [clientPort = 0, peerPort = 0, peerListenPort] = ports.slice(i * count, (i + 1) * count);
    const path = join(directory, names.length === 1 ? label : `${label}-${clientPort}`);
    const place = { name, dataDirectory: `${path}.data`, logPath: `${path}.log`, clientPort, peerPort, peerListenPort };
    return { ...place, ...(variant === null ? {} : directoriesOn(variant, i, clientPort)) };
  });
}

/** The directories on the variant's disks. Their names have the port, so that two runs can use the same folder. */
function directoriesOn({ memberDisks, wal, ...all }: Variant, member: number, port: number): Partial<MemberPlace> {
  const data = memberDisks?.[member] ?? all.data;
  return {
    ...(data === null ? {} : { dataDirectory: join(data.directory, `quorumbench-${port}.data`) }),
    ...(wal === null ? {} : { walDirectory: join(wal.directory, `quorumbench-${port}.wal`) }),
  };
}

function peerPorts(places: readonly MemberPlace[]): readonly PeerPorts[] {
  return places.map(({ peerPort, peerListenPort = peerPort }) => ({ advertised: peerPort, own: peerListenPort }));
}
