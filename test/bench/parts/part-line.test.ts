import { describe, expect, it } from 'vitest';
import { partLines, readParts } from '../../../src/bench/parts/part-line.ts';
import type { PartReport } from '../../../src/bench/parts/part-report.ts';
import { samplePart } from '../../tools/sample-parts.ts';

const reports = [1, 2, 3].map((part) => samplePart(part, 3));
const printed = reports.map(partLines);
const [first, second, third] = printed as [string, string, string];

/** What the reader gives back. */
const read = (text: string) => readParts(text, 'the log');
const partsIn = (text: string): readonly number[] => read(text).reports.map(({ part }) => part);

/** Each line of a part with something around it. */
const each = (text: string, wrap: (line: string, at: number) => string): string =>
  text.trimEnd().split('\n').map(wrap).join('\n');

describe('the log lines in which the processes (parts) of a distributed load report their results', () => {
  it('contain everything that the load generator threads measured', () => {
    const found = read(printed.join(''));
    expect(found).toMatchObject({ runId: '7f3a', parts: 3, unreadable: new Map() });
    const phasesOf = (all: readonly PartReport[]) => all.map(({ phases }) => phases);
    expect(phasesOf(found.reports)).toEqual(phasesOf(reports));
    expect(found.reports.map(({ result }) => result)).toEqual(reports.map(({ result }) => result));
  });

  it('are shorter than 8,000 characters', () => {
    const lengths = printed.flatMap((text) => text.split('\n').map(({ length }) => length));
    expect(lengths.length).toBeGreaterThan(6);
    expect(Math.max(...lengths)).toBeLessThan(8_000);
  });

  it.each([
    { of: 'kubectl logs --prefix', wrap: (line: string, at: number) => `[pod/bench-xl-7f3a-${at}/bench] ${line}` },
    { of: 'kubectl logs --timestamps, with CRLF', wrap: (line: string) => `2026-03-01T10:00:00.123456789Z ${line}\r` },
    { of: 'journalctl', wrap: (line: string) => `Mar 01 10:00:00 host-a bench[311]: ${line}` },
    {
      of: 'the JSON log driver of Docker',
      wrap: (line: string) => JSON.stringify({ log: `${line}\n`, stream: 'stdout' }),
    },
    { of: 'a terminal with colours', wrap: (line: string) => `\u001b[32mbench\u001b[0m | \u001b[1m${line}\u001b[0m` },
  ])('are found in the output of $of', ({ wrap }) => {
    expect(partsIn(`a line before\n${each(printed.join(''), wrap)}\nbench: the end\n`)).toEqual([1, 2, 3]);
  });

  it('count once, in any order, even if they are duplicated or come from a restarted part', () => {
    const lines = printed.join('').split('\n').reverse().join('\n');
    const startedLate = partLines({ ...reports[1]!, phases: reports[1]!.phases.slice(0, 1) });
    const found = read(startedLate + lines + printed.join(''));
    expect(found.reports.map(({ part, phases }) => [part, phases.length])).toEqual([1, 2, 3].map((part) => [part, 2]));
  });

  it('reveal which part is corrupt, unless a second copy is intact', () => {
    const cut = each(second, (line, at) => (at === 0 ? line.slice(0, 4_000) : line));
    const count = second.split('\n').length - 1;
    const found = read(first + cut + third);
    expect(found.reports.map(({ part }) => part)).toEqual([1, 3]);
    expect([...found.unreadable]).toEqual([[2, `1 of its ${count} lines is missing or corrupt`]]);
    expect(partsIn(`${first}${cut}\n${second}`)).toEqual([1, 2]);
  });

  it.each([
    { what: 'no result lines', text: 'etcd is up\n', words: 'the log has no line that begins with "bench-part"' },
    { what: 'only truncated lines', text: each(first, (line) => line.slice(0, 1_000)), words: 'corrupt or truncated' },
    {
      what: 'lines from different runs',
      text: first + partLines({ ...reports[1]!, runId: '81bc' }),
      words: '7f3a (3 parts) and 81bc',
    },
    {
      what: 'a line from a newer version',
      text: first.replace(/^bench-part \d+ \S+/, 'bench-part 99 7.1.0'),
      words: 'written by quorumbench 7.1.0',
    },
  ])('are rejected if the log has $what', ({ text, words }) => {
    expect(() => read(text)).toThrow(words);
  });
});
