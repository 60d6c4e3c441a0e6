/** Refuses to replace members where that would lose data, or could not be finished. */
import { formatList } from '../base/figures.ts';
import type { ClusterEvidence, MemberEvidence } from '../collect/cluster-evidence.ts';
import { compareData } from '../checks/state/data-comparison.ts';
import { memberState, quorumStateOf } from '../checks/state/member-state.ts';
import { whoWords, wordsFor } from '../checks/cluster/member-words.ts';
import { isOnlyEndpoint } from '../checks/cluster/remedies.ts';
import { differenceWords } from '../checks/cluster/undecided-data.ts';
import { itsData } from '../checks/setting-words.ts';
import { refused } from './procedure.ts';

/** Throws a Failure unless the others run, are a majority, and have the right data. Without `members`, somebody is only added. */
export function demandReplaceable(evidence: ClusterEvidence, members: readonly MemberEvidence[]): void {
  demandVoters(members.filter((member) => memberState(member, evidence) !== 'unstarted'));
  demandData(evidence, members); // first: the others may advise to replace more members
  demandOthers(evidence, members);
  demandEndpoint(evidence, members);
}

function demandVoters(members: readonly MemberEvidence[]): void {
  const learner = members.find(({ isLearner }) => isLearner);
  if (learner === undefined) return;
  throw refused(
    `${learner.name} is a learner, and would come back as a voter`,
    'use "etcdctl member remove", and then "etcdctl member add --learner"',
  );
}

function demandOthers(evidence: ClusterEvidence, members: readonly MemberEvidence[]): void {
  const { voters, alive } = quorumStateOf(evidence);
  const away = voters.filter((each) => !alive.includes(each) && !members.includes(each));
  if (away.length > 0) {
    const { are, them } = wordsFor(away);
    throw refused(
      `${whoWords(away)} ${are} away, and etcd may add nobody until all others run`,
      `start ${them} first; if that is impossible, replace all at once: bench fix replace ${[...members, ...away].map(({ name }) => name).join(' ')}`,
    );
  }
  const running = members.find((member) => alive.includes(member));
  if (running === undefined || voters.length > 2) return;
  throw voters.length === 1
    ? refused(
        `${running.name} is the only member, so nobody else has its data`,
        'take a backup, and restore it: "bench fix restore"',
      )
    : refused(
        `writes would stop until ${running.name} is back, because there are only two members`,
        'add a third one first',
      );
}

/** The cluster has to be found while the member is away. */
function demandEndpoint(evidence: ClusterEvidence, members: readonly MemberEvidence[]): void {
  const only = members.find((member) => isOnlyEndpoint(evidence, member));
  if (only === undefined) return;
  const other = quorumStateOf(evidence).alive.find((each) => !members.includes(each));
  throw refused(
    `--endpoints names ${only.name} alone, and it leaves the cluster`,
    `name another member there${other === undefined ? '' : `, such as ${other.clientUrls[0] ?? other.name}`}`,
  );
}

function demandData(evidence: ClusterEvidence, members: readonly MemberEvidence[]): void {
  const { agreeing, odd, differing } = compareData(evidence);
  if (odd.length === 0 && differing.length > 0)
    throw refused(
      differenceWords(evidence),
      'remove nobody yet; "bench check --endpoints ..." says how to find out who is right',
    );
  const hidden = members.find((member) => memberState(member, evidence) === 'unreached' && !agreeing.includes(member));
  if (hidden !== undefined)
    throw refused(
      `${hidden.name} runs and answers no client here, so nobody can see whether it has keys that the others lack`,
      `name a URL in --endpoints at which it answers, or stop it, copy ${itsData}, and run this again`,
    );
  const left = odd.filter((each) => !members.includes(each));
  if (left.length > 0)
    throw refused(
      `${formatList(left.map(({ name }) => name))} has other data than the majority`,
      'replace that one first',
    );
}
