told: a client consumes its watch events too slowly, or not at all
why: The client's cache is stale, and etcd buffers its events in memory. After the next compaction, the client must list all keys again.
check: The metrics etcd_debugging_mvcc_slow_watcher_total and etcd_debugging_mvcc_pending_events_total stay above 0 on one member.
remedy: Identify the client with "bench check --endpoints local --traffic" on that member's host, and restart it. If it falls behind again, give it more CPU or a faster network, or have it watch fewer keys.
effect: slow
examples: []
