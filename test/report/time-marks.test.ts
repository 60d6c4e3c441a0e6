/**
 * The labels above a timeline never overlap. The first marks get their long labels, and the others get the space that
 * is left.
 */
import { expect, it } from 'vitest';
import { fittingNames } from '../../src/report/charts/time-marks.ts';

const layout = { width: 960, left: 60, right: 60, narrow: false };
const killed = (atSec: number) => ({ atSec, names: ['1 leader killed', '1'] });
const led = (atSec: number) => ({ atSec, names: ['new leader', ''] });

it.each([
  { title: 'a single mark', marks: [killed(30)], names: ['1 leader killed'] },
  { title: 'marks far apart', marks: [killed(10), led(40)], names: ['1 leader killed', 'new leader'] },
  { title: 'marks close together', marks: [killed(30), killed(35), led(36)], names: ['1 leader killed', '1', ''] },
  { title: 'a mark next to an existing label', marks: [killed(4)], names: ['1'] },
])('event labels above a timeline chart are shortened only where they would overlap: $title', ({ marks, names }) => {
  expect(fittingNames(marks, { layout, endSec: 60, taken: [{ atSec: 1, name: 'warm-up' }] })).toEqual(names);
});
