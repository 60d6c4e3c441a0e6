/** What the evidence of a period does not cover. No data is neither an outage nor a pass. */
import type { PeriodEvidence } from '../../collect/prometheus/period.ts';
import { periodRules } from '../../troubles/rules.gen.ts';
import { text } from '../../troubles/text/period.gen.ts';
import type { Finding } from '../check.ts';
import { formatSpan } from './describe.ts';
import type { History, Span } from './history.ts';
import type { Outages } from './outages.ts';

export interface Coverage {
  /** Enough for a period without incidents to pass. */
  readonly isEnough: boolean;
  readonly notes: readonly string[];
}

const listedMax = 3;
const preciseStepSecondsMax = 30;

export function coverageOf(
  history: History,
  { failedQueries, warnings = [] }: PeriodEvidence,
  { blindSpots, findings }: Pick<Outages, 'blindSpots'> & { readonly findings: readonly Finding[] },
): Coverage {
  const { members, stepSeconds, scrapeSeconds } = history;
  const hasData = history.map((i) => members.some(({ series }) => (series.hasLeader?.[i] ?? null) !== null));
  const share = hasData.filter(Boolean).length / history.length;
  const gaps = history.spans((i) => !history.isScraped(i)).filter(({ from, to }) => to > from);
  const longest = <T>(all: readonly T[], spanOf: (item: T) => Span): readonly T[] =>
    all.toSorted((a, b) => history.seconds(spanOf(b)) - history.seconds(spanOf(a))).slice(0, listedMax);
  const blind = blindSpots.filter(({ span }) => span.to > span.from);
  const titlesOf = (isSkipped: boolean): readonly string[] =>
    findings
      .filter(({ status }) => (status === 'skip') === isSkipped)
      .map(({ id }) => text.areas[id as keyof typeof text.areas]);
  const notes = [
    ...warnings.slice(0, 1).map((warning) => text.coverage.partial({ warning })),
    ...(gaps.length === 0
      ? []
      : [
          text.coverage.gaps({
            times: longest(gaps, (span) => span).map((span) => formatSpan(history, span)),
            more: Math.max(0, gaps.length - listedMax) || null,
            share,
          }),
        ]),
    ...longest(blind, ({ span }) => span).map(({ member, span }) =>
      text.coverage.blindSpot({ member, when: formatSpan(history, span) }),
    ),
    ...failedQueries
      .slice(0, 1)
      .map(({ metric, error }) => text.coverage.failedQueries({ count: failedQueries.length, metric, error })),
    ...(share === 0
      ? []
      : [
          text.coverage.checked({
            checked: titlesOf(false),
            unchecked: titlesOf(true),
            stepMs: stepSeconds * 1e3,
            scrapeMs: scrapeSeconds * 1e3,
          }),
        ]),
    ...(stepSeconds > Math.max(scrapeSeconds, preciseStepSecondsMax) ? [text.coverage.coarse] : []),
  ];
  // If no member has responded since some time, the cluster may be down.
  const endsBlind = history.lastStep > 0 && !hasData[history.lastStep] && !hasData[history.lastStep - 1];
  return {
    isEnough: share >= periodRules.members.limits.coveredShareMin && !endsBlind && warnings.length === 0,
    notes,
  };
}
