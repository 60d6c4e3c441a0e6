/** What can happen to a cluster, and what a tired operator may type. Hosts are indexes, modulo the size of the cluster. */
import fc from 'fast-check';

export interface Fault {
  /**
   * `wipe` empties the data directory, and `foreign` puts that of another cluster there. `bump` is a manual restore that keeps the
   * IDs. `force` restarts a member with `--force-new-cluster`. `revert` puts back the data
   * that it had when it was last killed. `downgrade` turns the journals into format 1. `unlink` deletes the files of a running
   * member, `rot` corrupts only its database, `fill` and `free` are about its disk, and `reuse` reinstalls its host for another cluster.
   * `etcdutl` restores the backup by hand, under the first IDs. After an `upgrade`, etcd rejects a write that is in its Raft log.
   * After `keep-directory`, other data arrives in the same `member` directory.
   */
  readonly do:
    | ('kill' | 'start' | 'wipe' | 'wipe-and-start' | 'corrupt' | 'foreign' | 'partition' | 'heal')
    | ('write' | 'update' | 'delete' | 'backup' | 'compact' | 'alarm' | 'bump' | 'force' | 'revert' | 'downgrade')
    | ('unlink' | 'rot' | 'fill' | 'free' | 'remove' | 'reuse' | 'etcdutl' | 'upgrade' | 'keep-directory');
  readonly hosts: readonly number[];
}

export interface Command {
  /** `again` repeats the last command from the shell history, with its confirmations. A salvage lacks the oldest key. */
  readonly do:
    | ('replace' | 'undo' | 'again')
    | ('restore' | 'restore-from' | 'restore-copy' | 'restore-backup' | 'restore-foreign' | 'restore-salvage');
  /** For `replace`, `restore-from`, `restore-copy` (its last `before-ID`) and `restore-salvage`, and for `--ssh` if that is `some`. */
  readonly hosts: readonly number[];
  readonly ssh: 'all' | 'some' | 'with-stranger';
  /** Whether the operator adds the confirmations that the refusals name. */
  readonly confirms: boolean;
  /** After that many steps. 0 is at the prompt. */
  readonly faults: readonly { readonly after: number; readonly fault: Fault }[];
  /** `crash` and `failure` hit the next step when only its first host has finished. `blindness` fails every observation. */
  readonly end: { readonly after: number; readonly by: 'ctrl-c' | 'crash' | 'failure' | 'blindness' } | null;
}

export interface History {
  readonly size: number;
  readonly restartsOnFailure: boolean;
  readonly events: readonly (Fault | Command)[];
}

function weighted<T extends string>(weights: Record<T, number>) {
  return fc.constantFrom(...Object.entries<number>(weights).flatMap(([value, n]) => Array<T>(n).fill(value as T)));
}

const some = fc.uniqueArray(fc.nat(4), { minLength: 1, maxLength: 2 });
const hosts = fc.oneof({ weight: 4, arbitrary: some }, { weight: 1, arbitrary: fc.constant([0, 1, 2, 3, 4]) });
const fault = fc.record<Fault>({
  do: weighted({
    ...{ write: 8, kill: 6, start: 6, corrupt: 3, partition: 3, heal: 2, wipe: 2, 'wipe-and-start': 3 },
    ...{ update: 3, delete: 2, compact: 2, force: 1, revert: 1, backup: 1, foreign: 1, bump: 1, downgrade: 1 },
    ...{ alarm: 1, unlink: 2, rot: 2, fill: 1, free: 1, remove: 1, reuse: 1, etcdutl: 1 },
  }),
  hosts,
});
const after = fc.constantFrom(0, 0, 1, 1, 2, 2, 2, 3, 3, 4, 5, 6, 7);
const command = fc.record<Command>({
  do: weighted({
    replace: 5,
    restore: 4,
    'restore-backup': 3,
    again: 4,
    undo: 3,
    'restore-from': 1,
    'restore-copy': 1,
    'restore-foreign': 1,
    'restore-salvage': 1,
  }),
  hosts: some,
  ssh: weighted({ all: 8, some: 2, 'with-stranger': 1 }),
  confirms: fc.boolean(),
  faults: fc.array(fc.record({ after, fault }), { maxLength: 3 }),
  end: fc.option(fc.record({ after, by: weighted({ 'ctrl-c': 3, crash: 1, failure: 1, blindness: 1 }) }), { freq: 2 }),
});

