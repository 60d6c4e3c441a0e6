/** The checks of src/fix/controller, each removed in turn. */
import type { PlantedBug } from './planted-bug.ts';

const inFile = (name: string, bugs: readonly (readonly [what: string, good: string, bad: string])[]) =>
  bugs.map(([what, good, bad]): PlantedBug => ({ what, good, bad, file: `controller/${name}.ts` }));

const invariants = [
  ...['keepsWorkingQuorum', 'hasConfirmations', 'losesOnlyAgreedData'],
  ...['keepsRevision', 'promotesOnlyEqualData', 'restartsSafely'],
];

export const repairBugs = [
  ...inFile('invariants', [
    ...invariants.map((name) => [`${name} is not checked`, `  ${name},\n`, ''] as const),
    ['touchesNoOtherCluster is not checked', 'touchesNoOtherCluster(subject) ?? ', ''],
    ['createsNoSecondCluster is not checked', ' ?? createsNoSecondCluster(subject)', ''],
    ['a restart relies on a quorum that has crashed since the plan', "step.do === 'restart' ?", 'false ?'],
    ['a member is restarted beside a running one that is out of sight', 'running.length > 0 ?', 'false ?'],
    ['a restart goes ahead although the data has changed since the plan', 'unsafe.length > 0', 'false'],
    ['a repair finishes on deleted files', ' ?? endsOnDisk(subject)', ''],
    ['a restore stops a quorum that has returned', 'isServing && !plan.stopsQuorum', 'false'],
    ['a replacement stops a member of a second quorum', 'if (rival)', 'if (false)'],
    ['a replacement stops a member that the quorum needs', "keepsQuorum(voters, { do: 'stop', id })", 'true'],
    ['an agreement covers later data', 'fingerprintOf(agreed) === fingerprintOf(data)', 'true'],
    ['an agreement covers old data that was put back', '!isSwapped && ', ''],
    ['an agreement outlasts the data that it was compared with', ' && !hasLostWrites()', ''],
    ['a rollback covers a new cluster with the old ID', ' && sharesHistory(agreed, data)', ''],
    ['a replacement lowers the revision of a sole member', 'own.revision > theirs.revision', 'false'],
    ['a member with deleted files counts toward the quorum', '[...unlinked, ', '['],
    ['a member with a full disk counts toward the quorum', ' ...full,', ''],
    ['a sole member is stopped for one that is about to crash', '(isSturdy || !isSound) && ', ''],
    ['a learner with a full disk is promoted', "step.do === 'promote' && host.isDiskFull", 'false'],
    ['a stopped member is removed although the quorum may need it', 'host !== paused &&', ''],
    ['a member outside --ssh counts toward the quorum', ', ...unseen]', ']'],
  ]),
  ...inFile('restart', [
    ['a corrupt member is restarted', '!isStartable(host) || ', ''],
    ['a member is restarted under a leader that lacks its writes', 'lossOf(host.data!, quorum.data) === null', 'true'],
    ['a member that serves alone is restarted beside the quorum', ' && membersOn(host).length > 1', ''],
    [
      'a member is restarted beside another cluster',
      'quorum.members.some(({ id }) => id === memberIdOn(host))',
      'true',
    ],
    ['a member is restarted beside another log', 'haveOtherLogs(host, other)', 'false'],
    ['any member is restarted without a quorum', 'intactQuorum(hosts)?.includes(host) ?? false', 'true'],
    ['members are restarted beside one that is out of sight', 'if (unseen.length > 0)', 'if (false)'],
    ['older data than a side copy is restarted', 'lastCopies(state, null)', '[]'],
  ]),
  ...inFile('intact', [
    ['a member is restarted beside deleted files that have other writes', 'data && lossOf(data, first)', 'false'],
    ['a member that was removed is restarted', 'first.members.some(({ id }) => id === memberIdOn(host)) &&', ''],
    ['an outdated majority is restarted', 'isOutvoted(host.data!, hosts) || ', ''],
    ['a corrupt database prevents every restart', '!other.data?.isComplete', '!other.data'],
  ]),
  ...inFile('replace', [
    ['a learner is promoted unseen', 'if (host.quorum !== quorum) return', 'if (false) return'],
    ['a replacement runs beside an unfinished repair', 'if (!journal) return null;', 'return null;'],
  ]),
  ...inFile('restore', [
    ['a restore ignores the side copies', 'lastCopies(state, source.data)', '[]'],
    ['--yes repeats a rollback', 'repeated.length === 0', 'true'],
    ['a rollback stops a cluster that somebody has started again', 'if (isRestarted)', 'if (false)'],
    ['--yes covers a foreign snapshot', '...(source.isForeign ?', '...(false ?'],
    ['--yes covers a loss while a member is down', 'isHealthy(quorum, hosts) &&', ''],
    ['--yes covers a loss during an alarm', ' && quorum.alarm === null', ''],
    ['--yes covers a loss while a host is left out', 'return isComplete &&', 'return'],
    ['--yes covers a loss while files are deleted', ' && !host.isUnlinked', ''],
    ['--yes renews a void agreement', 'unfinished.length === 0 &&', ''],
    ['the confirmation of one loss becomes a rollback', '!namesLoss && ', ''],
    ['a restore resumes on changed data', 'agreedOn(host) === fingerprintOf(host.data)', 'true'],
    ['a restore resumes on the agreement of another repair', 'journal?.details?.id === id ?', 'journal?.details ?'],
  ]),
  ...inFile('copies', [
    ['a key that a salvage lacks counts as deleted', 'lossToCorruption(copy, survivor) ?? ', ''],
    [
      'a restored salvage counts as complete',
      ' && survivor.salvages.every((each) => copy.salvages.includes(each))',
      '',
    ],
    ['a put that the history lacks counts as deleted', 'lost++', 'continue'],
    ['the WAL of a corrupt member is ignored', 'if (!log || copy.isComplete) return false;', 'return false;'],
    ['an agreement covers later writes in a WAL', 'content, ...logged,', 'content,'],
    ['a key behind a compaction counts as deleted', 'doubtful++', 'continue'],
    ['any entry at the same index proves a write', ' && entries.get(index) === copy.entries.get(index)', ''],
  ]),
  ...inFile('membership', [
    ['a reinstalled host counts as a member', 'hasLeft(host, hosts));', 'false);'],
    ['an empty host joins two clusters', 'peersOf(host).length > 0)].map', 'true)].map'],
  ]),
  ...inFile('side-copies', [
    ['a restore ignores a rescued snapshot', '[...saved, ', '['],
    [
      'a restore settles a copy even if its own data is lost',
      'installedId === lastRestore.id && data?.isComplete && data.term > 1',
      'true',
    ],
    ['a rescued snapshot stays settled after the restored data is lost', ' || !isIntact', ''],
    ['a restore settles later copies', ' || id > lastRestore.id', ''],
    ['a copy from before a restore counts as compared', "id > (lastRestore?.id ?? '')", 'true'],
  ]),
  ...inFile('plan', [
    ['a confirmation fits any loss', 'JSON.stringify(facts)', "''"],
    ['a confirmation fits a new cluster with the old ID', '[data.clusterId, generation]', 'data.clusterId'],
  ]),
  ...inFile('reconcile', [
    ['stopped members stay stopped', "if (typeof end !== 'string')", 'if (false)'],
    [
      'a restart after a failure bypasses the invariants',
      'state, pending: [] }) !== null',
      'state, pending: [] }) === 0',
    ],
    ['a failure restarts what an earlier run has stopped', 'isUnchanged(host) && ', ''],
  ]),
];
