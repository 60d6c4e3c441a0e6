told: etcd rejects many client writes
why: A rejected write is not stored, and retrying it does not help.
remedy: Find the error in the client's log, and pass it to "bench explain".
effect: none
independent: true
examples: []
