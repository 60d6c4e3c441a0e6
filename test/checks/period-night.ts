/** Constructs what Prometheus has after 12 quiet hours: a slowly rising load, hourly compactions and one backup. */
import type { SeriesId } from '../../src/collect/prometheus/period-series.ts';
import type { PeriodEvidence, SeriesSet } from '../../src/collect/prometheus/period.ts';

/** What happens in one second. Gauges have their value. Null is a missing sample. */
export type Sample = Partial<Record<SeriesId, number | null>>;

export interface Night {
  readonly scrapeSeconds?: number;
  readonly hours?: number;
  readonly size?: number;
  /** Overrides the quiet values of a member. `minute` counts from the start of the incident, an hour before the end. */
  readonly change?: (member: number, minute: number) => Sample | false;
}

export const start = Date.UTC(2026, 0, 1) / 1e3;
export const mib = 2 ** 20;

const gauges =
  /^(up|nodeUp|scrapeS|startTime|bootTime|hasL|isL|.*Index|database|keys|quota|nodeFree|peerActive|peerKnown)/;

function quiet(member: number, seconds: number, step: number): Sample {
  // The load rises from 20 to 420 writes per second towards the morning. Its integral is the commit index.
  const writes = 20 + 400 * (seconds / 43_200) ** 3;
  const index = Math.round(1e6 + 20 * seconds + 100 * 43_200 * (seconds / 43_200) ** 4);
  const noise = 1 + 0.3 * Math.sin(seconds * 7 + member);
  const compaction = seconds % 3_600 === 1_800 ? 1 / step : 0;
  const backup = member === 0 && seconds === 7_200 + step ? 1 / step : 0;
  return {
    up: 1,
    scrapeSeconds: 0.01 * noise,
    startTime: start - 1e5,
    cpuSeconds: 0.1 * noise,
    hasLeader: 1,
    isLeader: Number(member === 0),
    leaderChanges: 0,
    lateHeartbeats: 2 * compaction,
    commitIndex: index,
    appliedIndex: index,
    failedProposals: 0,
    slowApplies: 200 * compaction,
    fsyncs: writes,
    fsyncSeconds: writes * 0.002 * noise,
    commits: 10,
    commitSeconds: 0.04 + 3 * compaction,
    defragSeconds: 0,
    backups: backup,
    databaseBytes: 800 * mib,
    keys: 5_000,
    writeRequests: writes,
    unauthenticatedWrites: 0,
    quotaBytes: 2_048 * mib,
    ranges: 4 * writes,
    sentBytes: writes * 1e4 + 800 * mib * backup,
    receivedBytes: writes * 1e3,
    nodeUp: 1,
    bootTime: start - 1e6,
    nodeOomKills: 0,
    nodeFreeBytes: 9e9,
    nodeMemoryStallSeconds: 0,
    nodeCpuSeconds: 4,
    nodeBusySeconds: noise,
    nodeStealSeconds: 0.01,
    nodeSegments: 2_000,
    nodeRetransmits: 1,
    nodeWrittenBytes: mib * noise + 800 * mib * backup,
    roundTripSeconds: 0.001 / 15,
  };
}

export function night({ scrapeSeconds: step = 60, hours = 12, size = 3, change }: Night = {}): PeriodEvidence {
  const seconds = hours * 3_600;
  const samples = Array.from({ length: size }, (_, member) =>
    Array.from({ length: seconds / step + 1 }, (_, i): Sample => {
      const sample = Object.assign(quiet(member, i * step, step), change?.(member, (i * step - seconds) / 60 + 60));
      if (sample.up !== 0) return sample;
      return { up: 0, ...Object.fromEntries(Object.entries(sample).filter(([id]) => /^(node|boot|peer)/.test(id))) };
    }),
  );
  const seriesOf = (all: readonly Sample[], ids: readonly string[]): SeriesSet =>
    Object.fromEntries(
      (ids as SeriesId[]).map((id) => {
        const scale = gauges.test(id) ? 1 : step;
        return [id, all.map((sample) => (typeof sample[id] === 'number' ? sample[id] * scale : null))];
      }),
    );
  const viewOf = (own: Sample, peer: Sample): Sample => {
    if (own.up === 0) return {};
    const active = peer.peerActive ?? peer.up!;
    const roundTripSeconds = Math.max(own.roundTripSeconds!, peer.roundTripSeconds ?? 0) * active;
    return {
      peerActive: active,
      peerKnown: 1,
      peerReceivedBytes: 1e4 * active,
      roundTrips: active / 15,
      roundTripSeconds,
    };
  };
  const members = samples.map((own, member) => ({
    name: `cp${member + 1}`,
    id: `${member}`,
    series: seriesOf(own, Object.keys(quiet(0, 0, step))),
    peers: Object.fromEntries(
      samples.flatMap((peer, id) => {
        if (id === member) return [];
        const views = own.map((sample, i) => viewOf(sample, peer[i]!));
        return [
          [id, seriesOf(views, ['peerActive', 'peerKnown', 'peerReceivedBytes', 'roundTrips', 'roundTripSeconds'])],
        ];
      }),
    ),
  }));
  const range = { start, end: start + seconds, step };
  return {
    checkedAt: new Date(range.end * 1e3).toISOString(),
    source: 'http://prometheus',
    range,
    scrapeSeconds: step,
    members,
    failedQueries: [],
  };
}
