/** Whose writes a plan would discard, and how to tell the user. */
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { type Loss, lossOf, sharesHistory } from './copies.ts';
import { type Copy, type HostState, isOnDisk } from './state.ts';

export type Losing = HostState & Loss & { readonly data: Copy };

/** Other data is compared again once its member has stopped. If all files of a serving cluster are deleted, nothing is left by then. */
export function lossOnStop({ data, quorum }: HostState, survivor: Copy, hosts: readonly HostState[]): Loss | null {
  return lossOf(data!, survivor) ?? (quorum && !isOnDisk(quorum, hosts) ? { keys: 0, isCertain: false } : null);
}

/** `worst` is the host whose data is most worth keeping. `snapshot` is the survivor, if that is a file. */
export function describeLosses(
  losing: readonly Losing[],
  survivor: string,
  snapshot?: Copy,
): { readonly worst: Losing; readonly reason: string } {
  const isBehind = ({ data }: Losing): boolean =>
    losing.some((other) => !lossOf(data, other.data)?.isCertain && lossOf(other.data, data)?.isCertain);
  const newest = losing.filter((each) => !isBehind(each));
  const worst = (newest.length > 0 ? newest : losing).toSorted(
    (a, b) => Number(b.isCertain) - Number(a.isCertain) || b.keys - a.keys,
  )[0]!;
  if (losing.every(({ isAuth }) => isAuth)) return { worst, reason: text.authLoss({ members: losing, survivor }) };
  if (!worst.isCertain)
    return { worst, reason: text.possibleLoss({ members: losing, keys: worst.keys || null, survivor }) };
  const members = losing.filter(
    (each) => each === worst || (each.keys === worst.keys && !lossOf(each.data, worst.data)),
  );
  const others = losing.filter((each) => !members.includes(each));
  const unrelated =
    snapshot?.isComplete && worst.data.isComplete && !sharesHistory(worst.data, snapshot) ? survivor : null;
  return {
    worst,
    reason: text.loss({
      members,
      others,
      unrelated,
      keys: worst.keys || null,
      isPartial: !worst.data.isComplete,
      survivor,
    }),
  };
}
