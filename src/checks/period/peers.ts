/** What the other members report about a member. */
import type { SeriesId } from '../../collect/prometheus/period-series.ts';
import type { MemberHistory, Values } from '../../collect/prometheus/period.ts';
import { added, combine, type History } from './history.ts';

/** One for each member that has the series. */
export function peerViews(history: History, member: MemberHistory, id: SeriesId): readonly Values[] {
  return history.others(member).flatMap(({ peers }) => {
    const values = peers[member.id ?? '']?.[id];
    return values === undefined ? [] : [values];
  });
}

/** The bytes that the others received from the member. Unlike `peerActive`, it also shows a pause or a silent partition. */
export function heardFrom(history: History, member: MemberHistory): Values {
  return combine(peerViews(history, member, 'peerReceivedBytes'), added);
}
