/** Renders what many saved runs say together as one HTML file, without a script. */
import type { Answer } from '../checks/answer.ts';
import type { RunSeries } from '../checks/compare/run-history.ts';
import { verdictSection } from './answer-html.ts';
import { sentence } from './answer-words.ts';
import { historyChart } from './charts/history-chart.ts';
import { html, type Markup, prose } from './markup.ts';
import { num, part, table } from './page-parts.ts';
import { pageHead } from './style.ts';
import { minute } from './words.ts';

/** A complete document, UTF-8. `writtenBy` is the tool with its version. */
export function renderHistoryPage(answer: Answer, series: readonly RunSeries[], writtenBy: string): string {
  const page = html`<html lang="en">
    ${pageHead(answer.meaning, "'none'")}
    <body>
      <div class="bar">
        <span><b>bench report</b></span>
      </div>
      <main>${verdictSection(answer)} ${series.map((each, place) => seriesSection(each, place, answer.meaning))}</main>
      <footer><p>Written by ${writtenBy}. A dot is a run, and a line the median between two changes.</p></footer>
    </body>
  </html>`;
  return `<!doctype html>\n${page.text}\n`;
}

/** `told`: what the page begins with. */
function seriesSection(
  { workload, target, figure, unit, runs, changes }: RunSeries,
  place: number,
  told: string,
): Markup {
  const values = runs.map(({ value }) => value);
  const ends = [0, ...changes.map(({ at }) => at), runs.length];
  const levels = changes.flatMap(({ before, after }, i) => [
    ...(i === 0 ? [{ from: 0, to: ends[1]!, value: before }] : []),
    { from: ends[i + 1]!, to: ends[i + 2]!, value: after },
  ]);
  const changed = new Set(changes.map(({ at }) => at));
  return html`<section>
    <h2>${workload} on ${target}: ${figure}</h2>
    ${changes
      .filter(({ words }) => words !== told)
      .map(({ words, details }) =>
        [words, ...details].map((each) => html`<p class="lead">${prose(sentence(each, [workload]))}</p>`),
      )}
    ${historyChart({
      id: `history-${place}`,
      label: `${figure} of ${runs.length} runs, from ${runs[0]!.shown} to ${runs.at(-1)!.shown}`,
      unit,
      values,
      days: runs.map(({ startedAt }) => startedAt.slice(0, 10)),
      levels,
    })}
    ${part(
      'Runs',
      table(
        ['run', 'started', num(figure), 'server'],
        runs.map(({ name, startedAt, shown, setting }, i) => {
          const cells = [name, minute(startedAt), shown, setting['server version'] ?? ''];
          return { kind: changed.has(i) ? 'chosen' : '', cells };
        }),
      ),
    )}
  </section>`;
}
