told: one member rejects a user that the other members accept
why: "The member's keys for --auth-token=jwt may differ from those of its peers. Alternatively, the member received a snapshot when it joined: early 3.5 versions then lose tokens or users."
remedy: With --auth-token=jwt, give all members the same key pair. Otherwise, restart that member, and upgrade etcd.
effect: away
examples: []
