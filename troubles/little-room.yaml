told: the disk is almost full
why: etcd exits when its disk is full, and defragmentation needs space for a second copy of the database.
remedy: Free disk space, or enlarge the volume.
effect: later
examples: []
