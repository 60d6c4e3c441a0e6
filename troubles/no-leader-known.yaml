told: the members were trying to elect a leader
says: the members were trying to elect a leader
cause: lost-leader
why: An election takes place at cluster startup, and whenever the leader is lost.
remedy: Check the logs of the other members, and the network between the members.
effect: no-writes
symptom: true
observed-by: [leader]
examples: []
