told: members were removed from the cluster because another member was started with --force-new-cluster
says: '{who} {was} removed from the cluster: {by} was started with --force-new-cluster'
why: --force-new-cluster creates a new single-member cluster from one member's data. The other members are not part of it, and may have newer writes.
remedy: 'Delete nothing: the removed members may have the newest writes. Stop all members, and for each one copy {its-data}. Find out whether the removed members or the forced member (the one started with the flag) has the newest writes. Remove --force-new-cluster from the configuration. If the removed members have the newest writes, keep the forced member stopped, start the others with their data, and then replace the forced one.'
destructive: true
effect: wrong-data
examples: []
