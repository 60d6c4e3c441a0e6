told: 'the database has stale peer URLs from before a "member update": etcd 3.5.1 to 3.5.19 did not record the change where 3.6 reads it'
why: etcd 3.6 reads the member list from its database. After the next Raft snapshot and restart, each member dials the old peer URLs, which leaves the cluster without a leader.
check: '"bench check --endpoints ... --upgrade-to 3.6" compares the stored list with the live one.'
remedy: '{bridge} If the cluster already runs 3.6, make each member also listen on its old URL, and repeat "etcdctl member update" for each.'
destructive: true
effect: no-writes
examples: []
