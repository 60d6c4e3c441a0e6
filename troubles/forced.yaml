told: members were thrown out of the cluster, because another one was started with --force-new-cluster
says: '{who} {was} thrown out of the cluster: {by} was started with --force-new-cluster'
why: That flag makes a new cluster of one member and its data. The others are no members of it, and may have newer writes.
remedy: 'Delete nothing: the removed members may have the newest writes. Stop all members, and for each one copy {its-data}. Find out which side has the newest writes. Remove --force-new-cluster from the configuration. If the removed members have the newest writes, keep the forced member stopped, start the others with their data, and then replace the forced one.'
effect: wrong-data
examples: []
