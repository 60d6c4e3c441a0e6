/** However long a log is, its length hides neither a problem nor a fatal line. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sum } from '../../../src/base/sum.ts';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import { forOthers } from '../../../src/checks/evidence/redaction.ts';
import type { Evidence } from '../../../src/collect/evidence.ts';
import { joinStories } from '../../../src/logs/story.ts';
import { renderCheck } from '../../../src/report/check-text.ts';
import { cases } from '../../tools/cases.ts';
import { directoriesIn, type Files, parseIncident, readStory } from '../../tools/recorded-cases.ts';
import { flood, floods, logLine, startMs, wordOf } from './log-lines.ts';

const recorded = directoriesIn('logs/recorded/incidents.tar.br');
const storyOf = (lines: readonly string[]) => readStory(new Map([['m.log', lines.join('\n')]]));
const summaryOf = (of: Evidence): string => renderCheck(judgeEvidence(of), { width: 100_000, all: false });
const rankOf = (files: Files): number =>
  ['PASS', 'WARNING', 'INCONCLUSIVE', 'FAIL'].indexOf(judgeEvidence({ story: readStory(files) }).verdict!);

describe('adding routine lines to a log never improves the verdict', () => {
  const timeOf = (line: string): number => Date.parse(/^\{"level":"\w+","ts":"([^"]+)"/.exec(line)?.[1] ?? '');
  const isTimed = (text: string): boolean => text.split('\n', 50).some((line) => timeOf(line) > 0);
  const problems = recorded.filter(([, files]) => [...files.values()].some(isTimed));

  it.each([
    {
      what: 'up to 500 extra info lines',
      kind: 'info',
      count: fc.integer({ min: 1, max: 500 }),
      numRuns: cases(30, 1_000),
    },
    {
      what: 'up to 1,500 extra warnings about slightly slow reads',
      kind: 'slowReads',
      count: fc.integer({ min: 1, max: 1_500 }),
      numRuns: cases(20, 1_000),
    },
    {
      what: '41,000 extra warnings about slightly slow reads',
      kind: 'slowReads',
      count: fc.constant(41_000),
      numRuns: cases(2, 50),
    },
  ] as const)('when a recorded incident log gets $what', ({ kind, count, numRuns }) => {
    const property = fc.property(fc.nat(), fc.nat(), fc.nat(), count, (incident, file, place, length) => {
      const [title, files] = problems[incident % problems.length]!;
      const logs = [...files].filter(([, text]) => isTimed(text));
      const [name, text] = logs[file % logs.length]!;
      const lines = text.split('\n');
      const places = lines.flatMap((line, i) => (timeOf(line) > 0 ? i : []));
      const at = places[place % places.length]!;
      const added = Array.from({ length }, (_, i) => floods[kind](timeOf(lines[at]!), i));
      const longer = new Map(files).set(name, [...lines.slice(0, at), ...added, ...lines.slice(at)].join('\n'));
      expect(rankOf(longer), `${title}, ${name}:${at}`).toBeGreaterThanOrEqual(rankOf(files));
    });
    fc.assert(property, { numRuns, endOnFailure: true });
  });

  it('if the lines are small reads with the same key prefix as a large read', () => {
    const read = (atMs: number, bytes: number): string => floods.slowReads(atMs, 0).replace('size:50', `size:${bytes}`);
    const { causes } = judgeEvidence({ story: storyOf([read(startMs, 50), read(startMs + 1, 90e6)]) });
    expect(causes.map(({ trouble }) => trouble)).toContain('large-reads');
  });
});

describe('a flood of log lines', () => {
  const length = 45_000;
  const alarm = logLine(startMs + length * 200, 'warn', 'alarm raised', { alarm: 'NOSPACE', from: 'a1a1a1a1a1a1' });

  it.each([
    ['slow-read warnings', 'slowReads', false],
    ['rejected client connections', 'clients', false],
    ['different unknown warnings', 'unknown', true],
  ] as const)(
    'with 45,000 %s is counted in bounded memory, and a NOSPACE alarm in the last line is still reported',
    (_, kind, isCut) => {
      const story = storyOf([...flood(kind, length), alarm]);
      const { entries } = story.members[0]!;
      expect(entries.length).toBeLessThan(20_000);
      expect(sum(entries, ({ count }) => count) + (story.droppedEvents ?? 0)).toBe(length + 1);
      const { verdict, causes, cuts = [] } = judgeEvidence({ story });
      expect([verdict, causes[0]?.trouble, cuts.length > 0]).toEqual(['FAIL', 'quota', isCut]);
    },
  );

  it.each([
    ['60,000 restarts of one member', 'restarts', 60_000],
    ['the starts of 501 different members', 'members', 501],
  ] as const)('with %s makes the log reader drop the oldest events, and report how many', (_, kind, count) => {
    const { members, droppedEvents } = storyOf(flood(kind, count));
    const kept = members.flatMap(({ lives }) => lives);
    expect(kept.at(-1)!.toMs).toBe(startMs + (count - 1) * 200);
    expect(droppedEvents).toBe(count - kept.length);
  });

  it('of slightly slow reads is a warning, unless they are spread over weeks', () => {
    const spread = Array.from({ length: 2_000 }, (_, i) => floods.slowReads(startMs + i * 600_000, i));
    const verdicts = [flood('slowReads', 2_000), spread].map((log) => judgeEvidence({ story: storyOf(log) }).verdict);
    expect(verdicts).toEqual(['WARNING', 'PASS']);
  });
});

describe('a fatal log line', () => {
  const clusters = directoriesIn('incidents/cases.tar.br').flatMap(([, files]) => files.get('evidence.json') ?? []);
  const forms: readonly ((atMs: number, word: string) => string)[] = [
    (atMs, word) => logLine(atMs, 'fatal', `the ${word} broke`),
    (atMs, word) => logLine(atMs, 'panic', 'failed to save', { error: `${word}: no space left on device` }),
    (atMs, word) => logLine(atMs, 'fatal', 'discovery failed', { error: `no ${word}` }),
    (_, word) => `panic: etcd lost its ${word}`,
  ];
  const sequels = { none: 0, info: 50, restarts: 3, slowReads: 50 };
  const crash = fc.record({
    form: fc.constantFrom(...forms),
    sequel: fc.constantFrom(...(Object.keys(sequels) as (keyof typeof sequels)[])),
  });

  it('always appears in the summary: alone, with other logs, and with an unrelated live cluster', () => {
    const inputs = [fc.array(crash, { minLength: 1, maxLength: 6 }), fc.nat(), fc.boolean(), fc.boolean()] as const;
    const property = fc.property(...inputs, (crashes, pick, hasOthers, isLive) => {
      const words = crashes.map((_, i) => `zz${wordOf(i)}zz`);
      const lines = crashes.flatMap(({ form, sequel }, i) => {
        const atMs = startMs + i * 3_600_000;
        return [form(atMs, words[i]!), ...(sequel === 'none' ? [] : flood(sequel, sequels[sequel], atMs + 1_000))];
      });
      const others = hasOthers ? recorded[pick % recorded.length]![1] : [];
      const story = readStory(new Map([...others, ['named.log', lines.join('\n')]]));
      const of = { ...(isLive && parseIncident(clusters[pick % clusters.length]!)), story };
      const summary = summaryOf(of);
      for (const word of words) expect(summary).toContain(word);
      if (!isLive) expect(summary).not.toMatch(/^PASS/);
    });
    fc.assert(property, { numRuns: cases(40, 2_000) });
  });

  it('is kept when a flood drops the oldest events, and when logs are merged', () => {
    const story = storyOf([forms[0]!(startMs, 'gizmo'), ...flood('members', 600, startMs + 1_000)]);
    expect(summaryOf({ story: joinStories([storyOf(flood('info', 5)), story]) })).toContain('the gizmo broke');
  });

  it('is masked in a bundle, like other log text', () => {
    const shared = forOthers({ story: storyOf([forms[0]!(startMs, 'gizmo at 10.9.8.7')]) });
    expect(JSON.stringify(shared)).not.toMatch(/gizmo|10\.9\.8\.7/);
  });
});
