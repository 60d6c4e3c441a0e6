/** The incidents of a period in the terminal and on the page. */
import { expect, it } from 'vitest';
import type { Answer, Incident } from '../../src/checks/answer.ts';
import { renderAnswerPage } from '../../src/report/answer-html.ts';
import { renderAnswer } from '../../src/report/answer-text.ts';

const at = (minutes: number): number => Date.parse('2026-03-09T20:00Z') + minutes * 60_000;
const span = (from: number, to: number): Pick<Incident, 'fromMs' | 'toMs'> => ({ fromMs: at(from), toMs: at(to) });
const names = ['cp1', '<b>cp2'];

const slowDisk: Incident = {
  ...{ ...span(30, 720), isOngoing: true, members: ['<b>cp2'], title: 'Slow disk', status: 'fail' },
  occurrences: [span(30, 45), span(630, 720)],
};
const noLeader: Incident = { ...span(239, 241), isOngoing: false, members: [], title: 'No leader', status: 'warn' };

function answerWith(...incidents: Incident[]): Answer {
  const causes = incidents.map(({ title, members }) => ({
    ...{ id: title, members, words: `cause of ${title}`, remedy: null, explains: [] },
    confidence: 'confirmed' as const,
  }));
  const lines = names.map((member) => ({ member, values: [1, null, 2, 400] }));
  const charts = [{ title: 'WAL fsync', unit: 'ms', lines } as const];
  return {
    ...{
      verdict: 'FAIL',
      exitCode: 1,
      meaning: 'incidents',
      checkedAt: null,
      facts: [],
      notes: ['the data has a gap'],
    },
    ...{ causes, findings: [], next: null, names },
    blocks: [{ kind: 'period', ...span(0, 720), incidents, charts }],
  };
}

const terminal = (answer: Answer): string => renderAnswer(answer, { width: 100, all: false });

it('the terminal report of a time period lists every incident in chronological order', () => {
  expect(
    terminal(answerWith(slowDisk, noLeader))
      .trimEnd()
      .split('\n')
      .slice(2, 6)
      .map((row) => row.split(/ {2,}/)),
  ).toEqual([
    ['start (UTC)', 'end', 'duration', 'incident', 'members'],
    ['2026-03-09 20:30', '20:45', '15 min', 'Slow disk', '<b>cp2'],
    ['2026-03-09 23:59', '2026-03-10 00:01', '2 min', 'No leader', 'all'],
    ['2026-03-10 06:30', 'ongoing', '1 h 30 min', 'Slow disk', '<b>cp2'],
  ]);
});

it('the terminal report of a time period describes ongoing incidents first, and then the others in chronological order', () => {
  const later: Incident = { ...noLeader, ...span(300, 301), title: 'Crash loop' };
  const ongoing: Incident = { ...noLeader, ...span(700, 720), title: 'OOM kill', isOngoing: true };
  expect(terminal(answerWith(later, noLeader, ongoing))).toMatch(/of OOM kill.*of No leader.*of Crash loop/s);
});

it('the terminal report of a time period does not repeat the time of a single incident', () => {
  expect(terminal(answerWith(noLeader))).not.toContain('start (UTC)');
});

it('the HTML report shows the timeline, causes, charts and gaps expanded, and escapes names', () => {
  const page = renderAnswerPage(answerWith(slowDisk, noLeader), 'bench');
  expect(page).toMatch(
    /The data has a gap.*Incidents by member.*2\. No leader.*10 Mar.*Cause of Slow disk.*WAL fsync/s,
  );
  expect(page).not.toMatch(/<details|<b>cp2|NaN/);
});
