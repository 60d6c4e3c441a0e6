/** Renders /metrics, and reads the output back with the parser that scrapes real servers. */
import { describe, expect, it } from 'vitest';
import { parseExposition } from '../../src/metrics/exposition.ts';
import { MetricSet } from '../../src/metrics/metric-set.ts';
import { exponentialBounds, HistogramMeter } from '../../src/metrics/meters.ts';

function setAt(timeMs: { now: number }): MetricSet {
  return new MetricSet(() => timeMs.now);
}

describe('a metric set', () => {
  it('renders the values at the time of the scrape, sorted by name', async () => {
    const time = { now: 0 };
    const set = setAt(time);
    let puts = 0;
    set.gauge('b_now', 'A level.', () => puts * 2);
    set.counter('a_total', 'A count.', () => puts);
    puts = 21;
    const text = await set.render();
    expect(text.indexOf('a_total')).toBeLessThan(text.indexOf('b_now'));
    expect(text).toContain('# HELP a_total A count.\n# TYPE a_total counter\na_total 21\n');
    const parsed = parseExposition(text);
    expect([parsed.value('a_total'), parsed.value('b_now')]).toEqual([21, 42]);
    expect(parsed.type('b_now')).toBe('gauge');
  });

  it('caches its output for half a second', async () => {
    const time = { now: 0 };
    const set = setAt(time);
    let level = 1;
    set.gauge('level', 'A level.', () => level);
    expect(await set.render()).toContain('level 1');
    level = 2;
    time.now = 499;
    expect(await set.render()).toContain('level 1');
    time.now = 500;
    expect(await set.render()).toContain('level 2');
  });

  it('shares one rendering among concurrent scrapes', async () => {
    const set = setAt({ now: 0 });
    let reads = 0;
    set.gauge('level', 'A level.', () => ++reads);
    await Promise.all([set.render(), set.render(), set.render()]);
    expect(reads).toBe(1);
  });

  it('omits a vector that has no samples yet', async () => {
    const set = setAt({ now: 0 });
    set.vector('empty_total', 'counter', 'Nothing.', () => []);
    expect(await set.render()).toBe('');
  });

  it('writes HELP and TYPE only once for a large vector', async () => {
    const set = setAt({ now: 0 });
    const numbers = Array.from({ length: 1_000 }, (_, i) => i);
    set.vector('many_total', 'counter', 'Many.', () => numbers.map((i) => [{ nth: String(i) }, i]));
    const text = await set.render();
    expect(text.match(/# HELP/g)).toHaveLength(1);
    expect(text.match(/# TYPE/g)).toHaveLength(1);
    const parsed = parseExposition(text);
    expect(parsed.sampleCount).toBe(1_000);
    expect(parsed.value('many_total', { nth: '999' })).toBe(999);
  });

  it('rejects a name that is already registered', () => {
    const set = setAt({ now: 0 });
    set.counter('a_total', 'One.', () => 0);
    expect(() => set.counter('a_total', 'Two.', () => 0)).toThrow('already been registered');
  });

  it('escapes special characters in label values', async () => {
    const set = setAt({ now: 0 });
    set.vector('odd', 'gauge', 'Odd.', () => [[{ text: 'a"b\\c\nd' }, 1]]);
    expect(parseExposition(await set.render()).value('odd', { text: 'a"b\\c\nd' })).toBe(1);
  });
});

describe('the OpenMetrics output', () => {
  it('declares each family without the suffixes of its samples, and ends with # EOF', async () => {
    const set = new MetricSet(() => 0, 'openmetrics');
    set.counter('a_total', 'A count.', () => 3);
    set.info('b_info', 'A name.', [{ name: 'x' }]);
    const meter = new HistogramMeter([0.5, 1]);
    meter.observe(0.7);
    set.histogram('c_seconds', 'Time.', meter);
    expect((await set.render()).split('\n')).toEqual([
      ...['# HELP a A count.', '# TYPE a counter', 'a_total 3'],
      ...['# HELP b A name.', '# TYPE b info', 'b_info{name="x"} 1'],
      ...['# HELP c_seconds Time.', '# TYPE c_seconds histogram'],
      ...['c_seconds_bucket{le="0.5"} 0', 'c_seconds_bucket{le="1.0"} 1', 'c_seconds_bucket{le="+Inf"} 1'],
      ...['c_seconds_sum 0.7', 'c_seconds_count 1', '# EOF', ''],
    ]);
    expect(set.contentType).toMatch(/^application\/openmetrics-text; version=1\.0\.0/);
  });

  it('differs from the Prometheus text format, which renders an info metric as a gauge', async () => {
    const set = new MetricSet(() => 0);
    set.info('b_info', 'A name.', [{ name: 'x' }]);
    expect(await set.render()).toBe('# HELP b_info A name.\n# TYPE b_info gauge\nb_info{name="x"} 1\n');
  });
});

describe('a histogram', () => {
  for (const { value, le } of [
    { value: 0, le: 0.001 },
    { value: 0.001, le: 0.001 },
    { value: 0.0011, le: 0.002 },
    { value: 8.192, le: 8.192 },
    { value: 9, le: Infinity },
  ])
    it(`counts an observation of ${value} in the bucket le=${le}`, async () => {
      const meter = new HistogramMeter(exponentialBounds(0.001, 2, 14));
      meter.observe(value);
      const set = setAt({ now: 0 });
      set.histogram('took_seconds', 'Time.', meter);
      const histogram = parseExposition(await set.render()).histogram('took_seconds')!;
      const first = histogram.cumulative.findIndex((count) => count === 1);
      expect(histogram.bounds[first]).toBe(le);
      expect(histogram.sum).toBe(value);
    });

  it.each([
    { bounds: exponentialBounds(0.001, 2, 14), last: 8.192, length: 14 },
    { bounds: exponentialBounds(0.0001, 2, 20), last: 52.4288, length: 20 },
    { bounds: exponentialBounds(100, 2, 14), last: 819_200, length: 14 },
  ])('with $length bucket bounds that double from $bounds.0 has the last bound $last', ({ bounds, last, length }) => {
    expect(bounds).toHaveLength(length);
    expect(bounds.at(-1)).toBe(last);
  });
});
