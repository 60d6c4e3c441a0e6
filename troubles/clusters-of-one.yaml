told: several replicas start without --initial-cluster, so each forms its own single-member cluster
why: A write to one replica is not replicated to the others.
remedy: Give all replicas the same --initial-cluster, listing every one of them.
effect: wrong-data
examples: []
