/** Sets up the hosts of `bench run --ssh` or `--kube`: shells, the preflight, agents, the survey, and the server's binary. */
import { orAborted } from '../base/clock.ts';
import { Failure } from '../base/failure.ts';
import { formatList } from '../base/figures.ts';
import { smallestBytes } from '../bench/plan/planned-bytes.ts';
import { versionIn } from '../bench/releases/release.ts';
import { probeIdle } from '../bench/remote/idle-probes.ts';
import { installDependencies, installServers } from '../bench/remote/install-server.ts';
import { localNetwork, pathNeeds } from '../bench/remote/load-path.ts';
import { Obstacles } from '../bench/remote/obstacles.ts';
import { podManifest } from '../bench/remote/pod-manifest.ts';
import { openPodShells } from '../bench/remote/pod-shells.ts';
import { type Needs, type Preflight, runPreflight } from '../bench/remote/preflight.ts';
import { runExperimentOn } from '../bench/remote/remote-experiment.ts';
import { RemotePlacement } from '../bench/remote/remote-placement.ts';
import type { Setup } from '../bench/remote/shell.ts';
import { openSshShells } from '../bench/remote/ssh-shells.ts';
import { surveyHosts } from '../bench/remote/survey-hosts.ts';
import { surveyNetwork } from '../bench/remote/survey-network.ts';
import { deployTestbed } from '../bench/remote/testbed.ts';
import { findLocalServer } from '../bench/targets/server-kind.ts';
import { serverOf } from '../bench/targets/targets.ts';
import { setupWarnings } from '../checks/compare/host-setup.ts';
import { interrupted } from './interrupts.ts';
import { type KubeOptions, kubeWarnings, podPlanOf } from './kube-options.ts';
import { isConfirmed } from './neighbours.ts';
import type { PlacementOptions } from './placement-options.ts';
import { Progress } from './progress.ts';
import type { RemoteRun } from './run-load.ts';
import type { RunPlan } from './run-plan.ts';

export function manifestFor(options: KubeOptions, plan: RunPlan): string {
  return podManifest(podPlanOf(options, plan));
}

export async function openPlacement(
  options: PlacementOptions,
  plan: RunPlan,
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
  const remote = await orAborted(setUp(options, plan, setup), signal).finally(() => progress.clear());
  if (remote === null) throw interrupted();
  return remote;
}

async function setUp(options: PlacementOptions, plan: RunPlan, setup: Setup): Promise<RemoteRun> {
  const needs = needsOf(options, plan);
  const preflight = await checkHosts(options, plan, needs, setup);
  const deployed = await deployTestbed(preflight, options, setup);
  // Only an agent recognizes the etcd inside k3s and its relatives.
  if (options.kind === 'ssh' && preflight.hosts.every(({ etcdPid }) => etcdPid === null)) {
    const found = deployed.hosts.map(async ({ name, agent }) => ({ name, etcdPid: await agent.runningEtcd() }));
    await confirmSharing(await Promise.all(found), setup);
  }
  setup.onProgress('measuring the network');
  const { generator, links, pathLimit } = await surveyNetwork(deployed, needs.path);
  const testbed = { ...deployed, generator };
  setup.onProgress('measuring the disks');
  const hosts = await surveyHosts(testbed, setup.signal);
  const survey = {
    kind: options.kind,
    generator: generator?.name ?? null,
    ...(pathLimit && { pathLimit }),
    hosts,
    links,
  };
  for (const warning of setupWarnings(survey)) setup.warn(warning);
  const servers = await installServers(preflight.servers, testbed, setup);
  return {
    survey,
    placement: await RemotePlacement.open(testbed, survey, servers),
    lost: AbortSignal.any(testbed.hosts.map(({ closed }) => closed)),
    runBeside: async (member) => {
      const host = testbed.members[member]!;
      await installDependencies([host], setup);
      return runExperimentOn.bind(null, host);
    },
    probeIdle: (...args) => probeIdle(testbed, ...args),
    generator: generator && {
      environment: await generator.agent.environment(),
      runExperiment: (...args) => runExperimentOn(generator, ...args),
    },
  };
}

function needsOf({ kind, disks, ports, node, targets }: PlacementOptions, { experiment, parameter }: RunPlan): Needs {
  const { workload, variants, goal } = experiment;
  const workloads = variants.length > 0 ? variants.map((variant) => variant.workload) : [workload];
  const isSearch = goal !== null || parameter !== undefined;
  return {
    ...{ kind, ports, node },
    servers: targets.map((target) => serverOf(target).server),
    directories: disks.map(({ directory }) => directory),
    // One of several disks may hold only the WAL.
    dataBytes: isSearch || disks.length > 1 ? 0 : Math.max(...workloads.map(smallestBytes)),
    path: isSearch ? localNetwork : pathNeeds(workloads),
  };
}

/** Throws a Failure that lists every obstacle. */
async function checkHosts(options: PlacementOptions, plan: RunPlan, needs: Needs, setup: Setup): Promise<Preflight> {
  // A mistyped path needs no login and no pod.
  for (const server of needs.servers)
    if (server.path !== null && versionIn(server.path) === null) await findLocalServer(server);
  if (options.kind === 'kubernetes') for (const line of kubeWarnings(options, needs.dataBytes)) setup.warn(line);
  const obstacles = new Obstacles();
  const shells = await (options.kind === 'ssh'
    ? openSshShells(options, obstacles)
    : openPodShells(podPlanOf(options, plan), options, setup));
  const preflight = await runPreflight(shells, needs, obstacles, setup);
  if (options.kind === 'ssh') await obstacles.attempt(confirmSharing(preflight.hosts, setup));
  obstacles.throwIfAny();
  return preflight;
}

async function confirmSharing(
  hosts: readonly { name: string; etcdPid: number | null }[],
  { confirm }: Setup,
): Promise<void> {
  const busy = hosts.flatMap(({ name, etcdPid }) => (etcdPid === null ? [] : `${name} (pid ${etcdPid})`));
  if (busy.length > 0) await confirm(`etcd is already running on ${formatList(busy)}, and this run may slow it down`);
}
