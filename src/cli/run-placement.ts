/** Sets up the hosts of `bench run --ssh` or `--kube`: shells, agents, the survey, and the server's binary. */
import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { orAborted } from '../base/clock.ts';
import { Failure } from '../base/failure.ts';
import { formatList } from '../base/figures.ts';
import { deployAgent, type RemoteHost } from '../bench/remote/deploy-agent.ts';
import { type Binary, packPayload, readBinary } from '../bench/remote/payload.ts';
import { podManifest, type PodPlan } from '../bench/remote/pod-manifest.ts';
import { openPodShells } from '../bench/remote/pod-shells.ts';
import { runExperimentOn } from '../bench/remote/remote-experiment.ts';
import { RemotePlacement } from '../bench/remote/remote-placement.ts';
import type { Setup } from '../bench/remote/shell.ts';
import { openSshShells } from '../bench/remote/ssh-shells.ts';
import { surveyTestbed, type Testbed } from '../bench/remote/survey.ts';
import { findLocalServer } from '../bench/targets/server-kind.ts';
import { serverOf } from '../bench/targets/targets.ts';
import { interrupted } from './interrupts.ts';
import { isConfirmed } from './neighbours.ts';
import type { PlacementOptions } from './placement-options.ts';
import { Progress } from './progress.ts';
import type { RemoteRun } from './run-load.ts';

export function manifestFor(options: PlacementOptions & { readonly kind: 'kubernetes' }): string {
  return podManifest(podPlanOf(options));
}

export async function openPlacement(
  options: PlacementOptions,
  { signal, defer }: Pick<Setup, 'signal' | 'defer'>,
): Promise<RemoteRun> {
  const progress = new Progress();
  defer(async () => progress.clear());
  const setup: Setup = {
    ...{ signal, defer },
    onProgress: (status) => progress.status(status),
    warn: (line) => progress.line(`warning: ${line}`),
    confirm: async (statement) => {
      progress.clear();
      if (options.isConfirmed) progress.line(statement);
      else if (!(await isConfirmed(`${statement}.\nContinue?`)))
        throw new Failure('NOT_CONFIRMED', statement, { remedy: 'add --yes to go ahead' });
    },
  };
  const remote = await orAborted(setUp(options, setup), signal).finally(() => progress.clear());
  if (remote === null) throw interrupted();
  return remote;
}

async function setUp(options: PlacementOptions, setup: Setup): Promise<RemoteRun> {
  const servers = options.targets.map((target) => serverOf(target).server);
  for (const server of servers) if (server.path !== null) await findLocalServer(server);
  const testbed = await deployTestbed(
    options,
    servers.some(({ kind }) => kind === 'embedded'),
    setup,
  );
  const { members, generator } = testbed;
  const hosts = generator === null ? members : [...members, generator];
  requireAddresses(members);
  if (options.kind === 'ssh') await confirmSharing(hosts, setup);
  const survey = await surveyTestbed(testbed, setup);
  const placement = await RemotePlacement.open(testbed, survey);
  setup.onProgress('installing the server');
  for (const server of servers) await placement.findServer(server);
  return {
    ...{ placement, survey },
    lost: AbortSignal.any(hosts.map(({ closed }) => closed)),
    generator: generator && {
      environment: await generator.agent.environment(),
      runExperiment: (...args) => runExperimentOn(generator, ...args),
    },
  };
}

async function deployTestbed(options: PlacementOptions, hasBuiltIn: boolean, setup: Setup): Promise<Testbed> {
  const { kind, disks, ports } = options;
  const shells = await (kind === 'ssh' ? openSshShells(options) : openPodShells(podPlanOf(options), options, setup));
  setup.onProgress('uploading bench to the hosts');
  const directoryName = `quorumbench-${randomBytes(6).toString('hex')}`;
  const payload = await packPayload({ withDependencies: hasBuiltIn });
  const fullPayload = hasBuiltIn || shells.generator === null ? payload : await packPayload({ withDependencies: true });
  let binary: Promise<Binary> | undefined;
  const node = (): Promise<Binary> => (binary ??= readBinary(options.node));
  const parents = disks.map(({ directory }) => directory);
  // The generator may share a host with a member.
  const ofGenerator = { directoryName: `${directoryName}-load`, parents: [], payload: fullPayload, node };
  const [generator, ...members] = await Promise.all([
    shells.generator && deployAgent(shells.generator, ofGenerator, setup),
    ...shells.members.map((shell) => deployAgent(shell, { directoryName, parents, payload, node }, setup)),
  ]);
  return { kind, members, generator, disks, directoryName, ports };
}

function podPlanOf(options: PlacementOptions & { readonly kind: 'kubernetes' }): PodPlan {
  return { ...options, members: options.size, name: `quorumbench-${randomBytes(4).toString('hex')}` };
}

/** Behind a ProxyCommand or a port-forward, sshd sees no address, or the same one on every host. */
function requireAddresses(members: readonly RemoteHost[]): void {
  const unknown = members.find(
    ({ address }, i) => isIP(address) === 0 || members.findIndex((each) => each.address === address) < i,
  );
  if (unknown === undefined) return;
  throw new Failure('ADDRESS', `ssh does not show a distinct address for ${unknown.name}`, {
    remedy: 'pass --addresses with an address of each host, in the order of --ssh',
  });
}

async function confirmSharing(hosts: readonly RemoteHost[], { confirm }: Setup): Promise<void> {
  const found = hosts.map(async ({ name, agent }) =>
    (await agent.runningEtcds()).slice(0, 1).map((pid) => `${name} (pid ${pid})`),
  );
  const busy = [...new Set((await Promise.all(found)).flat())];
  if (busy.length > 0) await confirm(`etcd is already running on ${formatList(busy)}, and this run may slow it down`);
}
