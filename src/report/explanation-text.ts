/** What `bench explain` prints. */
import { capital, formatList } from '../base/figures.ts';
import type { ExplainedCheck, Explanation } from '../checks/explain.ts';
import { printable, wrapText } from './text.ts';

/** Ends with a newline. */
export function renderExplanation(explanation: Explanation, width: number): string {
  const lines = paragraphsOf(explanation).flatMap((text) => wrapText('', text, width));
  return printable(`${[...lines, ...procedureLines(explanation, width)].join('\n')}\n`);
}

function procedureLines({ procedure }: Explanation, width: number): readonly string[] {
  if (procedure === null) return [];
  const steps = procedure.steps.flatMap(({ text, commands }, i) => [
    ...wrapText(`${i + 1}. `, text, width),
    ...(commands === undefined ? [] : ['', commands.trimEnd().replace(/^/gm, '     '), '']),
  ]);
  return ['', `${procedure.title}:`, ...steps];
}

function paragraphsOf(explanation: Explanation): readonly string[] {
  const { checks, trouble } = explanation;
  if (checks.length === 0) return meaningOf(explanation);
  const blocks = [
    ...checks.map((each) => checkLines(each, explanation)),
    ...(trouble === null ? [] : [meaningOf(explanation)]),
  ];
  return blocks.flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]));
}

const subjects: Readonly<Record<string, string>> = { history: "cluster's last week", config: 'configuration' };

/** Without what its trouble says below. */
function checkLines(
  { id, of, title, threshold, source, why, remedy }: ExplainedCheck,
  below: Explanation,
): readonly string[] {
  return [
    `The check ${id} of a ${subjects[of] ?? of}: ${title}.`,
    `Limit: ${threshold}.${source === 'own' ? '' : ` Source: ${source}.`}`,
    ...(why === below.why ? [] : [why]),
    ...(remedy === null || remedy === below.remedy ? [] : [remedy]),
  ];
}

function meaningOf({ trouble, words, why, check, remedy, isHarmless, nearest }: Explanation): readonly string[] {
  if (trouble !== null) {
    const sure = check === null ? [] : [`To make sure: ${check}`];
    return [`${capital(words!)} (${trouble}).`, why!, ...sure, '', remedy!];
  }
  if (isHarmless) return ['A healthy etcd writes this, too: alone it is no trouble.'];
  const more = 'The log around it says more: bench check --log FILE';
  if (nearest.length === 0) return ['bench does not know this message.', more];
  return [
    `bench does not know this message. The nearest it knows: ${formatList(nearest)} (bench explain ${nearest[0]!}).`,
    more,
  ];
}
