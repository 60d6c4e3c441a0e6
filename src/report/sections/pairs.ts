/** The picture of a gate: how its pairs have narrowed the answer. */
import { formatShare } from '../../base/figures.ts';
import { ratioSoFar } from '../../bench/measure/always-valid.ts';
import { edgeOf, figureOf, type Paired, timesWords, valuesOf } from '../../checks/compare/pairs.ts';
import { pairsChart } from '../charts/pairs-chart.ts';
import { html, type Markup } from '../markup.ts';

export function pairsPicture(paired: Paired): Markup | null {
  const ratios = valuesOf(paired).map(([before, after]) => after / before);
  if (ratios.length === 0) return null;
  const soFar = ratios.map((_, i) => ratioSoFar(ratios.slice(0, i + 1))!);
  const { name, moreIsBetter } = figureOf(paired.workload);
  const title = `The ${name} of the new one, as a multiple of the old one's`;
  const limit = { value: edgeOf(paired), name: `${formatShare(paired.worseMax)} worse` };
  return html`<figure class="strip">
    <header>
      <h3>${title}</h3>
      <span>a dot for each pair, and what was sure after it; ${moreIsBetter ? 'higher' : 'lower'} is better</span>
    </header>
    ${pairsChart({ label: `${title}: ${timesWords(soFar.at(-1)!)}`, ratios, soFar, limit })}
  </figure>`;
}
