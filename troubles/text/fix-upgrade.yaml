# What `bench fix upgrade` says. An error is printed as "why; remedy".
nothing: All {allReachable||reachable }members run {to}.[ {note}]
plan: '{members} will be upgraded from etcd {versions} to {to}.'

note:
  unidentified: >-
    bench cannot identify the Kubernetes distribution that runs this etcd: follow only the lines for yours.
    VERSION stands for a version of your distribution that ships etcd {to}.
  distribution: >-
    {distribution} {isOwnRoll|upgrades the members itself, and bench only monitors the upgrade|bundles its own etcd}.
    VERSION stands for a version of {distribution} that ships etcd {to}. Read its guide first: {source}
  storedMembersUnread: 'The stored member list was not read: {evidence}.'
  warning: 'Warning ({id}): {evidence}.[ {remedy}]'
  walUnread: The WAL of {names} was not read, and may have entries that crash the new version. Run "{command}" there first.
  unreachable: >-
    The version of {members} cannot be read from this host.
    Afterwards run "bench fix upgrade --to {to} --endpoints local" there, on one host at a time.
  noFaultTolerance: Writes stop while a member is down.
  rollback: >-
    While any member runs the old version, you can roll back by starting the old binary.
    Once all are upgraded, a rollback requires a downgrade or the snapshot.
  wait: Run each command only when bench prints "Now". To resume after an interrupt, run the same command again.

now: 'Now, {where}:'
notStarted: not started
waiting: waiting until {members} {members|runs|run} {to}
interrupted: stopped waiting until {members} {members|runs|run} {to}
alreadyDone: '{members} {members|runs|run} {version}'
done: '{members} {members|runs|run} {version}, and {members|has|have} caught up'
unhealthy: 'do not stop any member now: {problem}'
unhealthyRemedy: fix that, and run this again
otherDown: 'do not stop any member now: {members} {members|is|are} being upgraded, but {down} {down|does|do} not respond'
otherDownRemedy: start all members, and run this again
down: '{down} {down|does|do} not respond'
wrongVersion: '{member} runs {version} instead of {to}'
timedOut: after {waitedMs}, {problem}
failedRemedy: run "bench check --log" on its server log to find the cause, and run this again when all members are running
rollback: 'Do not upgrade any other member. To roll back, {where}:'
noRollback: >-
  Once all members have started with {to}, the cluster version is raised, and the old binary exits at startup.
  If that has happened, fix the error that stops the new version, or
  {canReplace|replace the member ("bench fix replace")|restore the snapshot ("bench fix restore")}.
