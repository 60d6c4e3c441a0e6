/** From a seed to an incident: a cluster, one or two faults, and the moment to look. */
import { createRandom } from '../../src/base/random.ts';
import type { Release } from '../tools/releases.ts';
import type { Fault } from './fault.ts';
import { faults } from './faults/index.ts';
import { namings } from './namings.ts';

export interface Shape {
  readonly release: Release['version'];
  readonly size: 1 | 3 | 5;
  readonly tls: boolean;
  readonly users: boolean;
  /** Members call each other by the names of their hosts. */
  readonly dns: boolean;
  readonly naming: keyof typeof namings;
  readonly loaded: boolean;
}

export interface Incident extends Shape {
  readonly seed: number;
  readonly faults: readonly { readonly id: string; readonly victim: 'leader' | 'follower' }[];
  /** `after` and `later` are when the faults are undone: some seconds, and ten minutes. */
  readonly moment: 'during' | 'after' | 'later';
}

export function faultNamed(id: string): Fault {
  const fault = faults.find((each) => each.id === id);
  if (fault === undefined) throw new Error(`there is no fault ${id}: see test/incidents/faults`);
  return fault;
}

export function fits(fault: Fault, shape: Shape): boolean {
  return fault.fits?.(shape) ?? true;
}

/** The first fault is drawn before its cluster, so that all kinds are equally likely. */
export function draw(
  seed: number,
  { kind, isNight = false }: { kind?: string | undefined; isNight?: boolean } = {},
): Incident {
  const random = createRandom(seed);
  const oneOf = <const T>(all: readonly T[]): T => all[random.below(all.length)]!;
  const first = kind === undefined ? oneOf(faults) : faultNamed(kind);
  let shape: Shape;
  do {
    shape = {
      release: oneOf(['3.4', '3.5', '3.6', '3.7']),
      size: oneOf([1, 3, 3, 3, 3, 5]),
      tls: oneOf([true, false]),
      users: oneOf([true, false, false, false]),
      dns: oneOf([true, false, false]),
      naming: oneOf(Object.keys(namings) as Shape['naming'][]),
      loaded: oneOf([true, false]),
    };
  } while (!fits(first, shape));
  const chosen: Incident['faults'][number][] = [{ id: first.id, victim: oneOf(['leader', 'follower']) }];
  if (shape.size > 1 && first.comes !== 'alone' && random.below(3) === 0) {
    const second = oneOf(faults.filter((each) => each.comes === undefined && fits(each, shape)));
    chosen.push({ id: second.id, victim: oneOf(['leader', 'follower']) });
  }
  const moment = oneOf(['during', 'during', 'during', isNight ? oneOf(['after', 'later']) : 'after']);
  return { seed, ...shape, faults: chosen, moment };
}

/** The same with one thing less, the largest saving first. */
export function simpler(incident: Incident): readonly Incident[] {
  const changes: readonly Partial<Incident>[] = [
    ...incident.faults.map((fault) => ({ faults: [fault] })),
    ...([1, 3] as const).filter((size) => size < incident.size).map((size) => ({ size })),
    ...[{ loaded: false }, { users: false }, { tls: false }, { dns: false }, { naming: 'plain' } as const],
  ];
  return changes
    .map((change) => ({ ...incident, ...change }))
    .filter((each) => JSON.stringify(each) !== JSON.stringify(incident))
    .filter((each) => each.faults.length <= each.size && each.faults.every(({ id }) => fits(faultNamed(id), each)));
}

/** `kill (leader), during: 3 of 3.5, tls, loaded` */
export function incidentWords(incident: Incident): string {
  const { size, release, naming, moment } = incident;
  const what = incident.faults.map(({ id, victim }) => `${id} (${victim})`).join(' and ');
  const traits = (['tls', 'users', 'dns', 'loaded'] as const).filter((trait) => incident[trait]);
  return `${what}, ${moment}: ${[`${size} of ${release}`, ...traits, `${naming} names`].join(', ')}`;
}
