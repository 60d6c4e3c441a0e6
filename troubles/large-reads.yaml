told: clients send large range requests
says: clients read up to {size} in one request[ under "{key}"], taking up to {time}
why: etcd builds each response entirely in memory, which delays other requests.
check: '"bench check --log FILE" on the member''s log shows the key prefix and the response size of slow range requests.'
remedy: Find the client that sends these requests, and make it paginate (--limit) or watch instead.
effect: slow
explains-if-coinciding:
  member: [cpu, slow-commits, slow-network]
observed-by: [bulk-reads]
caused-by:
  member: [large-reads]
rule:
  title: No large range reads slow down a member
  threshold: '{countMin} slow reads of {responseBytesMin} under one prefix in the server log, while requests are slow'
  warns: The check warns if requests are slow and a server log shows at least {countMin} slow range reads under one prefix, each with a response of {responseBytesMin} or more.
  limits:
    countMin: 3
    responseBytesMin: 1048576 # 1 MiB
  effect: slow
  evidence: '{member} logged {count} large range reads'
examples: []
