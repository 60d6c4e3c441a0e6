/** The sources of `bench check`, and the flags that each one uses. A source adds artifacts, and decides nothing else. */
import { Failure } from '../base/failure.ts';
import { type Evidence, joinEvidence } from '../checks/evidence/evidence.ts';
import { withoutSecrets } from '../checks/evidence/redaction.ts';
import { gatherBackups } from './check-directories.ts';
import { readConfig } from './check-files.ts';
import { isPeriod } from './check-remote.ts';
import type { NamedCluster } from './connection-options.ts';
import type { Typed } from './flags.ts';
import type { Interrupts } from './interrupts.ts';

interface Source {
  /** Any of these flags selects it. */
  readonly selectedBy: readonly string[];
  /** Another source takes over if one of these is given too. */
  readonly unless?: readonly string[];
  readonly uses: readonly string[];
  collect(typed: NamedCluster, earlier: Evidence, interrupts: Interrupts): Promise<Evidence>;
}

/** Stands for the positional arguments in these tables. */
const paths = 'PATH';
const endpointFlags = ['endpoints', 'discovery-srv'];
const liveFlags = [...endpointFlags, 'ssh', 'kube'];
const clientFlags = [
  'cacert',
  'cert',
  'key',
  'insecure-skip-tls-verify',
  'user',
  'password-file',
  'hash',
  'no-follow-up',
];
const scanFlags = ['contents', 'traffic'];
const prometheusLogin = ['prometheus-token-file', 'prometheus-header', 'prometheus-cacert'];

/** Files come first, so that a wrong path is reported at once. Each source loads its own code, which keeps the start fast. */
const sources: readonly Source[] = [
  {
    selectedBy: [paths],
    uses: ['show-keys', 'profile'],
    collect: async (typed) => {
      const { gatherSaved, savedBesideCluster } = await import('./check-saved.ts');
      const isLive = !isPeriod(typed) && isGiven(typed, ...liveFlags);
      return isLive || isGiven(typed, 'upgrade-to') ? savedBesideCluster(typed) : gatherSaved(typed);
    },
  },
  {
    selectedBy: ['config'],
    unless: [paths],
    uses: [],
    collect: async ({ flags }) => ({ config: await readConfig(flags.text('config')!) }),
  },
  {
    selectedBy: ['log'],
    unless: [paths],
    uses: ['show-keys'],
    collect: async ({ flags }) => ({ story: await (await import('./check-log.ts')).storyOf(flags) }),
  },
  {
    selectedBy: endpointFlags,
    unless: ['upgrade-to'],
    uses: [...clientFlags, ...scanFlags, 'metrics-url', 'profile'],
    collect: async (typed, earlier) => (await import('./check-cluster.ts')).examineCluster(typed, earlier),
  },
  {
    selectedBy: ['ssh'],
    uses: [...clientFlags, ...scanFlags, 'profile'],
    collect: async (typed) => (await import('./check-ssh.ts')).examineOverSsh(typed),
  },
  {
    selectedBy: ['kube'],
    unless: ['prometheus'],
    uses: [...clientFlags, ...scanFlags, 'profile'],
    collect: async (typed, earlier) => (await import('./check-kube.ts')).examineKube(typed, earlier),
  },
  {
    selectedBy: ['prometheus'],
    unless: [...endpointFlags, 'ssh'],
    uses: ['profile'],
    collect: async (typed) => (await import('./check-period.ts')).examinePeriod(typed),
  },
  {
    selectedBy: ['upgrade-to'],
    unless: ['ssh', 'kube'],
    uses: [...clientFlags, 'metrics-url'],
    collect: async (typed, earlier) => (await import('./check-upgrade.ts')).gatherForUpgrade(typed, earlier),
  },
  { selectedBy: ['backup'], unless: ['upgrade-to'], uses: ['contents'], collect: gatherBackups },
];

/** The default. */
const thisHost: Source = {
  selectedBy: [],
  uses: ['for', 'nodes', 'dir', 'no-load', 'quick', 'yes', 'profile'],
  collect: async ({ flags }, _, interrupts) => ({
    machine: await (await import('./check-machine.ts')).examineMachine(flags, interrupts),
  }),
};

type Rule = readonly [flags: readonly string[], others: readonly string[]];

/** These flags change the question, so ignoring one could give a misleading PASS. Each needs one of the others. */
const requirements: readonly Rule[] = [
  [['context', 'kubeconfig', 'namespace', 'selector'], ['kube']],
  [['since', 'until', 'match', ...prometheusLogin], ['prometheus']],
  [['try'], ['backup']],
  [['metrics-listen'], ['every']],
  [['every'], liveFlags],
];

const conflicts: readonly Rule[] = [
  [['kube', 'ssh'], endpointFlags],
  [
    ['since', 'until', 'match'],
    ['ssh', ...endpointFlags],
  ],
  [['upgrade-to'], ['try', 'prometheus']],
  [['every'], ['ssh', paths, 'log', 'config', 'backup', 'upgrade-to', 'hash', ...scanFlags, 'html', 'bundle', 'junit']],
  // kubectl cannot pass these to a Service.
  [['kube'], prometheusLogin],
  [['prometheus'], ['namespace', 'selector']],
];

function isGiven({ flags, positional }: Typed, ...names: readonly string[]): boolean {
  return names.some((name) => (name === paths ? positional.length > 0 : flags.has(name)));
}

function selectedSources(typed: Typed): readonly Source[] {
  const named = sources.filter(
    ({ selectedBy, unless = [] }) => isGiven(typed, ...selectedBy) && !isGiven(typed, ...unless),
  );
  return named.length > 0 ? named : [thisHost];
}

/** Returns the flags that have no effect. Throws a Failure USAGE for one that must not be ignored. */
export function validateFlags(typed: Typed): readonly string[] {
  const given = (names: readonly string[]): string | undefined => names.find((name) => isGiven(typed, name));
  for (const [flags, needed] of requirements) {
    const flag = given(flags);
    if (flag && !given(needed)) throw needs(flag, needed[0]!);
  }
  const withService: readonly Rule[] = given(['kube']) ? [[['prometheus'], ['every', 'ssh']]] : [];
  for (const [flag, other] of [...conflicts, ...withService].map((rule) => rule.map(given))) {
    if (flag === undefined || other === undefined) continue;
    const message = `${other === paths ? 'a file argument' : `--${other}`} cannot be combined with --${flag}`;
    throw new Failure('USAGE', message, { remedy: 'omit one of them' });
  }
  const selected = selectedSources(typed);
  const userOf = (flag: string, among: readonly Source[]) => among.find(({ uses }) => uses.includes(flag));
  const unused = typed.flags.names.filter((flag) => userOf(flag, [...sources, thisHost]) && !userOf(flag, selected));
  // Whoever forgot to name the cluster does not expect a load test of this host.
  const ofCluster = unused.find((flag) => flag !== 'show-keys');
  if (ofCluster && selected.includes(thisHost)) throw needs(ofCluster, 'endpoints');
  return unused;
}

function needs(flag: string, other: string): Failure {
  return new Failure('USAGE', `--${flag} needs --${other}`, { remedy: `add --${other}, or omit --${flag}` });
}

/** The result has no passwords. */
export async function collectEvidence(typed: NamedCluster, interrupts: Interrupts): Promise<Evidence> {
  let evidence: Evidence = {};
  for (const source of selectedSources(typed))
    evidence = joinEvidence(await source.collect(typed, evidence, interrupts), evidence);
  evidence = withoutSecrets(evidence);
  return typed.flags.has('try') ? (await import('./check-try.ts')).withTry(evidence, interrupts) : evidence;
}
