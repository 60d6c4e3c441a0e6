told: members that a restore left out are back with their old data
why: A restore forms a new cluster. The members that it left out still belong to the old one, and serve outdated data whenever they have a quorum.
check: The data directory of a restored member has the files member/restored and last-members, and last-members lacks the old members.
remedy: Stop etcd on the old members. Then add them to the restored cluster with "bench fix replace NAME --ssh HOSTS", which asks before it discards a write.
destructive: true
effect: wrong-data
rule:
  title: No host has a member from before the last restore
  threshold: no host of --ssh has a member that the last restore left out
  warns: The check warns if a host of `--ssh` has the data of a member that `bench fix restore --ssh` left out, and fails if that member is running.
  effect: wrong-data
examples: []
