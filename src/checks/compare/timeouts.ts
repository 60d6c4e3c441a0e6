/**
 * Recommends a heartbeat interval and an election timeout: the shortest timeout without a spurious election that is well
 * above the longest gap between heartbeats. Rare events need longer runs.
 */
import { formatDurationMs } from '../../base/duration.ts';
import { median } from '../../bench/measure/statistics.ts';
import type { Recommendation, TradeOff } from '../verdict.ts';
import type { TimeoutFigures } from './timeout-figures.ts';
import { text as variantText } from '../../troubles/text/variants.gen.ts';

/** The smallest ratio of the timeout to the longest gap between heartbeats. A longer run sees longer gaps. */
const silencesMin = 3;
const silencesMinConfirmed = 1.5;
/** etcd's tuning guide: the smallest ratio of the timeout to the round trip between members. */
const roundTripsMin = 10;

const { timeouts: text, column } = variantText;

export function recommendTimeouts(figures: readonly TimeoutFigures[]): Recommendation {
  const byLength = [...figures].sort((a, b) => a.timeoutMs - b.timeoutMs);
  const chosen = byLength.find((each) => whyNot(each) === null) ?? null;
  // Fewest spurious elections first, then the shortest heartbeat gap relative to the timeout.
  const nearest = chosen ?? figures.toSorted((a, b) => a.needless - b.needless || silentShare(a) - silentShare(b))[0]!;
  const stability = describeStability(nearest);
  return {
    advice: chosen ? adviceFor(chosen) : text.none({ timeoutMs: nearest.timeoutMs, stability }),
    noneHolds: chosen === null,
    details: [...(nearest.isLocal ? [text.otherZones] : []), ...(chosen === null ? [] : stability)],
    notes: [...(chosen === null ? [] : settingsOf(chosen)), ...limitsOf(nearest, figures)],
    lead: text.lead,
    columns: [column.heartbeat, column.failover, column.range, column.elections, column.heartbeatGap, 'result'],
    rows: figures.map((each) => ({
      name: each.of.variant.name,
      chosen: each === chosen,
      cells: [
        formatDurationMs(each.heartbeatMs),
        each.lossesMs.length === 0 ? '–' : formatDurationMs(median(each.lossesMs)!),
        rangeOf(each) ?? '–',
        String(each.needless),
        formatGap(each),
        whyNot(each) ?? (each === chosen ? text.result.chosen : text.result.stable),
      ],
    })),
    tradeOff: tradeOffOf(figures, chosen),
  };
}

/** Why the pair is not recommended; null if it can be. */
function whyNot({ needless, silenceMs, confirmed, timeoutMs, roundTripMs }: TimeoutFigures): string | null {
  if (needless > 0) return text.result.elections;
  if ((confirmed ? silencesMinConfirmed : silencesMin) * (silenceMs ?? 0) > timeoutMs) return text.result.gap;
  return roundTripsMin * (roundTripMs ?? 0) > timeoutMs ? text.result.roundTrips : null;
}

function adviceFor(chosen: TimeoutFigures): string {
  const { heartbeatMs, timeoutMs, lossesMs, isLocal } = chosen;
  const range = rangeOf(chosen);
  const trials = range === null ? text.oneTrial : text.trials({ range, trials: lossesMs.length });
  const flags = `--heartbeat-interval=${heartbeatMs} --election-timeout=${timeoutMs}`;
  return text.use({ flags, isLocal, failoverMs: median(lossesMs), trials });
}

function describeStability(figures: TimeoutFigures): readonly string[] {
  const { needless: elections, calmMs } = figures;
  return [text.elections({ elections, calmMs }), text.gap({ gap: formatGap(figures) })];
}

function settingsOf({ heartbeatMs, timeoutMs }: TimeoutFigures): readonly string[] {
  const variables = `ETCD_HEARTBEAT_INTERVAL=${heartbeatMs} ETCD_ELECTION_TIMEOUT=${timeoutMs}`;
  const extraArgs = `[{name: heartbeat-interval, value: "${heartbeatMs}"}, {name: election-timeout, value: "${timeoutMs}"}]`;
  return [text.variables({ variables }), text.kubeadm({ extraArgs }), text.sameValues];
}

function limitsOf(nearest: TimeoutFigures, all: readonly TimeoutFigures[]): readonly string[] {
  const { needless, calmMs, roundTripMs, timeoutMs } = nearest;
  const longer = all.filter((each) => each.timeoutMs > timeoutMs && (each.silenceMs ?? 0) > timeoutMs);
  return [
    // If there was no event in a time, there are with 95 % confidence fewer than three in the same time.
    ...(needless > 0 ? [] : [text.confidence({ calmMs, perMs: calmMs / 3 })]),
    ...longer.map(({ of, silenceMs }) => text.longerGap({ variant: of.variant, gapMs: silenceMs!, timeoutMs })),
    text.etcdGuidance({ roundTripMs }),
    text.clientMatters,
  ];
}

function rangeOf({ lossesMs }: TimeoutFigures): string | null {
  return lossesMs.length < 2 ? null : text.range({ minMs: Math.min(...lossesMs), maxMs: Math.max(...lossesMs) });
}

/** etcd logs a late heartbeat only if it is late by more than an interval. */
function formatGap(figures: TimeoutFigures): string {
  return text.gapShare({ isBound: figures.silenceMs === null, gapShare: silentShare(figures) });
}

function silentShare({ silenceMs, heartbeatMs, timeoutMs }: TimeoutFigures): number {
  return (silenceMs ?? 2 * heartbeatMs) / timeoutMs;
}

/** Without spurious elections, the longest heartbeat gap shows which pairs were closest to one. */
function tradeOffOf(figures: readonly TimeoutFigures[], chosen: TimeoutFigures | null): TradeOff | null {
  const quiet = figures.every(({ needless }) => needless === 0);
  const risk = (each: TimeoutFigures): number => (quiet ? 100 * silentShare(each) : each.needless);
  const points = figures.flatMap((each) => {
    const x = median(each.lossesMs);
    if (x === null) return [];
    const [low, high] = [Math.min(...each.lossesMs), Math.max(...each.lossesMs)];
    return [{ name: each.of.variant.name, chosen: each === chosen, x, low, high, y: risk(each) }];
  });
  const title = quiet ? text.chart.gap : column.elections;
  const axes = { x: { title: text.chart.failover, unit: 'ms' } } as const;
  return points.length === 0 ? null : { ...axes, y: { title, unit: 'count' }, points };
}
