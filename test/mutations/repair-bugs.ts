/** The checks of src/fix/controller, each removed in turn. */
import type { PlantedBug } from './planted-bug.ts';

const inFile = (name: string, bugs: readonly (readonly [what: string, good: string, bad: string])[]) =>
  bugs.map(([what, good, bad]): PlantedBug => ({ what, good, bad, file: `controller/${name}.ts` }));

const invariants = [
  ...['touchesNoOtherCluster', 'createsNoSecondCluster', 'keepsWorkingQuorum'],
  ...['hasConfirmations', 'losesOnlyAgreedData', 'keepsRevision', 'promotesOnlyEqualData'],
];

export const repairBugs = [
  ...inFile('invariants', [
    ...invariants.map((name) => [`${name} is not checked`, `  ${name},\n`, ''] as const),
    ['a repair finishes on deleted files', ' ?? endsOnDisk(subject)', ''],
    ['a restore stops a quorum that has returned', 'isServing && !plan.stopsQuorum', 'false'],
    ['a replacement stops a member of a second quorum', 'if (rival)', 'if (false)'],
    ['a replacement stops a member that the quorum needs', "keepsQuorum(voters, { do: 'stop', id })", 'true'],
    ['an agreement covers later data', 'fingerprintOf(agreed) === fingerprintOf(data)', 'true'],
    ['an agreement covers old data that was put back', '!isSwapped && ', ''],
    ['an agreement ends when its data is moved aside', 'host.hasFiles && host.directoryId', 'host.directoryId'],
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
    ['a corrupt member is restarted', ' || !isStartable(host)', ''],
    ['a member is restarted under a leader that lacks its writes', 'lossOf(own, quorum.data) !== null', 'false'],
    ['a member that serves alone is restarted beside the quorum', '&& lists(own.members, host))', '&& false)'],
    ['a member is restarted beside another cluster', 'quorums.length > 0 ||', ''],
    [
      'a member is restarted beside deleted files that have other writes',
      'return !other.isUnlinked ||',
      'return true ||',
    ],
    ['a member is restarted beside stopped ones with another log', '!hasOtherLog(host, data, other) &&', ''],
    ['a member is restarted beside a quorum with another log', 'return hasPeer ||', 'return true ||'],
    ['a member that was removed is restarted', ' || wasRemoved(host, hosts)', ''],
    ['the stop of a removed member is taken back', ' && !wasRemoved(host, hosts)', ''],
    ['a restore by hand is started beside a member that is out of sight', 'data.term === 1 &&', 'false &&'],
    ['an outdated majority is restarted', ' || isOutdated(data, hosts)', ''],
    ['a corrupt database prevents every restart', '!theirs?.isComplete ||', '!theirs ||'],
  ]),
  ...inFile('replace', [['a learner is promoted unseen', 'if (host.quorum !== quorum) return', 'if (false) return']]),
  ...inFile('restore', [
    ['an agreement does not outlast an uninstall', 'host.unusedId === null && quorum', 'quorum'],
    ['--yes repeats a rollback', '!isRepeated(source, hosts)', 'true'],
    ['a rollback stops a cluster that somebody has started again', 'if (isRestarted)', 'if (false)'],
    ['--yes covers a foreign snapshot', 'if (source.isForeign)', 'if (false)'],
    ['--yes covers a loss while a member is down', 'isHealthy(quorum, hosts) &&', ''],
    ['--yes covers a loss during an alarm', ' && quorum.alarm === null', ''],
    ['--yes covers a loss while a host is left out', 'return isComplete &&', 'return'],
    ['--yes covers a loss while files are deleted', ' && !host.isUnlinked', ''],
    ['--yes renews a void agreement', 'unfinished.length === 0 &&', ''],
    ['the confirmation of one loss becomes a rollback', '=> lossWordPattern.test(word)', '=> false'],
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
    ['unused data does not tie its host to a cluster', ', host.unusedMembers]', ']'],
    ['a reinstalled host counts as a member beside unused data', ' || other.unusedMembers.length > 1', ''],
    ['data that was moved aside vouches for a reinstalled host', 'inPlace.length > 0', 'false'],
    ['an empty host joins two clusters', 'peersOf(host).length > 0)].map', 'true)].map'],
  ]),
  ...inFile('undo', [
    ['members are restarted beside one that is out of sight', 'unseen.length === 0 ||', 'true ||'],
    ['a host that was emptied during an undo is restarted', 'host.installedId !== null &&', ''],
  ]),
  ...inFile('unused', [
    ['unused data counts as that of the cluster', 'isComplete && term === 1', 'false'],
    ['data counts as unused although lost members may have served it', ' && !mayHaveServed(observed, hosts)', ''],
  ]),
  ...inFile('moved-aside', [
    ['a restore ignores the data behind one that may not have served', 'if (survivor === null)', 'if (true)'],
    ['an undo passes over newer data that is corrupt', 'copy && lossOf(copy', 'copy?.isComplete && lossOf(copy'],
  ]),
  ...inFile('retired', [
    ['a restore ignores the last copy, which a finished repair has left', 'if (survivor === null)', 'if (true)'],
  ]),
  ...inFile('stranded', [
    ['staged data keeps a cluster stopped that was serving', '({ ...host, staged: [] })', 'host'],
    ['older data than a rescued snapshot is restarted', 'return wasInService &&', 'return !isFile && wasInService &&'],
  ]),
  ...inFile('decide', [
    ['a restart relies on a quorum that has crashed since the plan', "step.do === 'restart'", 'false'],
    ['a restart relies on a lost quorum to vouch for unseen members', ', ...risksOfRestart(plan, recorded, state)', ''],
  ]),
  ...inFile('rescued', [
    [
      'a restore ignores a rescued snapshot',
      '!isIn([survivor, ...state.hosts.map((host) => host.data)], data)',
      'false',
    ],
  ]),
  ...inFile('plan', [
    ['a confirmation fits any loss', 'JSON.stringify(facts)', "''"],
    ['a confirmation fits a new cluster with the old ID', '[data.clusterId, generation]', 'data.clusterId'],
  ]),
  ...inFile('reconcile', [
    ['stopped members stay stopped', "if (typeof end === 'string')", 'if (true)'],
    ['Ctrl-C leaves unused data in place', "done.at(-1)?.do === 'install'", 'false'],
    ['a failed observation prevents the restart', "last?.step.do === 'stop'", 'false'],
  ]),
];
