told: the database is close to its quota
why: At the quota, etcd raises the NOSPACE alarm and rejects every put.
check: Compare DB SIZE in "etcdctl endpoint status --cluster -w table" with --quota-backend-bytes.
remedy: 'Run "bench fix space": it checks what can be reclaimed, then compacts and defragments. If live keys fill the quota, delete some or raise --quota-backend-bytes.'
destructive: true
effect: later
examples: []
