import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { linearAxis, logAxis, niceStep } from '../../src/report/charts/axes.ts';
import { spread } from '../../src/report/charts/line.ts';
import { commandLine, escapeHtml, html, jsonBlock, prose, trusted } from '../../src/report/markup.ts';
import { memberNames } from '../../src/report/words.ts';
import { textTable, wrapText } from '../../src/report/text.ts';
import { workloadFacts } from '../../src/report/sections/setting.ts';
import { sampleResult } from '../tools/sample-result.ts';

describe('the html template tag', () => {
  it.each([
    { what: 'text escaped', markup: html`<b>${'<i>&"\''}</b>`, text: '<b>&lt;i&gt;&amp;&quot;&#39;</b>' },
    { what: 'numbers', markup: html`${1}${0}`, text: '10' },
    { what: 'null and false as nothing', markup: html`a${null}${false}b`, text: 'ab' },
    { what: 'lists', markup: html`${['<', html`<br />`, [1]]}`, text: '&lt;<br />1' },
    { what: 'trusted markup unescaped', markup: html`${trusted('<hr>')}`, text: '<hr>' },
  ])('renders $what', ({ markup, text }) => expect(markup.text).toBe(text));

  it('escapes every character that could end a text node, an attribute or a script', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        expect(escapeHtml(text)).not.toMatch(/[<>"']|[^\P{Cc}\n\t]/u);
        const [, json = ''] =
          /^<script type="application\/json">([^<]*)<\/script>$/.exec(jsonBlock({ [text]: text }).text) ?? [];
        expect(JSON.parse(json)).toEqual({ [text]: text });
      }),
    );
  });
});

describe('non-breaking spaces in prose', () => {
  it.each([
    { text: '10 ms in 3 s', kept: '10\u00a0ms in 3\u00a0s' },
    { text: '2 servers', kept: '2 servers' },
    { text: '0.3 % of 8 GiB', kept: '0.3\u00a0% of 8\u00a0GiB' },
  ])('are put only between a number and its unit: $text', ({ text, kept }) => expect(prose(text)).toBe(kept));
});

describe('commandLine', () => {
  it('keeps the text of the command unchanged, so that it can be copied', () => {
    const line = "bench run 'a  b' --x=<1>";
    expect(commandLine(line).text.replace(/<[^>]+>/g, '')).toBe(escapeHtml(line));
  });
});

describe('chart axes', () => {
  for (const { rough, step } of [
    { rough: 0.7, step: 1 },
    { rough: 1.2, step: 2 },
    { rough: 30, step: 50 },
    { rough: 61, step: 100 },
    { rough: 0, step: 1 },
  ])
    it(`a computed tick interval of ${rough} is rounded up to ${step}`, () => expect(niceStep(rough)).toBe(step));

  it.each([
    { values: [2, 40], min: 2, max: 50 },
    { values: [10, 100], min: 10, max: 100 },
    { values: [0.3], min: 0.2, max: 0.5 },
    { values: [5], min: 5, max: 10 },
    { values: [], min: 1, max: 10 },
  ])('a logarithmic axis for the values $values has a non-empty range that covers them', ({ values, min, max }) => {
    const axis = logAxis(values, String);
    expect(axis['max']).toBeGreaterThan(axis['min'] as number);
    if (values.length > 0) expect(axis).toMatchObject({ min, max });
  });

  it('a linear axis ends on a multiple of its step', () => {
    fc.assert(
      fc.property(fc.double({ min: 1e-6, max: 1e12, noNaN: true }), (max) => {
        const axis = linearAxis({ max, format: String });
        const steps = (axis['max'] as number) / (axis['interval'] as number);
        expect(axis['max']).toBeGreaterThanOrEqual(max * (1 - 1e-9));
        expect(Math.abs(steps - Math.round(steps))).toBeLessThan(1e-6);
        expect(steps).toBeLessThanOrEqual(4);
      }),
    );
  });
});

