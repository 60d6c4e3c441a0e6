told: requests take longer than 100 ms to apply
why: etcd applies requests one at a time, so a slow one delays all that follow it.
check: The server log has "apply request took too long", with each request and the size of its response.
remedy: Find the slow requests in the server log; "bench check --endpoints local" on the member's host groups them by prefix.
effect: slow
symptom: true
caused-by:
  member: [slow-disk, slow-commits, cpu, cpu-quota, defragmentation]
  cluster: [large-reads]
rule:
  title: Requests are applied within 100 ms
  threshold: '{countMin} slow applies during the check'
  warns: The check warns if at least {countMin} requests take longer than 100 ms to apply on one member during the check.
  limits: { countMin: 10 }
  source: etcd FAQ, "apply entries took too long"
  effect: slow
  evidence: '{member} had {count} slow applies in {ms}'
examples: []
