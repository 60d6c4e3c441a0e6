told: a peer connection closed abruptly, as it does when a member is killed or crashes
says: '{who} was killed or crashed'
cause: killed
why: A member that shuts down gracefully closes its connections cleanly. A killed member does not.
remedy: Check the log of that member for the same time period.
effect: away
observed-by: [members]
examples: []
