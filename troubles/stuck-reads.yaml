told: linearizable reads were stuck waiting for the leader
says: reads on {who} were stuck waiting for the leader; these logs do not show why
cause: slow-requests
why: A linearizable read must first confirm with the leader that the member's data is current (ReadIndex).
remedy: '{find-slowness}'
effect: slow
examples: []
