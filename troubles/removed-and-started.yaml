told: the member was restarted after it had been removed from the cluster
says: '{who} was restarted after it had been removed, with its old data or with --initial-cluster-state=new'
cause: removed
why: A removed member ID can never rejoin the cluster, so the peers reject the member.
remedy: If the removal was intended, leave the member stopped.
repair: rejoin
effect: does-not-start
examples: []
