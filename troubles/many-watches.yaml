told: clients are leaking watches
why: Each watch uses memory, and every change to a key is sent to all of its watchers. etcd eventually runs out of memory.
remedy: 'Restart the clients one at a time: etcd_debugging_mvcc_watcher_total drops when you restart the leaking one. Fix that client to cancel a watch before it opens a replacement.'
effect: later
examples: []
