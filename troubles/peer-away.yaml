told: a peer is unreachable
says: '{who} [could not reach {peer}, which ]is not responding'
cause: unreached
why: The connection error in the log has the details.
remedy: Check the log of that member for the same time period.
effect: away
examples: []
