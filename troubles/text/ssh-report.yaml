# What a report says about the hosts of --ssh.
title: Hosts
onHost: 'on {host}: {evidence}'
runOn: 'Run as root on {hosts}:'
restore: Delete nothing, and check that the data volumes are mounted. If the data remains unusable, rebuild the cluster from the newest data that is left. The command shows its plan, and asks before it changes anything.
restoreUnlessStarts: Delete nothing.[ Stop etcd on {empty}, whose data is unusable.] Run this command before you start etcd on {members}. It reads every data directory, and names the members that are safe to start, or shows a plan to rebuild the cluster.
restoreWithout: 'Bring {hosts} back if you can: {hosts|it|they} may have the newest writes, or still serve behind a network partition.[ Stop etcd on {empty}, whose data is unusable.][ Do not start etcd on {members} yet.] If {hosts|that host is|those hosts are} lost, make sure that {hosts|it stays|they stay} off, and rebuild the cluster from the newest data that is left:'
restoreBackup: 'No checked host has etcd data, so do not start etcd yet.[ Bring {hosts} back if you can.] If there should be data, check that the data volumes are mounted. Otherwise restore a snapshot, with its path in place of BACKUP. Without that argument, the command searches the hosts for other copies of the data.'
newHost: 'If the {members|host|hosts} of {members} can come back, start etcd there on its own data. To replace a lost host, install and configure etcd on a new one, but do not start it. Then repeat this check with the new host in --ssh instead of the lost one, which prints the command.'
move: 'If the {members|host|hosts} of {members} {members|is|are} lost, keep {members|it|them} off, and move {members} to the empty {members|host|hosts} {hosts}:'

oldMembers:
  found: '{current} {current|is|are} the current cluster: it was restored without {old}, which still {old|has|have} the old data'
  remedy: 'Send clients only to {current}.[ Stop etcd on {running} first.] This command adds {old} to the current cluster, and asks before it discards a write:'

unfinished:
  found: 'a repair is unfinished on {hosts}: "{command}"'
  down: '{members} {members|is|are} down, and {found}'
  remedy: 'Unless the repair is still running, resume it with the same command. "{undo}" abandons it instead, which leaves the original problem.'

gaps:
  unreachable: '{host} was not checked: {why}'
  other-port: '{host} has no etcd with the client port of --etcd-port'
  no-etcd: '{host} has no etcd process, manifest or systemd unit'
  no-sudo: '{host} was not checked: reading the files of etcd needs root, and "sudo -n sh" failed. The ssh user needs passwordless sudo without requiretty'
  sudo-log: '{host} was not checked: sudo records command output there (log_output), so reading the private keys of etcd would copy them into its I/O log. Run "sudo bench check --endpoints local" on {host} instead'
  not-root: '{host} was checked without root, because "sudo -n sh" failed (it needs passwordless sudo without requiretty), so parts of its log, configuration and resource usage may be missing'

otherMembers: 'The server {members|log|logs}, configuration and resources of {members} were not checked. This command includes {members|that member|those members}'
unknownPeers: 'No other member was found in the configuration on {host}, which omits members that joined later. If the cluster has other members, name their hosts: --ssh {host},HOST2,HOST3'
peersBeforeRestore: If the cluster has other members, they may still have quorum, so first repeat this check with --ssh {host},HOST2,HOST3. The rest applies only to a single-member cluster.
