/** Moments that all charts of a timeline mark: events of a drill, and new leaders. The first chart names them. */
import type { EChartsCoreOption } from 'echarts/core';
import { type Layout, textWidth } from './svg.ts';

export interface TimeMark {
  readonly atSec: number;
  /** From the longest to the shortest: the one for which there is room is shown. */
  readonly names: readonly string[];
  readonly color: string;
  readonly dash?: boolean;
  /** Its name stands in a row above the others, so that a new leader has its name beside the event that made it. */
  readonly above?: boolean;
}

const fontSize = 11;
/** px between two names. */
const gapPx = 6;

interface Span {
  readonly fromPx: number;
  readonly toPx: number;
}

/** Vertical lines. `taken` are names that stand there anyway. */
export function markLines(marks: readonly TimeMark[], place: Place | null): readonly EChartsCoreOption[] {
  const names = place === null ? [] : namesInRows(marks, place);
  return marks.map(({ atSec, color, dash = false, above = false }, i) => ({
    xAxis: atSec,
    lineStyle: { color, width: 1.25, type: dash ? 'dashed' : 'solid' },
    label: {
      show: (names[i] ?? '') !== '',
      position: 'end',
      distance: above ? 4 + rowPx : 4,
      formatter: () => names[i] ?? '',
      color,
      fontSize,
      fontFamily: 'inherit',
    },
  }));
}

/** px between the two rows of names. */
export const rowPx = 15;

interface Place {
  readonly layout: Layout;
  readonly endSec: number;
  readonly taken: readonly NamedTime[];
}

function namesInRows(marks: readonly TimeMark[], place: Place): readonly string[] {
  const [upper, lower] = [true, false].map((row) => marks.filter(({ above = false }) => above === row));
  const named = new Map([
    ...fittingNames(upper!, { ...place, taken: [] }).map((name, i) => [upper![i], name] as const),
    ...fittingNames(lower!, place).map((name, i) => [lower![i], name] as const),
  ]);
  return marks.map((mark) => named.get(mark)!);
}

export interface NamedTime {
  readonly atSec: number;
  readonly name: string;
}

/**
 * For each mark the longest name that touches no other. If all have room for a name of the same length, they get that. Else
 * the marks that come first choose first.
 */
export function fittingNames(
  marks: readonly Pick<TimeMark, 'atSec' | 'names'>[],
  { layout, endSec, taken }: Place,
): readonly string[] {
  const spanOf = ({ atSec, name }: NamedTime): Span => {
    const middle = layout.left + (atSec / endSec) * (layout.width - layout.left - layout.right);
    const half = name === '' ? 0 : (textWidth(name, fontSize) + gapPx) / 2;
    return { fromPx: middle - half, toPx: middle + half };
  };
  const fits = (name: NamedTime, others: readonly NamedTime[]): boolean => {
    const { fromPx, toPx } = spanOf(name);
    const isFree = (other: Span): boolean => toPx <= other.fromPx || fromPx >= other.toPx;
    return fromPx >= 0 && toPx <= layout.width && others.map(spanOf).every(isFree);
  };
  const levels = Math.max(0, ...marks.map(({ names }) => names.length - 1));
  for (let level = 0; level < levels; level++) {
    const alike = marks.map(({ atSec, names }): NamedTime => ({ atSec, name: names[level] ?? names.at(-1) ?? '' }));
    if (alike.every((name, i) => fits(name, [...taken, ...alike.slice(0, i)]))) return alike.map(({ name }) => name);
  }
  const chosen = marks.map(({ atSec, names }): NamedTime => ({ atSec, name: names.at(-1) ?? '' }));
  for (const [i, { atSec, names }] of marks.entries()) {
    const others = [...taken, ...chosen.filter(({ name }, other) => other !== i && name !== '')];
    chosen[i] = { atSec, name: names.find((name) => fits({ atSec, name }, others)) ?? '' };
  }
  return chosen.map(({ name }) => name);
}