const plainly = { ssh: 'all', confirms: true, faults: [], end: null } as const;
const on = (kind: Fault['do'], ...indexes: number[]) => ({ do: kind, hosts: indexes });
const atPrompt = (...faults: Fault[]) => faults.map((each) => ({ after: 0, fault: each }));

const saveImages = [on('kill', 1, 2), on('start', 1, 2), on('write')];
const revertImages = [on('revert', 1, 2), on('start', 1, 2), on('update')];
const interruptedReplacement: Command = { ...plainly, do: 'replace', hosts: [0], end: { after: 3, by: 'ctrl-c' } };
const restoredWithoutThird: History['events'] = [
  on('kill', 2),
  on('write'),
  { ...plainly, do: 'restore-backup', hosts: [0, 1], ssh: 'some' },
];
const interruptedRollback: Command = { ...plainly, do: 'restore-backup', hosts: [0], end: { after: 2, by: 'ctrl-c' } };
const killedAfterInstall: Command = { ...interruptedRollback, end: { after: 3, by: 'blindness' } };
const restoredAlone: History['events'] = [on('kill', 1, 2), { ...plainly, do: 'restore', hosts: [0], ssh: 'some' }];
const reverted = [...saveImages, on('kill', 0), ...revertImages];
const revertedMeanwhile = [...saveImages, interruptedReplacement, ...revertImages];

