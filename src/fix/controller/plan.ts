/** A plan is a goal, and the losses that the user accepts for it. It has no list of steps: decide.ts derives each from the state. */
import { createHash } from 'node:crypto';
import type { NamedMember } from '../../checks/repairs/repair.ts';
import { type Refusal, refusal } from '../refusal.ts';
import { fingerprintOf } from './copies.ts';
import type { Copy, HostState } from './state.ts';

export interface Invocation {
  /** Identifies the repair in its journals. */
  readonly command: string;
  /** `--ssh` and the other connection flags, for the commands that a refusal suggests. */
  readonly flags: string;
  /** The command line as it was typed, without `--confirm` and `--yes`. */
  readonly again: string;
  /** A timestamp. */
  readonly id: string;
  /** The values of `--confirm`. */
  readonly confirmed: readonly string[];
}

interface Common extends Invocation {
  readonly summary: string;
  readonly notes: readonly string[];
  /** The hosts that it changes. */
  readonly hosts: readonly string[];
  /** By host, the data that may go out of service although it has writes of its own. */
  readonly discards: ReadonlyMap<string, Discard>;
  /** What `--yes` does not cover. */
  readonly risks: readonly Risk[];
}

export interface Discard extends Pick<HostState, 'directoryId' | 'generation'> {
  readonly data: Copy;
  /** Its cluster accepts writes until it is stopped, and those are given up too. */
  readonly isGrowing: boolean;
}

export interface Risk extends Refusal {
  /** The value of `--confirm` that accepts it. */
  readonly word: string;
  /** Set if that word gives up data: the members and side copies that are known to have it. */
  readonly holders?: readonly string[];
}

export interface ReplacePlan extends Common {
  readonly kind: 'replace';
  readonly clusterId: string;
  /** The data of that cluster when the losses were named. */
  readonly compared: Copy | null;
  /** By host, the member to remove. */
  readonly formerIds: ReadonlyMap<string, string>;
  /** The removals end a CORRUPT alarm. */
  readonly disarms: boolean;
}

export interface RestorePlan extends Common {
  readonly kind: 'restore';
  /** See JournalDetails. */
  readonly origin: string;
  /** Null if an earlier run has copied the new data to all hosts. */
  readonly source: Copy | null;
  /** Of the new cluster. */
  readonly revision: number;
  readonly omitted: readonly NamedMember[];
  /** See PastRestore. */
  readonly omittedCount: number;
  /** The user knows that the cluster is serving. */
  readonly stopsQuorum: boolean;
}

/** Restarts what a repair has stopped. */
export interface AbandonPlan extends Common {
  readonly kind: 'abandon';
  /** The hosts that it starts. The others stay stopped. */
  readonly restarts: readonly string[];
  /** The command to run afterwards. */
  readonly next: string;
}

export type Plan = ReplacePlan | RestorePlan | AbandonPlan;

export interface Step {
  readonly do:
    | ('stop' | 'restart' | 'clear' | 'join' | 'reset-unit' | 'stage' | 'install' | 'start' | 'finish')
    | ('save' | 'move-leader' | 'remove' | 'disarm' | 'add' | 'promote');
  readonly hosts: readonly HostState[];
  /** The member that a call to etcd is about. For `move-leader`, the new leader, and for `add`, the leader. */
  readonly memberId?: string;
  /** For `remove`, its name. A member that moves is not yet the one on `hosts`. */
  readonly member?: string;
}

export function notServing(hosts: readonly HostState[], { flags }: Invocation): Refusal {
  // Nothing restarts a unit that has failed for good.
  const awaits = hosts.some(({ service }) => service === 'stopped') ? 'election' : 'member';
  return { ...refusal('not-serving', { hosts, flags }), awaits };
}

export function hasRun(done: readonly Step[], kind: Step['do'], { host }: HostState): boolean {
  return done.some((step) => step.do === kind && step.hosts.some((each) => each.host === host));
}

/** An earlier stop may have been cut short, or may have covered only etcd and not the rest of the control plane. */
export function isStopped(host: HostState, done: readonly Step[]): boolean {
  return host.service === 'stopped' && hasRun(done, 'stop', host);
}

export const otherClusterWord = 'other-cluster';
export const v2Word = 'v2-data';
export const lossWordPattern = /^loss-[\da-f]{6}$/;

/** A command from the shell history must not confirm a loss other than the one that the user has read about. */
export function lossWord(discards: readonly Discard[], context: readonly unknown[]): string {
  const identityOf = ({ data, isGrowing, generation }: Discard): unknown =>
    isGrowing ? [data.clusterId, generation] : fingerprintOf(data);
  const facts = [context, discards.map(identityOf)];
  return `loss-${createHash('sha256').update(JSON.stringify(facts)).digest('hex').slice(0, 6)}`;
}
