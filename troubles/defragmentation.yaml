told: it was defragmented, and answered nothing meanwhile
says: '{who} {was} defragmented, and answered nothing for {time}'
why: A defragmentation copies the whole database, and everything else waits for it.
remedy: 'Defragmentation blocks the member, so avoid it unless it frees a lot of space. "bench fix defrag" checks that first, and takes one member at a time, the leader last.'
effect: slow
examples: []