/** States that a random walk reaches too rarely. */
const openings = fc.constantFrom<History['events']>(
  ...Array.from({ length: 10 }, () => []),
  // The only good member is down, and the others have formed an empty cluster.
  [on('kill', 0), on('wipe-and-start', 1, 2)],
  // One member was restored alone, and the others have their old data.
  restoredAlone,
  // A member that lagged was forced into a cluster of its own, which has passed the revision of the others.
  [on('kill', 1), on('write'), on('kill', 0, 2), on('force', 1), on('update')],
  // Two members went back to an earlier state, and have passed the revision of the third.
  reverted,
  // The same, while a replacement had stopped the third.
  revertedMeanwhile,
  // Then one of the two died, and the files of the other were deleted.
  [...revertedMeanwhile, on('write'), on('rot', 2), on('unlink', 1), { ...plainly, do: 'undo', hosts: [0] }],
  // A replacement had removed a member, and one of the two others went back to before that.
  [
    ...saveImages,
    { ...interruptedReplacement, end: { after: 4, by: 'ctrl-c' } },
    on('write'),
    on('kill', 2),
    on('revert', 1),
    on('start', 1),
  ],
  // A host got the disk of another cluster during its replacement.
  [interruptedReplacement, on('foreign', 0)],
  // An empty host, which names no peers, and a host with the disk of another cluster.
  [on('reuse', 1), on('wipe', 1), on('foreign', 0)],
  // Two members were restored, and the third was forced into a cluster of its own.
  [...restoredWithoutThird, on('force', 2)],
  // One member was restored alone. The old quorum returned at the prompt of its replacement.
  [...restoredAlone, { ...plainly, do: 'replace', hosts: [1, 2], faults: atPrompt(on('start', 1, 2)) }],
  // The cluster served again for a moment, after the user had agreed to a loss.
  [
    on('kill', 0, 1, 2),
    {
      ...plainly,
      do: 'restore-backup',
      hosts: [0],
      faults: atPrompt(on('start', 0, 1, 2), on('write'), on('kill', 0, 1, 2)),
    },
  ],
  // The same, and only a WAL has that write.
  [
    ...[on('kill', 0, 1, 2), on('rot', 0), on('wipe', 1, 2)],
    {
      ...plainly,
      do: 'restore-backup',
      hosts: [0],
      faults: atPrompt(on('revert', 0, 1, 2), on('start', 0, 1, 2), on('write'), on('rot', 0), on('wipe', 1, 2)),
    },
  ],
  // After an interruption, two members were restored by hand.
  [on('backup'), interruptedReplacement, on('etcdutl', 1, 2)],
  [on('backup'), interruptedReplacement, on('etcdutl', 1, 2), on('start', 1, 2)],
  // Two members went back to an earlier state while a rollback had stopped the cluster.
  [...saveImages, interruptedRollback, on('revert', 1, 2)],
  // A restore failed beside a member with a corrupt database.
  [on('rot', 2), { ...interruptedRollback, end: { after: 1, by: 'failure' } }],
  // The only members with the last write crashed on deleted files, after a refused restore.
  [on('kill', 2), on('write'), on('unlink', 0, 1), { ...plainly, do: 'restore', hosts: [0] }, on('kill', 0, 1)],
  // The same beside a member that a replacement had stopped, and one of them came back with older files.
  [
    ...[on('kill', 1), on('start', 1), interruptedReplacement, on('write'), on('unlink', 1, 2)],
    ...[{ ...plainly, do: 'restore', hosts: [0] } as const, on('revert', 1), on('kill', 2), on('start', 1)],
  ],
  // All files were deleted just before a replacement would have finished.
  [
    on('kill', 0),
    { ...plainly, do: 'replace', hosts: [0], faults: [{ after: 7, fault: on('unlink', 0, 1, 2, 3, 4) }] },
  ],
  // All data was lost after a replacement, which has left a copy that is newer than the backup.
  [on('backup'), on('write'), { ...plainly, do: 'replace', hosts: [1] }, on('corrupt', 0, 1, 2, 3, 4)],
  // The members with the last write were corrupt when the backup was restored.
  [on('kill', 1), on('write'), on('rot', 0, 2), { ...plainly, do: 'restore-backup', hosts: [0] }],
  // A salvage was restored without the member that has the key that it lacks.
  [
    ...[on('backup'), on('kill', 0, 1, 2), on('wipe', 0, 1)],
    { ...plainly, do: 'restore-salvage', hosts: [0, 1], ssh: 'some' },
    { ...plainly, do: 'replace', hosts: [2], confirms: false },
  ],
  // A learner gets other data than the voters.
  [on('upgrade')],
  // One member is about to crash.
  [on('fill', 2)],
  // The same, once a replacement has stopped another.
  [interruptedReplacement, on('fill', 2)],
  // Two members were each forced into a cluster of their own, and one of them is about to crash.
  [on('force', 1), on('force', 0), on('fill', 1)],
  // The disk of a learner fills up while it joins a single voter.
  [...restoredAlone, { ...plainly, do: 'replace', hosts: [1], faults: [{ after: 4, fault: on('fill', 1) }] }],
  // The same after a compaction, with and without a quorum.
  [...reverted, on('compact')],
  [...reverted, on('compact'), on('kill', 1, 2), on('wipe', 2)],
  // During a rollback, the cluster formed anew and got a write.
  [
    {
      ...plainly,
      do: 'restore-backup',
      hosts: [0],
      faults: atPrompt(on('wipe-and-start', 0, 1, 2), on('write')),
    },
  ],
  // The cluster has twice formed anew, and the confirmation of the first loss is still in the shell history.
  [
    ...[on('wipe-and-start', 0, 1, 2), on('write')],
    { ...plainly, do: 'restore-backup', hosts: [0], end: { after: 0, by: 'blindness' } },
    ...[on('wipe-and-start', 0, 1, 2), on('write')],
  ],
  // A rollback was interrupted when it had stopped the cluster.
  [interruptedRollback],
  // Then it was undone.
  [interruptedRollback, { ...plainly, do: 'undo', hosts: [0] }],
  // bench was killed between the install and the start.
  [killedAfterInstall],
  // Then two members were started, and served.
  [killedAfterInstall, on('start', 0, 1), on('write'), on('kill', 0, 1)],
  // Then they were lost.
  [killedAfterInstall, on('start', 0, 1), on('write'), on('corrupt', 0, 1)],
  // They were lost without having served.
  [killedAfterInstall, on('corrupt', 0, 1)],
  // Then its undo was killed too.
  [killedAfterInstall, on('reuse', 0), on('reuse', 1), on('wipe', 0, 1), { ...killedAfterInstall, do: 'undo' }],
  // A rollback was interrupted, and then one member was restored alone, and has become unreachable.
  [
    interruptedRollback,
    { ...plainly, do: 'restore-backup', hosts: [0], ssh: 'some' },
    ...[on('write'), on('partition', 0)],
  ],
  // After an interrupted rollback, a replacement was interrupted in a cluster that had formed anew.
  [
    interruptedRollback,
    ...[on('corrupt', 2), on('wipe-and-start', 0, 1), on('write')],
    { ...plainly, do: 'replace', hosts: [0, 2], end: { after: 0, by: 'ctrl-c' } },
  ],
);

