told: the NOSPACE alarm is still raised, although the database is below its quota again
why: etcd never disarms an alarm by itself, and rejects every put while the alarm is raised.
check: '"etcdctl alarm list" shows NOSPACE, and "etcdctl endpoint status --cluster -w table" shows sizes well below the quota.'
remedy: Run "etcdctl alarm disarm".
destructive: true
effect: no-writes
examples: []
