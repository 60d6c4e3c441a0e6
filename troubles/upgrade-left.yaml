told: the members run different etcd versions
why: An upgrade is in progress or was not finished. The cluster offers only the features of its oldest member.
remedy: Finish the upgrade.
effect: later
examples: []