export const histories = fc.record<History>({
  size: fc.constantFrom(3, 3, 3, 3, 3, 5, 2, 1),
  restartsOnFailure: fc.boolean(),
  events: fc
    .tuple(openings, fc.array(fc.oneof(fault, fault, command), { maxLength: 30, size: 'max' }))
    .map((parts) => parts.flat()),
});

const undo: Command = { ...plainly, do: 'undo', hosts: [0, 1] };
const failedAtStop: Command = { ...interruptedRollback, end: { after: 1, by: 'failure' } };

const complete: readonly History['events'][] = [
  // A restore that leaves out a member fails. Its confirmation was not for a restart.
  [on('kill', 2), { ...failedAtStop, hosts: [0, 1], ssh: 'some' }],
  // A restore fails beside the members that an earlier run has stopped.
  [interruptedRollback, on('start', 0), { ...failedAtStop, do: 'restore-from' }],
  // At the prompt of an undo, a stopped member becomes corrupt.
  [interruptedRollback, { ...undo, faults: atPrompt(on('corrupt', 0)) }],
  // At the prompt of an undo, the quorum loses a member that is out of sight.
  [interruptedReplacement, { ...undo, ssh: 'some', faults: atPrompt(on('kill', 2)) }],
  // A cluster of one is to join another, whose disk is full.
  [on('force', 1), on('force', 0), on('fill', 1), { ...plainly, do: 'replace', hosts: [0] }],
  // A replacement leaves out the host of a voter whose disk is full.
  [on('fill', 2), { ...plainly, do: 'replace', hosts: [0, 1], ssh: 'some' }],
  // The database of a member that a replacement has stopped becomes corrupt.
  [interruptedReplacement, on('rot', 0), undo],
  // Only a member on deleted files has a write that the stopped majority has lost.
  [...reverted, on('update'), on('update'), interruptedRollback, on('start', 0), on('unlink', 0), undo],
  // All data was lost after a restore, which has left a copy with a key that the salvage lacks.
  [...restoredAlone, on('corrupt', 0, 1, 2), { ...plainly, do: 'restore-salvage', hosts: [0] }],
  // The user gives up one write of a member. During its replacement, the others lose all their data.
  [
    ...revertedMeanwhile,
    { ...plainly, do: 'replace', hosts: [0], faults: [{ after: 2, fault: on('wipe-and-start', 1, 2) }] },
  ],
  // The data of a restore is lost. A compaction hides that the backup lacks a write of the copy from before that restore.
  [
    ...[...reverted, on('compact'), on('backup')],
    { ...plainly, do: 'restore-salvage', hosts: [0] },
    on('wipe-and-start', 0, 1, 2),
  ],
  // An undo leaves out a member that is running.
  [interruptedRollback, on('start', 2), { ...undo, ssh: 'some' }],
  // An undo on two hosts, beside a third that was restored alone and has become unreachable.
  [
    interruptedRollback,
    { ...plainly, do: 'restore-backup', hosts: [0], ssh: 'some' },
    ...[on('write'), on('partition', 0)],
    { ...plainly, do: 'undo', hosts: [1, 2], ssh: 'some', confirms: false },
  ],
  // A restore fails at its first step, while the members of an earlier one wait for a quorum.
  [
    ...[{ ...plainly, do: 'restore-backup', hosts: [0] } as const, on('partition', 0), on('corrupt', 0, 1, 2)],
    { ...plainly, do: 'undo', hosts: [0, 1], ssh: 'some' },
    { ...plainly, do: 'restore', hosts: [0], confirms: false, end: { after: 0, by: 'failure' } },
  ],
  // A restore left out a host and never served. That host has since been reinstalled for another cluster.
  [
    ...[on('partition', 0), on('wipe', 2)],
    { ...plainly, do: 'restore-foreign', hosts: [0, 1], ssh: 'some' },
    on('reuse', 2),
    { ...plainly, do: 'restore-backup', hosts: [0] },
  ],
  // A reinstalled host got our backup by hand, so it has no data of the other cluster left.
  [on('reuse', 1), on('etcdutl', 1), on('remove', 1), { ...plainly, do: 'restore-salvage', hosts: [0] }],
  // A member was forced into a cluster of its own. Its replacement stops it, and is then abandoned.
  [
    ...[on('partition', 0), on('force', 0)],
    { ...plainly, do: 'replace', hosts: [0], end: { after: 1, by: 'ctrl-c' } },
    { ...plainly, do: 'undo', hosts: [0] },
  ],
  // A host with the journal of a restore has founded a cluster, beside one with the disk of another cluster.
  [
    ...[killedAfterInstall, on('reuse', 0), on('reuse', 1), on('wipe', 0, 1)],
    { ...killedAfterInstall, do: 'undo' },
    { ...plainly, do: 'restore', hosts: [0], confirms: false, end: { after: 0, by: 'ctrl-c' } },
    ...[on('foreign', 2), on('wipe-and-start', 0), on('write'), on('revert', 0)],
    { ...plainly, do: 'restore', hosts: [0] },
  ],
  // The user agrees to discard an empty cluster. At the prompt, a colleague puts the old data back on a host.
  [
    ...[on('kill', 0, 1, 2), on('wipe-and-start', 0, 1, 2), on('unlink', 0, 1, 2)],
    { ...plainly, do: 'restore-salvage', hosts: [0], faults: atPrompt(on('revert', 0, 1, 2)) },
  ],
  // Only the data that a restore has installed ties an empty host to its cluster. Its peer has got the disk of another one.
  [
    ...[on('reuse', 1), on('wipe', 1), on('kill', 2)],
    { ...killedAfterInstall, hosts: [0, 1], ssh: 'some' },
    on('foreign', 0),
    { ...plainly, do: 'restore-backup', hosts: [0, 1], ssh: 'some' },
  ],
  // The cluster has formed anew, and looks like a later state of the backup that a colleague restores at the prompt.
  [
    ...[on('wipe-and-start', 0, 1, 2), on('update'), on('update')],
    { ...plainly, do: 'restore-foreign', hosts: [0], faults: atPrompt(on('etcdutl', 0)) },
  ],
  // The last key was deleted after a replacement had moved the data of one member aside.
  [
    { ...plainly, do: 'restore-foreign', hosts: [0] },
    { ...interruptedReplacement, end: { after: 5, by: 'ctrl-c' } },
    on('delete'),
  ],
  // Two hosts are emptied and started once an undo has stopped them.
  [
    ...[on('reuse', 0), on('partition', 0, 1, 2)],
    { ...plainly, do: 'restore-foreign', hosts: [0] },
    { ...plainly, do: 'undo', hosts: [0], faults: [{ after: 1, fault: on('wipe-and-start', 0, 1) }] },
  ],
  // A removed member serves with an outdated one. A restore stops both, and loses sight of the hosts.
  [
    ...saveImages,
    { ...interruptedReplacement, end: { after: 4, by: 'ctrl-c' } },
    ...[on('write'), on('kill', 2), on('revert', 1), on('start', 0, 1)],
    { ...plainly, do: 'restore-backup', hosts: [0], end: { after: 2, by: 'blindness' } },
  ],
  // The cluster has formed anew beside the data that a restore had staged. Another restore stops it, and fails.
  [
    on('corrupt', 1, 2),
    { ...plainly, do: 'restore', hosts: [0], end: { after: 1, by: 'ctrl-c' } },
    ...[on('wipe-and-start', 0, 1, 2), on('kill', 1)],
    { ...plainly, do: 'restore', hosts: [0], end: { after: 1, by: 'failure' } },
  ],
  // A restore that never served is abandoned, and the data that it had moved aside is corrupt.
  [
    ...[on('rot', 0), on('partition', 0, 1, 2)],
    { ...plainly, do: 'restore-backup', hosts: [0] },
    { ...plainly, do: 'restore', hosts: [0], end: { after: 1, by: 'failure' } },
  ],
  // Two restores in a row never served, because a member was lost in between.
  [killedAfterInstall, { ...killedAfterInstall, hosts: [0, 1], ssh: 'some', faults: atPrompt(on('rot', 0)) }],
  // Only one host still has the unused data of a rollback. The others serve their old data again.
  [
    killedAfterInstall,
    { ...plainly, do: 'restore-backup', hosts: [1, 2], ssh: 'some', end: { after: 0, by: 'ctrl-c' } },
    ...[on('start', 1, 2), on('write')],
  ],
  // An undo sees only the member that a replacement has stopped. The quorum, which lacks its last write, is lost at the prompt.
  [
    ...[...revertedMeanwhile, on('write')],
    { ...plainly, do: 'undo', hosts: [0], ssh: 'some', faults: atPrompt(on('kill', 1)) },
  ],
  // A stopped member was restored by hand. An undo sees only that one, while another runs in a cluster that has formed anew.
  [
    ...[on('wipe-and-start', 0, 1, 2), interruptedRollback, on('start', 2), on('etcdutl', 0), on('corrupt', 1)],
    { ...plainly, do: 'undo', hosts: [0], ssh: 'some' },
  ],
  // During a rollback, the cluster forms anew in the same directories.
  [
    on('keep-directory', 0, 1, 2),
    { ...plainly, do: 'restore-backup', hosts: [0], faults: atPrompt(on('wipe-and-start', 0, 1, 2), on('write')) },
  ],
  // The backup was restored by hand. At the prompt, a colleague puts back the old data, which looks like a later state.
  [
    ...[on('kill', 0, 1, 2), on('etcdutl', 0, 1, 2), on('start', 0, 1, 2)],
    { ...plainly, do: 'restore-foreign', hosts: [0], faults: atPrompt(on('revert', 0, 1, 2)) },
  ],
  // A restore of two empty hosts never served. The host that it left out has since been reinstalled for another cluster.
  [
    ...[on('kill', 2), on('wipe-and-start', 1), on('wipe', 0), on('partition', 0)],
    { ...plainly, do: 'restore-backup', hosts: [0, 1], ssh: 'some' },
    on('reuse', 2),
    { ...plainly, do: 'restore-backup', hosts: [0] },
  ],
  // Two members go back to an earlier state while a rollback has stopped the cluster. One of them runs on deleted files.
  [...saveImages, interruptedRollback, on('revert', 1, 2), on('start', 2), on('unlink', 2), undo],
  // Two members got a write during an unfinished rollback. The user gave it up only for a restore that never began.
  [
    ...[interruptedRollback, on('start', 1, 2), on('write'), on('kill', 1, 2)],
    { ...plainly, do: 'restore-backup', hosts: [1, 2], ssh: 'some', end: { after: 0, by: 'ctrl-c' } },
    { ...plainly, do: 'restore-backup', hosts: [0], confirms: false },
  ],
  // After a restore, a replacement has left the last copy of a write. One member still has an earlier state of the restored data.
  [
    ...[{ ...plainly, do: 'restore-backup', hosts: [0] } as const, on('kill', 0), on('start', 0), on('write')],
    { ...plainly, do: 'replace', hosts: [1] },
    ...[on('corrupt', 1, 2), on('revert', 0)],
    { ...plainly, do: 'restore', hosts: [0] },
  ],
  // An unfinished replacement has moved a write aside. Another host was then restored alone, so that write looks deleted.
  [
    ...[...revertedMeanwhile, on('remove', 0)],
    { ...plainly, do: 'replace', hosts: [0], end: { after: 5, by: 'crash' } },
    { ...plainly, do: 'replace', hosts: [0, 1], faults: [{ after: 3, fault: on('remove', 0, 2) }] },
    on('kill', 1, 2),
    { ...plainly, do: 'restore', hosts: [1], ssh: 'some' },
  ],
  // After a restore, the cluster has formed anew under its first IDs. Only its WAL shows a key that it has deleted again.
  [{ ...interruptedRollback, end: null }, on('wipe-and-start', 0, 1, 2), on('write'), on('delete'), undo],
  // A colleague starts the cluster that a rollback has stopped.
  [{ ...interruptedRollback, end: null, faults: [{ after: 2, fault: on('start', 0, 1, 2) }] }],
  // Another member is partitioned just after a replacement has stopped its own.
  ...[1, 2, 3].map((after): History['events'] => [
    { ...plainly, do: 'replace', hosts: [1], faults: [{ after, fault: on('partition', 2) }] },
  ]),
];

const completeOnFive: readonly History['events'][] = [
  // A host was removed and reinstalled. Only the data that an interrupted replacement has moved aside still lists it.
  [
    { ...interruptedReplacement, end: { after: 5, by: 'ctrl-c' } },
    ...[on('reuse', 3), on('remove', 3)],
    { ...plainly, do: 'restore-backup', hosts: [0] },
  ],
];

function ofSize(size: number) {
  return (events: History['events']): [History] => [{ size, restartsOnFailure: false, events }];
}

/** Every search begins with these, because 10,000 random histories may not have them. */
export const examples = [...complete.map(ofSize(3)), ...completeOnFive.map(ofSize(5))];

export function isCommand(event: Fault | Command): event is Command {
  return 'ssh' in event;
}
