told: a member is slow to respond, although the network is fast
why: The check sends trivial requests that need neither the disk nor the leader, and the member's kernel acknowledges them at once. So the delay is in the etcd process, which usually waits for a CPU or for memory.
remedy: 'Check the member''s CPU use and limit, competing processes and swapping: run "bench check --endpoints local" on its host. Do not raise the timeouts.'
effect: slow
symptom: true
explains:
  cluster: [far-apart]
caused-by:
  # `cpu` is not named as a suspect: low CPU use of its own does not rule out that a member waits for one.
  member: [cpu-quota, any-slow]
rule:
  title: Members respond as quickly as the network allows
  threshold: fewer than {stallsMin} of 40 trivial requests take {stallMs} ms, on a fast link
  warns: The check warns if at least {stallsMin} of 40 trivial requests to one member take {stallMs} ms or longer, although the network is fast and another member has no such delays.
  limits: { stallsMin: 5, stallMs: 60 }
  effect: slow
examples: []
