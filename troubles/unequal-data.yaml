told: two members have different data
says: '{who} had different data; these logs do not show which copy is correct'
cause: broken-data
why: etcd periodically compares the members' hashes, and raises the CORRUPT alarm on a mismatch. Up to 3.5, the alarm names any member that differs from the leader, even if that member is the only correct one.
check: '"etcdctl endpoint hashkv --cluster -w table" shows different hashes for the same revision.'
remedy: 'Compare the members with "etcdctl endpoint hashkv --cluster". If a majority of the members have the same hash and one member differs, copy that member''s data and replace that member, even if the alarm names another one. "bench check --endpoints ..." prints the procedure. If all hashes are equal, only disarm the alarm. If no majority agrees, delete nothing, and save a snapshot of each member.'
destructive: true
effect: wrong-data
run:
  says: the members have different data (CORRUPT alarm), and the cluster rejects writes
  remedy: Find the member whose hash differs (`etcdctl endpoint hashkv --cluster`), and replace it with an empty one.
error:
  - 'etcdserver: corrupt cluster'
log:
  follows:
    - 'found hash mismatch: the data of a member differ from those of the others'
    - 'failed to raise the alarm CORRUPT'
  errors:
    - 'etcdserver: corrupt cluster'
examples:
  - 'Error: etcdserver: corrupt cluster'
client:
  messages:
    - 'alarm:CORRUPT'
    - 'Active Alarm(s): CORRUPT'
  examples:
    - '10.0.0.5:2379 is unhealthy: failed to commit proposal: Active Alarm(s): CORRUPT'
