/** What is said about a plan. It stays short for thousands of keys. */
import { formatBytes, formatCount } from '../../base/figures.ts';
import { groupBy } from '../../base/group-by.ts';
import { prefixOf, shownPrefix } from '../../collect/prefix-tallies.ts';
import { pluralOf } from './object-keys.ts';
import type { Obstacle } from './obstacles.ts';
import type { Lost } from './plan.ts';
import { bytesOf } from './put-back.ts';

const rowsMax = 20;
const examplesMax = 3;
const nameLengthMax = 100;

/** Name, size and last change: of each key, or of each kind or prefix if there are many. */
export function rowsOf(lost: readonly Lost[]): readonly (readonly string[])[] {
  const groups = lost.length <= rowsMax ? lost.map((each) => [each]) : [...groupBy(lost, groupOf).values()];
  const isCut = groups.length > rowsMax;
  const shown = isCut ? groups.sort((a, b) => b.length - a.length).slice(0, rowsMax - 1) : groups;
  const rest = groups.slice(shown.length).flat();
  const row = (name: string, all: readonly Lost[]): string[] => [name, formatBytes(bytesOf(all)), changeOf(all)];
  return [
    ...shown.map((all) => row(namesOf(all, 1), all)),
    ...(isCut ? [row(formatCount(rest.length, 'other key'), rest)] : []),
  ];
}

function groupOf({ place, kv }: Lost): string {
  return place === null ? prefixOf(kv.key) : place.resource;
}

function namesOf(lost: readonly Lost[], most: number): string {
  const names = lost.slice(0, most).map(({ key }) => shownPrefix(key));
  const cut = names.map((name) => (name.length > nameLengthMax ? `${name.slice(0, nameLengthMax)}…` : name));
  return `${cut.join(', ')}${lost.length > most ? ` and ${(lost.length - most).toLocaleString('en-US')} more` : ''}`;
}

/** etcd knows no time. An object of Kubernetes tells one. */
function changeOf(lost: readonly Lost[]): string {
  const ms = lost.reduce((most, { object }) => Math.max(most, object?.changedAt?.getTime() ?? 0), 0);
  if (ms > 0) return `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  return `revision ${lost.reduce((most, { kv }) => Math.max(most, kv.mod_revision), 0)}`;
}

/** A sentence for each reason. */
export function awayWords(away: ReadonlyMap<Lost, Obstacle>): readonly string[] {
  const groups = [...groupBy(away, ([, { why }]) => why).values()];
  const sentences = groups.slice(0, rowsMax).map((group) => {
    const [lost, { why, remedy }] = [group.map(([each]) => each), group[0]![1]];
    return `${namesOf(lost, examplesMax)}: ${why}.${remedy === null ? '' : ` To have it back, ${remedy}.`}`;
  });
  const rest = groups.slice(rowsMax).flat().length;
  return rest === 0 ? sentences : [...sentences, `${formatCount(rest, 'more key')}: --json says why.`];
}

export const restartWords =
  'By hand: restart the kube-controller-manager that leads. It remembers that the owners were deleted, and may delete their ' +
  'dependents again. If it is a static pod, move its manifest away until the process has ended, and back: deleting the pod restarts nothing.';

/** What somebody has to know who brings these back. */
export function notesOn(lost: readonly Lost[], hasRestart: boolean): readonly string[] {
  const objects = lost.filter(({ place }) => place !== null);
  if (objects.length === 0) return [];
  const plurals = new Set(objects.map(({ place }) => pluralOf(place!)));
  const encrypted = objects.filter(({ object }) => object === null).length;
  const notes: readonly (readonly [boolean, string])[] = [
    [true, 'What lies outside etcd does not come back: load balancers, DNS records, and volumes with their data.'],
    [
      plurals.has('persistentvolumeclaims'),
      'A claim whose volume was deleted with it becomes Lost. If the disk is still there, bring back pv/NAME afterwards.',
    ],
    [
      plurals.has('pods') || plurals.has('jobs'),
      'Pods and Jobs that had not ended by then run again, pods on the nodes that they had.',
    ],
    [
      hasRestart,
      'Until the restart, controllers may make dependents anew, and those are kept. To avoid that, restart first, and add ' +
        '--restarted: then all comes back in one go.',
    ],
    [
      encrypted > 0,
      `Encrypted values (${encrypted}) cannot be looked into: they come back whoever owns them, and also with a deletionTimestamp. ` +
        'Their key has the name of one in use, which must still be the same key.',
    ],
  ];
  return notes.filter(([applies]) => applies).map(([, words]) => words);
}
