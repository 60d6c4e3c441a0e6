/** Tests the layout of the live views with sizes and names that would be slow to set up in real clusters. */
import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { asAscii, clipped, sparkline } from '../../src/report/live/layout.ts';
import { memberLines, type ShownMember } from '../../src/report/live/member-lines.ts';
import { type Entry, type TopFrame, topScreen, topText } from '../../src/report/live/top-frame.ts';

function member(name: string, changes: Partial<ShownMember> = {}): ShownMember {
  return {
    ...{ id: name, name, role: 'follower', version: '3.6.4', isStale: false, ageMs: 10, gap: null },
    ...{ writesPerSec: 15_000, readsPerSec: 1_480, errorsPerSec: 0, appliedPerSec: 15_000, fsyncP99Ms: 84.5 },
    ...{ databaseBytes: 1.5e9, quotaBytes: 2 ** 31, appliedIndex: 1, behind: 340, cpuCores: 1.2, memoryBytes: 3e9 },
    history: [{ writesPerSec: 1, fsyncP99Ms: 2 }],
    ...changes,
  };
}

function frameOf(members: readonly ShownMember[], findings = 0): TopFrame {
  const entry = (i: number): Entry => ({
    atMs: 0,
    id: 'x',
    status: 'fail',
    members: [],
    words: `#${i}${' word'.repeat(40)}`,
  });
  return {
    ...{ atMs: 0, source: 'local', verdict: 'FAIL', meaning: 'unhealthy', impact: null, events: [], traffic: null },
    members,
    findings: Array.from({ length: findings }, (_, i) => entry(i)),
  };
}

const textOf = (lines: readonly { readonly text: string }[]): string => lines.map(({ text }) => text).join('\n');
const hosts = (count: number): ShownMember[] =>
  Array.from({ length: count }, (_, i) => member(`etcd-ip-10-0-1-${i}.eu-west-1.compute.internal`));

describe('the live cluster view in a terminal of 80 columns by 24 rows', () => {
  it.each([1, 3, 5, 7])('shows every member of a %i-member cluster with long names, and all four findings', (count) => {
    const lines = topScreen(frameOf(hosts(count), 4), { columns: 79, rows: 24 });
    expect(lines).toHaveLength(24);
    const rows = lines.filter(({ text }) => /^etcd-ip-10-0-1-\d +follower +15,000 .*84\.5 ms/.test(text));
    expect(rows).toHaveLength(count);
    expect(Math.max(...rows.map(({ text }) => stringWidth(text)))).toBeLessThan(80);
    expect(textOf(lines).match(/#\d/g)).toHaveLength(4);
  });

  it('shows how many findings do not fit, and the plain text output has them all', () => {
    const frame = frameOf(hosts(7), 20);
    const screen = textOf(topScreen(frame, { columns: 79, rows: 24 }));
    expect(screen.match(/#\d+/g)!.length + Number(/^(\d+) more/m.exec(screen)![1])).toBe(20);
    expect(textOf(topText(frame)).match(/#\d+/g)).toHaveLength(20);
  });
});

it('the live view keeps the traffic rates on the screen next to a long prefix', () => {
  const rates = { writesPerSec: 1_234, createsPerSec: 1, deletesPerSec: 1, bytesPerSec: 1e6, share: 0.5 };
  const prefixes = ['/app/', '/x'.repeat(100)].map((prefix) => ({ prefix, isKind: false, ...rates }));
  const writes = { words: '', remedy: null, commands: [], note: null, prefixes, keys: [] };
  const frame = { ...frameOf(hosts(3)), traffic: { atMs: 0, writes, clients: undefined } };
  const rows = topScreen(frame, { columns: 79, rows: 24 }).filter(({ text }) => text.endsWith('50 %'));
  expect(rows.map(({ text }) => stringWidth(text))).toEqual([79, 79]);
});

it.each([1, 2, 5, 12])('the live view draws exactly one line per row in a tiny square terminal of size %i', (cells) =>
  expect(topScreen(frameOf(hosts(3), 2), { columns: cells, rows: cells })).toHaveLength(cells),
);

it('the live view aligns the columns after names with double-width characters', () => {
  const [, ...lines] = memberLines([member('节点一'), member('cp2')], { columns: Infinity, rows: Infinity });
  expect(new Set(lines.map(({ text }) => stringWidth(text))).size).toBe(1);
  expect(new Set(lines.map(({ text }) => asAscii(text).length)).size).toBe(1);
});

it.each([
  ['an ANSI escape sequence', '\x1b[2J'],
  ['an 8-bit CSI sequence', '\x9b2J'],
  ['a carriage return', '\r'],
  ['a line feed', '\n'],
  ['a Unicode line separator', '\u2028'],
  ['a right-to-left override', '\u202e'],
])('the live view replaces %s with printable text', (_, sequence) =>
  expect(clipped(`a${sequence}b`, 80)).toMatch(/^a\?[ -~]*b$/),
);

for (const { values, floor, bars } of [
  { values: [0, 5, 10], floor: 1, bars: ' ▁▅█' },
  { values: [1, null, 1], floor: 100, bars: ' ▁ ▁' },
  { values: [99, 0, 0, 0, 1], floor: 1, bars: '▁▁▁█' },
])
  it(`the values ${JSON.stringify(values)} are drawn as the four-column sparkline "${bars}"`, () =>
    expect(sparkline(values, 4, floor)).toBe(bars));
