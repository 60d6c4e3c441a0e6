/** Finds WAL fsync stalls in saved histograms. They are too rare to move the p99, but each one delays Raft heartbeats. */
import { histogramSince, observations } from '../../../metrics/exposition.ts';
import { text } from '../../../troubles/text/saved-cluster.gen.ts';
import type { ObservedMember } from '../../view/reported-cluster.ts';

const metric = 'etcd_disk_wal_fsync_duration_seconds';
/** A bucket bound, at about half of the default election timeout. */
const stallMs = 512;
/** Every long-running member has a few stalls, so both limits must be reached. */
const countMin = 10;
const shareMin = 1e-4;

/** One description for each member whose disk stalls often. */
export function fsyncStalls(members: readonly ObservedMember[]): readonly string[] {
  return members.flatMap((member) => {
    const last = member.metrics?.last.histogram(metric);
    if (!last) return [];
    const first = member.metrics?.first?.histogram(metric) ?? null;
    const histogram = histogramSince(first, last);
    const total = observations(histogram);
    const count = total - (histogram.cumulative[histogram.bounds.indexOf(stallMs / 1e3)] ?? total);
    return count < Math.max(countMin, shareMin * total) ? [] : text.fsyncStalls({ member, count, total, stallMs });
  });
}
