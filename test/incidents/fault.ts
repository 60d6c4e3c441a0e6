/** The form of a fault. Each is one file in `faults`, and a line in `faults/index.ts`. */
import type { TroubleId } from '../../src/troubles/table.gen.ts';
import type { Shape } from './draw.ts';
import type { Member } from './member.ts';
import type { Scene } from './scene.ts';
import type { Tool } from './tools.ts';

export interface Fault {
  readonly id: string;
  /** Who else does this to an etcd, and what they call it. Absent if the kind is our own. */
  readonly from?: `${'Jepsen' | 'etcd' | 'Chaos Mesh'}: ${string}`;
  /** What is true then. An answer is right with any of them. */
  readonly is: readonly TroubleId[];
  /** What is true too, and all that this view can know. */
  readonly looks?: Readonly<Partial<Record<View, readonly TroubleId[] | 'well'>>>;
  /** From this release on the victim writes nothing of it. So the log of an only member may look well. */
  readonly silentSince?: Shape['release'];
  /** From this release on nobody writes anything of it. */
  readonly unloggedSince?: Shape['release'];
  /** When it is over, it was a restart as any other, and the log may look well. */
  readonly isRestart?: boolean;
  /** Whether it can happen to such a cluster. Default: to any. */
  readonly fits?: (shape: Shape) => boolean;
  /** Without it an incident is skipped. */
  readonly tool?: Tool;
  /** `first`: it needs a cluster that works, to be done or undone. `alone`: it is about all members. Default: it may follow another. */
  readonly comes?: 'first' | 'alone';
  inflict(victim: Member, scene: Scene): Undo | Inflicted | Promise<Undo | Inflicted>;
}

/** `bench check --endpoints`, and `bench check --log` with the logs of all members. */
export type View = 'live' | 'log';

export type Undo = () => unknown;

export interface Inflicted {
  readonly undo: Undo;
  /** Whom it is about, if that is not the victim alone. */
  readonly members: readonly Member[];
}

export const several = ({ size }: Shape): boolean => size > 1;
export const secure = ({ size, tls }: Shape): boolean => size > 1 && tls;

/** How the end of a process, and a broken network, are told: by the member itself, and by those that miss it. */
export const killed: readonly TroubleId[] = ['killed', 'killed-unseen', 'killed-peer', 'silent', 'peer-down'];
export const cutOff: readonly TroubleId[] = [
  'cut-off',
  'peer-cut-off',
  'unreached-peer',
  'peer-url',
  'member-apart',
  'no-way-between',
  'lost-heartbeats',
];
