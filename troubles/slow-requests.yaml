told: requests were slow
says: requests on {who} took up to {time}
why: Possible causes are a slow disk, a slow network, CPU starvation and large responses.
remedy: '{find-slowness}'
effect: slow
symptom: true
caused-by:
  member:
    [
      slow-disk,
      cpu,
      cpu-quota,
      large-reads,
      defragmentation,
      cpu-or-disk,
      standstill,
      standstill-in-sync,
      any-away,
      any-does-not-start,
      any-ends,
      any-wrong-data,
    ]
  cluster: [no-majority, no-way-between]
log:
  tells:
    - timed out waiting for read index response (local node might have slow network)
    - waiting for ReadIndex response took too long, retrying
    - apply request took too long
  follows:
    - avoid queries with large range/delete range!
    - request stats
    - server is likely overloaded
    - timed out sending read state
    - failed to get read index from Raft
    - ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader
    - …request "…" with result "…" took too long (…) to execute
    - ignored out-of-date read index response; local node read indexes queueing up and waiting to be in sync with leader (request ID want …, got …)
    - 'timed out waiting for read index response (local node might have slow network) timeout: …'
    - 'waiting for ReadIndex response took too long, retrying (sent-request-id: …, retry-timeout: …)'
    - … (leader …) A tick missed to fire. Node blocks too long!
    - failed to publish local member to cluster through raft
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"txn/util.go:93","msg":"apply request took too long","took":"604.07ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/pods\" ","response":"range_response_count:500 size:1200000"}'
