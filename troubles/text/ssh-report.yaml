# What a report says about the hosts of --ssh.
title: Hosts
onHost: 'on {host}: {evidence}'
runOn: 'Run as root on {hosts}:'
restore: Delete nothing, and check that the data volumes are mounted. If the data remains unusable, rebuild the cluster from the newest data that is left. The plan says what would be lost.
restoreUnlessStarts: Delete nothing.[ Stop etcd on {empty}, whose data is unusable.] Run this command before you start etcd on {members}. It reads every data directory, and names the members that are safe to start, or shows a plan to rebuild the cluster.

unfinished:
  found: 'a repair is unfinished on {hosts}: "{command}"'
  down: '{members} {members|is|are} down, and {found}'
  remedy: 'Unless the repair is still running, run "{command}" again to resume it. To abandon it and restart what it stopped, run:'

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
