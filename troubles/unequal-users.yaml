told: one member rejects a user that the other members accept
why: The member's keys for --auth-token=jwt differ from those of its peers, or it joined through a snapshot, after which early 3.5 versions lose tokens or users.
remedy: With --auth-token=jwt, give all members the same key pair. Otherwise, restart that member, and upgrade etcd.
effect: away
examples: []
