told: two members have different data
says: '{who} had different data, and these logs do not say which are right'
cause: broken-data
why: etcd compares the members now and then, and raises the alarm CORRUPT. Until 3.5 it names whoever differs from the leader, which may be the only one that is right.
check: '"etcdctl endpoint hashkv --cluster -w table" has different hashes for the same revision.'
remedy: 'Compare the members with "etcdctl endpoint hashkv --cluster". If one differs from a majority that agrees, copy its data and replace it, whichever member the alarm names; "bench check --endpoints ..." prints the procedure. If all hashes are equal, only disarm the alarm. If no majority agrees, delete nothing, and save a snapshot of each member.'
effect: wrong-data
run:
  says: the members hold different data (alarm CORRUPT), and take no more writes
  remedy: Find the member whose hash differs (`etcdctl endpoint hashkv --cluster`), and replace it with an empty one.
error:
  - 'etcdserver: corrupt cluster'
examples:
  - 'Error: etcdserver: corrupt cluster'
