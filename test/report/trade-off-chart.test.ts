/** The labels in the chart of variants are placed so that they overlap no bar and no other label. */
import { expect, it } from 'vitest';
import { tradeOffChart } from '../../src/report/charts/trade-off-chart.ts';

const axes = { x: { title: 'puts per second', unit: 'count' }, y: { title: 'p99', unit: 'ms' } } as const;

it('the throughput-versus-latency chart puts each label at the height of its own bar, on a side that is free', () => {
  const point = { chosen: false, low: 100, high: 900, x: 500 };
  const { text } = tradeOffChart({
    ...axes,
    points: [
      { ...point, name: 'upper', y: 100 },
      { ...point, name: 'lower', y: 92 },
    ],
  });
  const placeOf = (name: string) =>
    new RegExp(`translate\\(([\\d.]+) ([\\d.]+)\\)"[^>]*>${name}<`).exec(text)!.slice(1).map(Number);
  const [upper, lower] = [placeOf('upper'), placeOf('lower')];
  expect(lower[1]! - upper[1]!).toBeGreaterThan(0);
  expect(lower[1]! - upper[1]!).toBeLessThan(13);
  expect(upper[0]! - lower[0]!).toBeGreaterThan(500);
});
