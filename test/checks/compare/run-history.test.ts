import { expect, it } from 'vitest';
import { historyAnswer, keyedRuns, seriesOf } from '../../../src/checks/compare/run-history.ts';
import { renderHistoryPage } from '../../../src/report/history-page.ts';
import { searchedNodes } from '../../tools/sample-comparisons.ts';
import { sampleResult } from '../../tools/sample-result.ts';

const sample = sampleResult('two-targets');
const [target] = sample.targets;
const [round] = sample.rounds.filter((each) => each.target === target!.name);

/** One round on the `day`th, with `factor` times the usual rate. */
function runOn(day: number, factor: number) {
  const phases = round!.phases.map((phase) => {
    return { ...phase, completed: Math.round(phase.completed * factor * (1 + (day % 3) / 100)) };
  });
  const server = { ...round!.server, version: factor < 1 ? '3.6.4' : '3.5.21' };
  const date = `2026-03-${String(day).padStart(2, '0')}`;
  const result = { ...sample, targets: [target!], rounds: [{ ...round!, server, phases }] };
  return keyedRuns(`run-${date}`, { ...result, startedAt: `${date}T03:00:00.000Z` });
}

it('the run history names the run at which a regression began, and what changed with that run', () => {
  const days = Array.from({ length: 12 }, (_, i) => 12 - i);
  const series = seriesOf(days.flatMap((day) => runOn(day, day > 7 ? 0.7 : 1)));
  const answer = historyAnswer(series);
  expect(answer).toMatchObject({
    word: 'WORSE',
    meaning: expect.stringMatching(/has been worse since run-2026-03-08: [\d,]+\/s instead of/) as unknown,
    facts: [
      'changed at the same time: server version 3.6.4 instead of 3.5.21',
      expect.stringMatching(/^the change is significant: \d+ of 2,000 random orderings/),
    ],
  });
  expect(renderHistoryPage(answer, series, 'bench').match(/<svg class="wide"/g)).toHaveLength(1);
});

it('the run history has a separate series for each target of a run', () => {
  expect(seriesOf(keyedRuns('run', sample)).map(({ runs }) => runs.length)).toEqual([1, 1]);
});

it.each([
  { what: 'one run', factors: [1], tone: 'unsure', says: 'too few runs' },
  { what: 'two runs', factors: [1, 0.5], tone: 'unsure', says: 'too few runs' },
  { what: 'ten steady runs', factors: Array<number>(10).fill(1), tone: 'pass', says: 'no significant change' },
  { what: 'ten noisy runs', factors: [1, 2, 1, 2, 1, 2, 1, 2, 1, 2], tone: 'unsure', says: 'not sure yet whether' },
  {
    what: 'a drop in the last of ten',
    factors: [...Array<number>(9).fill(1), 0.5],
    tone: 'unsure',
    says: 'may have regressed',
  },
])('the HTML page of a run history with $what says $says, and is styled as $tone', ({ factors, tone, says }) => {
  const series = seriesOf(factors.flatMap((factor, i) => runOn(i + 1, factor)));
  const answer = historyAnswer(series);
  expect(answer.meaning).toContain(says);
  expect(renderHistoryPage(answer, series, 'bench')).toContain(`class="verdict ${tone}"`);
});

it('the run history puts searches over the same parameter in one series, whatever value they found', () => {
  const series = seriesOf([1_000, 2_300].flatMap((nodes) => keyedRuns(String(nodes), searchedNodes(nodes))));
  expect(series).toMatchObject([{ figure: 'nodes', unit: 'count' }]);
  expect(series[0]!.runs.map(({ shown }) => shown).sort()).toEqual(['1,000 nodes', '2,300 nodes']);
});
