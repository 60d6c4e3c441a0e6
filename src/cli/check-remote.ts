/** What `bench check --kube`, `--ssh` and `--prometheus` share: the rules for their flags, and the cleanup on a signal. */
import { Failure, shortened } from '../base/failure.ts';
import { stopPrograms } from '../collect/child-programs.ts';
import type { Typed } from './flags.ts';
import { interrupted, type Interrupts, signals } from './interrupts.ts';

/** Each flag needs one of these. */
const requirements: Readonly<Record<string, readonly string[]>> = {
  context: ['kube'],
  kubeconfig: ['kube'],
  namespace: ['kube'],
  selector: ['kube'],
  since: ['prometheus'],
  until: ['prometheus'],
  match: ['prometheus'],
  'prometheus-token-file': ['prometheus'],
  'prometheus-header': ['prometheus'],
  'prometheus-cacert': ['prometheus'],
};

const endpointFlags = ['endpoints', 'discovery-srv', 'insecure-discovery'];
const tlsFlags = ['cacert', 'cert', 'key', 'insecure-skip-tls-verify', 'metrics-url'];
const loginFlags = ['user', 'password-file'];
const hostFlags = ['for', 'nodes', 'dir', 'no-load', 'quick', 'yes'];
const fileFlags = ['log', 'config', 'backup', 'try', 'upgrade-to'];
const scanFlags = ['hash', 'contents', 'traffic'];

/** The flags that the first one would ignore, or that select another subject. */
const conflicts: readonly (readonly [string, readonly string[]])[] = [
  ['kube', ['ssh', ...endpointFlags, 'metrics-url', ...hostFlags, ...fileFlags]],
  ['ssh', ['every', ...endpointFlags, 'metrics-url', ...hostFlags, ...fileFlags]],
  ['since', ['ssh', ...endpointFlags]],
  ['until', ['ssh', ...endpointFlags]],
  ['match', ['ssh', ...endpointFlags]],
  ['every', ['since']],
  // kubectl cannot pass these to a Service.
  ['kube', ['prometheus-token-file', 'prometheus-header', 'prometheus-cacert']],
  ['prometheus', ['namespace', 'selector']],
];

/** Throws a Failure USAGE for the first flag that makes no sense together with the others. */
export function rejectUnusableFlags(typed: Typed): void {
  const { flags, positional } = typed;
  for (const [name, needed] of Object.entries(requirements)) {
    if (flags.has(name) && !needed.some((each) => flags.has(each)))
      throw usage(`--${name} needs --${needed.join(' or --')}`, `add --${needed[0]}, or omit --${name}`);
  }
  for (const [name, others] of conflicts) {
    const other = flags.has(name) ? others.find((each) => flags.has(each)) : undefined;
    if (other !== undefined) throw usage(`--${other} cannot be combined with --${name}`, 'omit one of them');
  }
  const source = ['kube', 'ssh'].find((name) => flags.has(name));
  if (source !== undefined && positional.length > 0)
    throw usage(
      `--${source} cannot be combined with a file argument (${shortened(positional[0]!)})`,
      source === 'kube' ? 'select a cluster with --context NAME or --namespace NAME' : 'separate hosts with commas',
    );
  if (!isPeriod(typed)) return;
  if (positional.length > 0)
    throw usage(
      `--prometheus cannot be combined with a file argument (${shortened(positional[0]!)})`,
      'omit one of them, or add --endpoints',
    );
  const ignored = ['every', ...tlsFlags, ...loginFlags, ...hostFlags, ...fileFlags, ...scanFlags, 'no-follow-up'].find(
    (name) => flags.has(name),
  );
  if (ignored !== undefined)
    throw usage(`--${ignored} does not apply to a check of the history in --prometheus`, `omit --${ignored}`);
}

/** With a live cluster, Prometheus only adds history. With `--kube`, kubectl is only the way to reach Prometheus. */
export function isPeriod({ flags }: Typed): boolean {
  return flags.has('prometheus') && !['ssh', ...endpointFlags].some((name) => flags.has(name));
}

/**
 * Runs a check that starts kubectl or ssh. A signal becomes a Failure, because its default action would leave those
 * programs running. `--every` handles the first signal itself.
 */
export async function withChildPrograms<T>(interrupts: Interrupts, check: () => Promise<T>): Promise<T> {
  let interrupt = (): void => {};
  const interruption = new Promise<never>((_resolve, reject) => {
    interrupt = () => reject(interrupted());
  });
  const onSignal = (): void => {
    if (!interrupts.watching) interrupt();
  };
  for (const signal of signals) process.on(signal, onSignal);
  interrupts.abandon.addEventListener('abort', interrupt);
  try {
    return await Promise.race([check(), interruption]);
  } finally {
    stopPrograms();
    for (const signal of signals) process.off(signal, onSignal);
    interrupts.abandon.removeEventListener('abort', interrupt);
  }
}

function usage(message: string, remedy: string): Failure {
  return new Failure('USAGE', message, { remedy });
}
