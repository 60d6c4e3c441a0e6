/** `bench fix replace --ssh`. If bench cannot run the steps on a member's host, it prints them, as it does without ssh. */
import { maxOf } from '../../base/extremes.ts';
import { isVendor } from '../../checks/repairs/distribution.ts';
import { type Installation, replaceOn } from '../../checks/repairs/host-steps.ts';
import { ownReplacement } from '../../checks/repairs/replacement.ts';
import { whoRuns } from '../../checks/repairs/who-runs-it.ts';
import { type ClusterEvidence, type MemberEvidence, statusOf } from '../../collect/cluster-evidence.ts';
import { listOf } from '../../collect/settings.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import type { Procedure } from '../procedure.ts';
import { findTargets, replaceProcedure } from '../replace.ts';
import { timeOf } from '../restore.ts';
import { plainWord, type RepairHosts } from './hosts.ts';
import { demandSpace } from './restore.ts';

export async function replaceOverSsh(
  hosts: RepairHosts,
  evidence: ClusterEvidence,
  wanted: readonly string[],
  peerUrls: readonly string[],
): Promise<Procedure> {
  const manual = replaceProcedure(evidence, wanted, peerUrls);
  if (whoRuns(evidence).every(isVendor)) return manual;
  const targets = findTargets(evidence, wanted, peerUrls);
  const isPlain = [...evidence.members, ...targets]
    .flatMap(({ name, peerUrls: urls }) => [name, ...urls])
    .every((word) => plainWord.test(word));
  const installations = new Map<MemberEvidence, Installation>();
  for (const member of targets) {
    const site = hosts.sites.find(
      ({ etcds: [{ settings }] }) => listOf(settings, 'initial-advertise-peer-urls').join() === member.peerUrls.join(),
    );
    const found = site && isPlain ? await hosts.installationOn(site) : text.unsupported.notNamed({ member });
    if (typeof found === 'string') return { ...manual, notes: [text.manual({ reason: found }), ...manual.notes] };
    installations.set(member, found);
  }
  await demandSpace(
    hosts,
    [...installations.values()],
    maxOf(evidence.members.map((member) => statusOf(member)?.dbSizeBytes ?? 0)),
  );
  const id = timeOf(new Date());
  const steps = ownReplacement(evidence, targets, [], (members, member) =>
    replaceOn(installations.get(member)!, id)(members, member),
  );
  return { words: manual.words, steps, notes: [text.replaceLoss({ targets })] };
}
