unreachable-hosts:
  manual: A restore cannot reach some hosts of `--ssh`. Bring them back if you can, because they may have the newest writes. If they are lost, restore on the other hosts.
  reason: 'the data on {hosts} cannot be read ({why})'
  remedy: bring {hosts|that host|those hosts} back if you can; if {hosts|it is|they are} lost, restore on the other hosts
  command: '{command}'
inaccessible-host:
  manual: A restore can log in to a host, but cannot use sudo there. Correct that, because a restore compares the data of all hosts.
  reason: '{gap}'
  remedy: correct the access to that host, and run this again
no-etcd-on-host:
  manual: A host of a restore has no etcd process, manifest or unit, or none with the port of `--etcd-port`. Check its name. On kubeadm, put a manifest that you have moved away in `/etc/kubernetes/stopped`.
  reason: '{gap}'
  remedy: check the name of the host; if you have moved its etcd.yaml away, put it in /etc/kubernetes/stopped
defrag-on-deleted-files:
  manual: A member runs on deleted or replaced files, so `space` or `defrag` could crash it. Replace that member first, or restore the cluster if no member has its files.
  reason: the data files of {unlinked} have been deleted or replaced, so a defragmentation could crash etcd there
  remedy: first run "bench fix replace MEMBER {flags}", or "bench fix restore {flags}" if no member has its files
unsafe-restart:
  manual: The repair needs a restart, but the configuration of a member has `--force-new-cluster`, or a changed data directory, name or peer URL. Revert the edit.
  reason: this repair needs a restart, which is not safe with that configuration
  remedy: '{remedy}'
quorum-not-seen:
  manual: A replacement needs a quorum, and the hosts of `--ssh` did not report one. Name the hosts of all members.
  reason: the hosts of --ssh did not report a quorum
  remedy: name the hosts of all members
host-not-named:
  manual: The member to replace is running, but its host is not in `--ssh`. Add the host, or use `--endpoints` for the manual steps.
  reason: no host of --ssh is configured as {member} with the peer URL {peerUrls}
  remedy: add its host to --ssh; to run the steps on that host by hand, use --endpoints instead
new-address-needed:
  manual: The member to replace is down, its host is not accessible, and `--ssh` names a new or an unreachable host. To move the member to a new host, install etcd there without starting it, and pass `NAME=PEER-URL`.
  reason: '{members} would be added again at {peerUrls}, where --ssh has no accessible host'
  remedy: to move {members|it|them}, pass NAME=PEER-URL for a new host of --ssh, on which etcd is installed but not started; to keep {members|that address|those addresses}, make {members|its host|their hosts} accessible through --ssh
  command: '[{command}]'
only-host:
  manual: '`--ssh` names only the host of the member to replace. Name the hosts of all members.'
  reason: --ssh names only the host of {member}, which is about to be removed
  remedy: name the hosts of all members
omitted-host-data:
  manual: The member to replace does not serve, and its host is not in `--ssh`, so its data cannot be compared. Name that host, or move the member to a new one. `--confirm data-loss` goes on without the comparison.
  reason: '{members} may have writes that the cluster lacks, and that data cannot be read'
  remedy: add the host of {member} to --ssh; if that host is lost, add a new one, and pass {member}=PEER-URL; to go on without comparing that data, add --confirm data-loss
unreadable-data:
  manual: The member to replace does not serve, and its data cannot be read on its host. Correct the fault that the refusal names. If the data is lost or not needed, add `--confirm data-loss`.
  reason: '{members} may have writes that the cluster lacks, and that data cannot be read ({reason})'
  remedy: '[{first}; ]if that data is lost or not needed, add --confirm data-loss'
small-quota:
  manual: The quota of the new member is below the size of the database, so the member would raise NOSPACE for the whole cluster. Raise `--quota-backend-bytes` on its host.
  reason: the database ({databaseBytes}) exceeds the quota of etcd on {host} ({quotaBytes}), so the cluster would reject all writes
  remedy: raise --quota-backend-bytes in the configuration there, and run this again
unexamined-peers:
  manual: A running member is to move, but the remaining quorum has a member whose host is not in `--ssh`. Add that host.
  reason: 'without {member}, the quorum would depend on {unseen}, which could not be examined'
  remedy: make {unseen|that host|those hosts} accessible through --ssh, and run this again
stalled-peer:
  manual: A running member is to move, but a member of the remaining quorum does not apply new writes. Check its disk.
  reason: the cluster would lose its quorum without {member}, because {peer} does not apply new writes
  remedy: check the disk of {peer}, and run this again
fragile-peers:
  manual: A running member is to be stopped by hand, but another member has a full disk or deleted data files. Repair that member first.
  reason: 'etcd on {fragile} has a full disk or deleted data files, so the quorum cannot count on {fragile|that member|those members}'
  remedy: repair that first
