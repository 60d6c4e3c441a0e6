# The automatic follow-ups of a cluster check, and what they find.
title: Follow-ups
budget: These extra checks run automatically to explain a problem, and are limited to about {ms}, {requests} requests and {bytes}. To switch them off, add --no-follow-up.

done:
  contents: Sampled the keys on {member} for {ms}. To read all keys, add --contents.
  traffic: Watched the writes on {member} for {ms}. To watch longer and see single keys, add --traffic.
  clients: Watched the client connections for {ms}. To watch longer, add --traffic.
  leases: Sampled the leases on {member} for {ms}.

skipped:
  contents: 'Did not sample what fills the database: {why}. To read the keys, add --contents.'
  traffic: 'Did not watch the writes: {why}. To watch them, add --traffic.'
  clients: "Did not identify the clients: {why}. To identify them, run the check with --traffic on a member's host, as root."
  leases: 'Did not sample the leases: {why}. To inspect them, run "etcdctl lease list" and "etcdctl lease timetolive ID --keys".'

reasons:
  switched-off: --no-follow-up is set
  container-limits: etcd's containers have CPU or memory limits, which extra requests could exhaust
  no-spare-voter: the cluster cannot tolerate another member failure
  memory-pressure: a member is short of memory
  no-healthy-follower: no follower is healthy enough for extra requests
  no-healthy-leader: the leader is not healthy enough for extra requests
  slow: the follower responded too slowly
  over-budget: the limit on time, requests or bytes for extra checks was reached

contents:
  estimate: This is an estimate from {keysSeen} of {keys} {keys|key|keys} and some of their values.
  live: 'live keys fill the database: {prefix} uses an estimated {share}, with {keys} {keys|key|keys} of about {valueBytes}'
  history: 'old revisions fill the database{isCompacted||, because its history was never compacted}: {prefix} uses an estimated {share}, with {revisions} revisions of {keys} {keys|key|keys}'
  deleted: 'live keys use only an estimated {liveBytes}, and the rest is partly filled pages and the history of deleted or overwritten keys{isCompacted||, which was never compacted}'
  freed: live keys use only an estimated {liveBytes}, and the rest is compacted history, which a defragmentation reclaims

longRead:
  found: 'the database of {member} keeps growing{isCertain||, probably} because {reader}, and etcd cannot reuse freed pages in the meantime: {bytes} in use, {isEstimate|for at most about|while the other members need} {neededBytes}{isEstimate| of data|}'
  full: 'all puts are rejected: {reason}'
  near: 'all puts will soon be rejected: {reason}'
  reader:
    backup: 'a snapshot (backup) is still being read from {member}[ by {who}]'
    peer: '{member} is still sending a snapshot to another member'
    unknown: a read transaction stays open on {member}, as for a slow backup or a very large range request
  remedy:
    backup: Cancel the backup ("etcdctl snapshot save", or a backup job), or let it finish. Then run "bench fix space". Save future snapshots to a local disk first, and upload them afterwards.
    peer: Check the network path to the member that receives the snapshot, and its disk. After the transfer, run "bench fix space".
    unknown: Find the client with "bench check --endpoints local --traffic" on the member's host, and stop it. Then run "bench fix space".

slowRequests:
  large: 'large range reads[ under {prefix}] slow down {member}: its log shows {count} recent ones, with responses of {responseBytes} that took up to {slowestMs}'
  most: '{share} of the slow requests in the log of {member} are {isRead|reads|writes}[ under {prefix}], which took up to {slowestMs}'
  many: '{member} has counted {count} slow requests[, and logged {logged} in the last hour]. Its server log lists them ("took too long").'

leases:
  attached: '{count} of {sampled} sampled leases have keys[ under {prefix}], and a TTL of {ttlMs}'
  unused: '{count} of {sampled} sampled leases have no keys, and a TTL of {ttlMs}'

soleClient: the only client of {member} is {who}
soleCaller: the only client that stays connected is {who}
