/** If the data directory of a member cannot be read, only an etcd that still runs there shows what a replacement would discard there. */
import { Maintenance } from '../api/methods.ts';
import { compareData } from '../checks/view/data-comparison.ts';
import type { ClusterEvidence, MemberEvidence } from '../collect/cluster-evidence.ts';
import { quorumStateOf } from '../collect/member-state.ts';
import { text } from '../troubles/text/fix-replace.gen.ts';
import { lists } from './controller/state.ts';
import type { FixedCluster } from './fixed-cluster.ts';
import { demandMajority } from './procedure.ts';
import { refuse } from './refusal.ts';

const hashMsMax = 30_000;

/** Throws a Failure for a host of another cluster, and for writes whose loss is not confirmed. Returns notes for the plan. */
export async function examineTargets(
  targets: readonly MemberEvidence[],
  evidence: ClusterEvidence,
  cluster: FixedCluster,
  confirmed: readonly string[],
): Promise<readonly string[]> {
  demandMajority(evidence);
  const leader = quorumStateOf(evidence).leader!;
  const [notes, unseen] = [[] as string[], [] as MemberEvidence[]];
  for (const member of targets) {
    const listed = evidence.members.find(({ id }) => id === member.id);
    const outsider = evidence.outsiders.find(({ listedAs }) => listedAs === member.id);
    const peer = await cluster.peerAt(member.peerUrls, leader);
    const isListedThere = listed?.peerUrls.some((url) => member.peerUrls.includes(url)) ?? false;
    // A sole member in the place of a listed one has started on an empty disk.
    const isForeign = peer?.isOfOtherCluster && (peer.members.length > 1 || !isListedThere);
    // `--force-new-cluster` keeps the cluster ID, and the members that it has dropped may still have a quorum.
    const hasOwnPeers = !isListedThere && peer?.members.some((each) => !lists([member, ...evidence.members], each));
    if (isForeign || hasOwnPeers) throw refuse('foreign-peer', member);

    const own = (outsider?.status ?? listed?.status.value)?.revision ?? peer?.revision ?? null;
    // Read afterwards, so that a follower is not ahead merely because clients write.
    const revision = (await cluster.status(leader))?.revision ?? Infinity;
    if (own === null && (listed === undefined || listed.clientUrls.length > 0)) unseen.push(member);
    const isSeparate = outsider !== undefined || (peer !== null && !isListedThere);
    if (own === null || own <= 1) continue;
    let reason: string;
    if (isSeparate) reason = text.separate({ member, own });
    else if (own > revision) reason = text.ahead({ member, own, revision });
    else if (listed && (await hasOwnHistory(listed, evidence, cluster))) reason = text.ownHistory({ member, own });
    else continue;
    if (!confirmed.includes('data-loss')) throw refuse('member-has-writes', { reason, member });
    notes.push(text.confirmed({ reason }));
  }
  return unseen.length > 0 ? [text.unseenData({ unseen }), ...notes] : notes;
}

/** A check compares the hashes at the revision of the majority, which a partitioned member has not reached. */
async function hasOwnHistory(
  member: MemberEvidence,
  evidence: ClusterEvidence,
  cluster: FixedCluster,
): Promise<boolean> {
  const [{ agreeing, odd }, revision] = [compareData(evidence), member.status.value?.revision];
  if (revision === undefined || [...agreeing, ...odd].includes(member)) return false;
  const hashOf = (each: MemberEvidence) =>
    cluster.on(each, Maintenance.HashKV, { revision }, hashMsMax).catch(() => null);
  const [own, theirs] = await Promise.all([member, quorumStateOf(evidence).leader!].map(hashOf));
  return !!own && own.compact_revision === theirs?.compact_revision && own.hash !== theirs.hash;
}
