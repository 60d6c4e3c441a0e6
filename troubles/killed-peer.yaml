told: a peer connection closed abruptly
says: '{who} {how}'
cause: killed
why: A member that shuts down gracefully closes its connections cleanly. A member that is killed, crashes or stalls does not.
remedy: Check the log of that member for the same time period.
effect: away
observed-by: [members]
examples: []
