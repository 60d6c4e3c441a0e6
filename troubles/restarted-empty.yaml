told: etcd lost its data directory and restarted as a new, empty cluster
says: '{who} lost its data directory and restarted as a new, empty cluster: it has none of its earlier keys[ (it had reached revision {revision})]'
why: Without a WAL, etcd bootstraps a new cluster and serves it as if nothing had happened. The data directory was deleted, its volume was not mounted or is not persistent, or --data-dir changed.
check: The files in member/wal are no older than the last start.
remedy: 'Unless you reset the cluster on purpose, stop this member, so that no client acts on the empty cluster. Delete nothing. Look for the old data: an unmounted volume, or a directory that etcd used before.'
repair: rebuild-database
effect: wrong-data
examples: []
