told: the member was added again, but it last ran with the ID of the removed member
why: Adding a member creates a new ID. etcd keeps the old ID if its data directory is not empty, and derives it again with --initial-cluster-state=new.
remedy: The member list already has the new member, so do not add it again.
repair: join
effect: does-not-start
examples: []