describe('spreading overlapping chart labels apart', () => {
  it('keeps their order and a minimum distance, and stays inside the plot when there is room', () => {
    fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 100, noNaN: true }), { maxLength: 7 }), (wanted) => {
        const placed = spread(wanted, 100);
        const order = wanted.map((_, i) => i).sort((a, b) => wanted[a]! - wanted[b]! || a - b);
        for (const [at, i] of order.entries()) {
          if (at > 0) expect(placed[i]! - placed[order[at - 1]!]!).toBeGreaterThanOrEqual(13 - 1e-9);
          expect(placed[i]!).toBeLessThanOrEqual(100);
        }
      }),
    );
  });
});

describe('terminal text', () => {
  it('is wrapped with a hanging indent after its prefix', () => {
    expect(wrapText('PASS  ', 'one two three', 14)).toEqual(['PASS  one two', '      three']);
  });

  it('is aligned in table columns', () => {
    const columns = [
      { title: 'a', align: 'left' },
      { title: 'b', align: 'right' },
    ] as const;
    expect(
      textTable(columns, [
        ['long', '1'],
        ['x', '22'],
      ]),
    ).toEqual(['a      b', 'long   1', 'x     22']);
  });
});

describe('the report describes the phases, keys and values of a workload in words', () => {
  const { workload } = sampleResult('pass');
  const facts = (changes: object): Readonly<Record<string, string>> =>
    Object.fromEntries(workloadFacts({ ...workload, ...changes }));
  const phase = (changes: object): string => facts({ phases: [{ ...workload.phases[1]!, ...changes }] })['measure']!;

  it.each([
    { said: phase({}), words: 'open loop, 150/s, evenly spaced, for 1 min, put' },
    {
      said: phase({ arrival: { model: 'closed' }, durationMs: null, count: 500 }),
      words: 'closed loop, at most 500 requests, put',
    },
    {
      said: phase({ arrival: { model: 'open', spacing: 'poisson', fromPerSec: 1, toPerSec: 9 } }),
      words: 'open loop, 1/s to 9/s, Poisson arrivals, for 1 min, put',
    },
    {
      said: phase({
        mix: [
          { op: 'put', weight: 1 },
          { op: 'range', weight: 3, serializable: true, limit: 0, span: 'prefix' },
        ],
      }),
      words: 'open loop, 150/s, evenly spaced, for 1 min, put 25 %, serializable range of a prefix 75 %',
    },
    {
      said: phase({ mix: [{ op: 'txn', weight: 1, puts: 2 }] }),
      words: 'open loop, 150/s, evenly spaced, for 1 min, txn of 2 puts',
    },
    { said: facts({})['keys'], words: '256 B after the prefix, a new random key for every put' },
    {
      said: facts({ preload: 9, keys: { ...workload.keys, count: 1000, order: 'zipfian' } })['keys'],
      words: '256 B after the prefix, 1,000 keys, zipfian (theta 0.99), 9 preloaded',
    },
    { said: facts({ values: { kind: 'uniform', minBytes: 10, maxBytes: 2048 } })['values'], words: '10 B to 2 KiB' },
  ])('such as $words', ({ said, words }) => expect(said).toBe(words));
});

describe('the short member names in a report', () => {
  it.each([
    { endpoints: ['https://10.0.0.5:2379', 'https://10.0.1.5:2379'], names: ['10.0.0.5', '10.0.1.5'] },
    { endpoints: ['http://127.0.0.1:2379', 'http://127.0.0.1:2381'], names: [':2379', ':2381'] },
    { endpoints: ['http://a.example.com:2379', 'http://b.x.example.com:2379'], names: ['a', 'b.x'] },
    { endpoints: ['http://a.example.com:1', 'http://b.example.com:2'], names: ['a:1', 'b:2'] },
    { endpoints: ['http://[::1]:2379', 'http://[::2]:2379'], names: ['[::1]', '[::2]'] },
    {
      endpoints: ['http://ip-10-0-12-115:2379', 'http://ip-10-0-12-116:2379'],
      names: ['…10-0-12-115', '…10-0-12-116'],
    },
    { endpoints: ['http://localhost:2379'], names: ['localhost'] },
  ])('are $names for the endpoints $endpoints', ({ endpoints, names }) =>
    expect(memberNames(endpoints)).toEqual(names),
  );
});
