/** Suspects in the cluster: members that were down, a lost quorum, elections, defragmentations. */
import { formatDurationMs } from '../../base/duration.ts';
import type { ServerSample, ServerSeries } from '../../bench/result/result.ts';
import { increments } from '../../bench/result/server-summary.ts';
import { runRules } from '../../troubles/rules.gen.ts';
import { troubles } from '../../troubles/table.gen.ts';
import { outagesOf, outageWords, type Outage } from '../run/outages.ts';
import { isRefusal } from './refusals.ts';
import { sharedMs, whenWords, type Span } from '../run/span.ts';
import { concerns, shortage, waitedDuring, type CauseContext, type Suspect } from './suspect.ts';
import type { Trouble } from './trouble.ts';

/** etcd gives up a proposal after 5 s and two election timeouts. */
const serverTimeoutMs = 7_000;

/** `who` is the endpoint, or `the server`. */
const remedies: Readonly<Record<Outage['kind'], (who: string) => string>> = {
  down: (who) => `Look at the end of the log of ${who} for the reason, and start it again.`,
  restarted: (who) => `Look in the log of ${who}, and in that of what supervises it, for who stopped it.`,
  silent: (who) =>
    `Find out whether the process of ${who} stood still (a paused virtual machine, a disk that hangs), or the network to it was cut.`,
  cut: (who) => `Look at what lies between bench and ${who}: a proxy, a load balancer, a firewall.`,
};

/** For a member that bench has started. */
const ownIsDown = (who: string): string =>
  `Look at the end of the log of ${who}, which is beside this report, for the reason.`;

export function memberSuspects(context: CauseContext): readonly Suspect[] {
  const outages = context.rounds.flatMap(outagesOf);
  return [
    ...lostQuorum(context, outages),
    ...defragmentations(context),
    ...outages.map((outage) => away(context, outage)),
    ...elections(context),
  ];
}

function away(context: CauseContext, outage: Outage): Suspect {
  const { endpoint, led, kind } = outage;
  const isAlone = context.target.endpoints.length === 1;
  const role = isAlone ? 'the server' : led ? 'the leader' : 'member';
  const remedy = kind === 'down' && context.target.kind !== 'endpoints' ? ownIsDown : remedies[kind];
  return {
    id: `member-${kind}`,
    member: endpoint,
    spans: [outage],
    explains: (trouble) =>
      !isRefusal(trouble) &&
      concerns(trouble, { endpoint, led }) &&
      waitedDuring(trouble, [withTimeouts(context, outage)]),
    words: `${role} ${outageWords(outage, context.rounds)}`,
    remedy: remedy(isAlone ? 'the server' : endpoint),
  };
}

/** Stalls that the workload itself asks for. */
export function networkStalls(context: CauseContext): readonly Suspect[] {
  const stalls = context.rounds.flatMap(({ round, network }) =>
    (network?.stalls ?? []).map(({ fromMs, toMs }) => ({ round, fromMs, toMs, waitMs: toMs - fromMs })),
  );
  return shortage(context, stalls, {
    id: 'network-stall',
    member: null,
    led: true,
    words: (mostMs, when) => `nothing passed between the members for ${formatDurationMs(mostMs)} ${when}`,
    remedy: 'Change nothing: the workload asks for these stalls (network.stall).',
  });
}

/** Extends the span, because requests that were in flight wait until their time-out. */
function withTimeouts({ workload }: CauseContext, span: Span): Span {
  return { ...span, toMs: span.toMs + Math.min(serverTimeoutMs, workload.requestTimeoutMs) };
}

/** So many members were down at the same time that the others had no quorum. */
function lostQuorum(context: CauseContext, outages: readonly Outage[]): readonly Suspect[] {
  const size = context.target.endpoints.length;
  if (size < 3) return [];
  return outages.flatMap((last) => {
    const together = outages.filter(
      (each) => each.fromMs <= last.fromMs && (each === last || sharedMs(each, last) > 0),
    );
    const lost = [...new Set(together.map(({ endpoint }) => endpoint))];
    if (size - lost.length > size / 2) return [];
    const span = { ...last, toMs: Math.min(...together.map(({ toMs }) => toMs)) };
    return {
      id: 'quorum-lost',
      member: null,
      spans: [span],
      explains: (trouble: Trouble) => !isRefusal(trouble) && waitedDuring(trouble, [withTimeouts(context, span)]),
      words: `${lost.length} of ${size} members were away ${whenWords([span], context.rounds)} (${lost.join(', ')}), and the others are no majority`,
      remedy: `Start ${lost.join(' and ')} again: a cluster takes writes only while more than half of its members run.`,
    };
  });
}

function elections(context: CauseContext): readonly Suspect[] {
  const spans = context.rounds.flatMap(({ round, server }) =>
    server.series.flatMap(({ samples }) =>
      [...increments(samples, 'leaderChangesTotal'), ...leaderless(samples)].map(({ fromMs, toMs }) => ({
        round,
        fromMs,
        toMs,
      })),
    ),
  );
  if (spans.length === 0) return [];
  return [
    {
      id: 'leader-changes',
      member: null,
      spans,
      explains: (trouble) => !isRefusal(trouble) && waitedDuring(trouble, spans),
      words: `the leader changed ${whenWords(spans, context.rounds)}`,
      remedy: runRules['leader-changes'].remedy,
    },
  ];
}

/** The times without a leader, from the last scrape with one to the next. */
function leaderless(samples: readonly ServerSample[]): readonly Pick<Span, 'fromMs' | 'toMs'>[] {
  return samples.flatMap(({ hasLeader, atMs }, i) =>
    hasLeader === false ? { fromMs: samples[i - 1]?.atMs ?? atMs, toMs: samples[i + 1]?.atMs ?? atMs } : [],
  );
}

function defragmentations(context: CauseContext): readonly Suspect[] {
  return context.rounds.flatMap(({ round, server }) =>
    server.series.flatMap(({ endpoint, samples }) =>
      defragmented(samples).map(({ tookMs, led, ...span }) => ({
        id: 'defragmentation',
        member: endpoint,
        spans: [{ round, ...span }],
        explains: (trouble: Trouble) =>
          !isRefusal(trouble) &&
          concerns(trouble, { endpoint, led }) &&
          trouble.waitedMs < 2 * tookMs &&
          waitedDuring(trouble, [{ round, ...span }]),
        words: `${led ? 'the leader' : 'member'} ${endpoint} was defragmented ${whenWords([{ round, ...span }], context.rounds)}, and served nobody for ${formatDurationMs(tookMs)}`,
        remedy: troubles.defragmentation.remedy,
      })),
    ),
  );
}

function defragmented(samples: ServerSeries['samples']) {
  return samples.slice(1).flatMap((sample, i) => {
    const before = samples[i]!;
    const tookMs = ((sample.defragSecondsTotal ?? 0) - (before.defragSecondsTotal ?? 0)) * 1e3;
    // A defragmentation is counted when it ends.
    return tookMs > 0
      ? { tookMs, led: before.isLeader !== false, fromMs: before.atMs - tookMs, toMs: sample.atMs }
      : [];
  });
}
