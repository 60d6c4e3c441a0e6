told: a repair was started and has not finished
why: '"bench fix --ssh" keeps a journal on each host that it changes, until the repair ends. An interrupted repair can leave members stopped.'
check: The first line of /var/lib/quorumbench-repair on the member's host is the command of the repair.
remedy: Unless the repair is still running, run its command again to resume it. To abandon it and restart what it stopped, run "bench fix undo --ssh HOSTS" with the same hosts.
destructive: true
effect: later
rule:
  title: No repair is unfinished
  threshold: no member's host has a repair journal
  warns: The check warns if a member's host has the journal of an unfinished repair, and fails if that member is not running.
  effect: later
examples: []
