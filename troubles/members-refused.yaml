told: a membership change was rejected because too few members were active
why: After the change, the active members would not have formed a quorum.
remedy: Find the unavailable member with "etcdctl endpoint health --cluster" and "etcdctl member list". Start it, or remove it first if it is permanently gone, and retry the change. etcd also rejects changes for 5 s after a member starts.
effect: later
log:
  tells:
    - 'Reject add member request: the number of started member (…) will be less than the quorum number of the cluster (…)'
    - 'Reject promote member request: the number of started member (…) will be less than the quorum number of the cluster (…)'
    - 'Reject remove member request: the number of started member (…) will be less than the quorum number of the cluster (…)'
    - rejecting member add; started member will be less than quorum
    - rejecting member promote; started member will be less than quorum
    - rejecting member remove; started member will be less than quorum
    - not enough started members, rejecting member add …
    - not enough started members, rejecting promote member …
    - not enough started members, rejecting remove member …
    - rejecting member add request; not enough healthy members
    - rejecting member promote request; not enough healthy members
    - rejecting member remove request; not enough healthy members
  follows:
    - error promoting member … (…)
    - failed to promote a member
    - unexpected v2 response error
    - v2 response error
    - Validation on configuration change failed
    - 'Validation on configuration change failed: …'
    - not healthy for reconfigure, rejecting member add …
    - reconfigure breaks active quorum, rejecting remove member …
    - rejecting member add request; local member has not been connected to all peers, reconfigure breaks active quorum
    - rejecting member add request; local member has not been connected to majority peers, reconfigure breaks active quorum
    - rejecting member remove request; local member has not been connected to all peers, reconfigure breaks active quorum
error:
  - 'etcdserver: re-configuration failed due to not enough started members'
  - 'etcdserver: unhealthy cluster'
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/server.go:1418","msg":"rejecting member add request; not enough healthy members","local-member-id":"8211f1d0f64f3269","error":"etcdserver: re-configuration failed due to not enough started members"}'
client:
  examples:
    - 'level=fatal msg="etcd cluster join failed: etcdserver: unhealthy cluster"'
