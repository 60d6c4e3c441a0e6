/** Measures every disk and link before the load. Throws a Failure for whatever would keep the cluster from working. */
import { ExitCode, Failure } from '../../base/failure.ts';
import type { DiskSurvey, HostSurvey, LinkSurvey, PlacementSurvey } from '../result/placement.ts';
import type { Disk } from '../workload/workload.ts';
import { agent as localAgent } from './agent.ts';
import type { RemoteHost } from './deploy-agent.ts';
import type { Setup } from './shell.ts';

/** The hosts of a run, with their agents. */
export interface Testbed {
  readonly kind: PlacementSurvey['kind'];
  readonly members: readonly RemoteHost[];
  /** Null for this process. */
  readonly generator: RemoteHost | null;
  /** The same on every host. */
  readonly disks: readonly Pick<Disk, 'name' | 'directory'>[];
  /** The run's own directory on each disk. */
  readonly directoryName: string;
  readonly ports: Record<'clientPort' | 'peerPort', number>;
}

export async function surveyTestbed(testbed: Testbed, { onProgress, signal }: Setup): Promise<PlacementSurvey> {
  const { kind, members, generator } = testbed;
  onProgress('measuring the network');
  const links = await surveyLinks(testbed);
  onProgress('measuring the disks');
  const agents = [generator?.agent ?? localAgent, ...members.map(({ agent }) => agent)];
  const facts = await Promise.all(agents.map((agent) => agent.facts()));
  const hosts = members.map(async (host, i) => {
    const { cores, memoryBytes, bootId } = facts[i + 1]!;
    const machine = bootId === '' ? i + 1 : facts.findIndex((each) => each.bootId === bootId);
    const disks = await surveyDisks(host, testbed, signal);
    return { name: host.name, address: host.address, cores, memoryBytes, machine, disks };
  });
  return {
    kind,
    generator: generator?.name ?? null,
    hosts: await recheckSlowDisks(await Promise.all(hosts), testbed, signal),
    links,
  };
}

/** Hosts may share storage or CPUs. A disk that lost the simultaneous test gets a second one alone, and keeps its better result. */
async function recheckSlowDisks(
  hosts: readonly HostSurvey[],
  testbed: Testbed,
  signal: AbortSignal,
): Promise<readonly HostSurvey[]> {
  const rechecked: HostSurvey[] = [];
  for (const [member, host] of hosts.entries()) {
    const isSlow = host.disks.some(({ fsyncMeanMs }, i) =>
      hosts.some(({ disks }) => fsyncMeanMs > 2 * disks[i]!.fsyncMeanMs + 1),
    );
    const again = isSlow ? await surveyDisks(testbed.members[member]!, testbed, signal) : host.disks;
    rechecked.push({
      ...host,
      disks: host.disks.map((disk, i) => (again[i]!.fsyncMeanMs < disk.fsyncMeanMs ? again[i]! : disk)),
    });
  }
  return rechecked;
}

async function surveyDisks(host: RemoteHost, testbed: Testbed, signal: AbortSignal): Promise<readonly DiskSurvey[]> {
  const byDevice = new Map<string, string>();
  const surveys: DiskSurvey[] = [];
  for (const { name, directory } of testbed.disks) {
    const own = `${directory}/${testbed.directoryName}`;
    const { wholeDevice, ...disk } = await host.agent.describeDisk(own);
    // Two StorageClasses may well provision from one device, with different limits.
    if (byDevice.has(wholeDevice) && testbed.kind === 'ssh') {
      const message = `on ${host.name}, the disks ${byDevice.get(wholeDevice)} and ${name} are the same device: ${disk.device}`;
      throw new Failure('DISK', message, { remedy: 'check that both are mounted there' });
    }
    byDevice.set(wholeDevice, name);
    surveys.push({ name, directory, ...disk, ...(await host.agent.measureDisk(own, signal)) });
  }
  return surveys;
}

async function surveyLinks(testbed: Testbed): Promise<readonly LinkSurvey[]> {
  const { members, ports } = testbed;
  const listeners = await Promise.all(
    members.flatMap((host) => Object.values(ports).map((port) => listen(host, port))),
  );
  const links: LinkSurvey[] = [];
  // In each step, every host sends one probe and answers one.
  for (let step = 1; step < members.length; step++) {
    const probes = members.map((from, i) => surveyLink(from, members[(i + step) % members.length]!, testbed));
    links.push(...(await Promise.all(probes)));
  }
  for (const to of members) links.push(await surveyLink(null, to, testbed));
  await Promise.all(listeners.map((close) => close()));
  return links;
}

async function listen({ name, address, agent }: RemoteHost, port: number): Promise<() => Promise<void>> {
  const listener = await agent.answerProbes(address, port);
  if (typeof listener !== 'string') return listener;
  throw listener === 'EADDRINUSE'
    ? new Failure('PORT_TAKEN', `port ${port} is in use on ${name}`, { remedy: 'choose another one with --port' })
    : new Failure('ADDRESS', `${name} cannot listen on ${address} (${listener})`, {
        remedy: 'pass --addresses with an address of each host, in the order of --ssh',
      });
}

const reasons: Readonly<Record<string, string>> = {
  ETIMEDOUT: 'no response',
  ECONNREFUSED: 'connection refused',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'network is unreachable',
};

/** `from` is null for the load generator. */
async function surveyLink(
  from: RemoteHost | null,
  to: RemoteHost,
  { kind, generator, ports }: Testbed,
): Promise<LinkSurvey> {
  const { name, agent } = from ?? generator ?? { name: 'this host', agent: localAgent };
  const port = from === null ? ports.clientPort : ports.peerPort;
  const probe = await agent.probeLink(to.address, port);
  const exitCode = ExitCode.unreachable;
  if (typeof probe === 'string') {
    const allow = `allow TCP ports ${ports.clientPort} and ${ports.peerPort}`;
    const flags = from === null ? '--load-from or --addresses' : '--port or --addresses';
    const remedy =
      kind === 'ssh'
        ? `${allow} in the firewall, or use ${flags}`
        : `${allow} between the pods in your NetworkPolicies`;
    const message = `${name} cannot reach ${to.name} at ${to.address} port ${port} (${reasons[probe] ?? probe})`;
    throw new Failure('PORT_BLOCKED', message, { remedy, exitCode });
  }
  const { small, large, sizeLimit, clockAheadMs } = probe;
  if (sizeLimit !== null) {
    const message = `requests of ${sizeLimit.lostBytes} bytes from ${name} to ${to.name} are lost, while those of ${sizeLimit.deliveredBytes} bytes arrive`;
    throw new Failure('PATH_MTU', message, {
      remedy: 'check the MTU of both hosts and of the path between them',
      exitCode,
    });
  }
  return { from: from?.name ?? null, to: to.name, roundTripMs: small.fastestMs, large, clockAheadMs };
}
