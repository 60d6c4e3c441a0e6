told: the member was removed from the cluster, possibly while it was down, or was started with an old WAL directory
says: '{who} is rejected by its peers: it was removed from the cluster, possibly while it was down, or was started with an old WAL directory'
cause: removed
why: A removed member ID can never rejoin the cluster. The peers reject the member, and it exits.
remedy: If the removal was intended, leave the member stopped.
repair: rejoin
effect: does-not-start
examples: []
