told: defragmentation blocked all requests to the member
says: '{who} {was} blocked by defragmentation for {time}'
why: Defragmentation copies the entire database, and all requests to the member wait until it finishes.
check: '"bench check --log FILE" on the member''s log shows when each defragmentation ran and how long it took.'
remedy: Defragmentation blocks the member, so avoid it unless it frees a lot of space. "bench fix defrag" checks that first, and defragments one member at a time, the leader last.
destructive: true
effect: slow
explains-if-coinciding:
  member: [slow-commits]
examples: []
