told: other processes write heavily to the etcd disk
why: An fsync also waits for the writes of other processes, so their I/O bursts stall etcd.
remedy: Give etcd a dedicated disk, or move the other writers to another disk.
effect: slow
examples: []
