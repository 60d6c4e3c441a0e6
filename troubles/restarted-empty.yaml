told: etcd lost its data directory and restarted as a new, empty cluster
says: '{who} lost its data directory and restarted as a new, empty cluster: it has none of its earlier keys[ (it had reached revision {revision})]'
why: Without a WAL, etcd bootstraps a new cluster and serves it as if nothing had happened. The data directory was deleted, its volume was not mounted or is not persistent, or --data-dir changed.
check: The files in member/wal are no older than the last start.
remedy: 'First check whether other members exist and still have the data. If they do, replace this member, and do not restore a backup. Otherwise, stop etcd and its clients, so that nothing acts on the empty cluster. Delete nothing. Look for the old data: an unmounted volume, or a directory that etcd used before. If the old data is gone, restore your latest backup with "bench fix restore FILE". If you reset the cluster on purpose, ignore this finding, which clears a day after the restart.'
effect: wrong-data
examples: []
