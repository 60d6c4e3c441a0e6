told: the client could not open a socket or write a file on its own host
why: The error comes from the operating system of the client, not from etcd.
remedy: Check the resource that the error names (open file limit, memory or disk) where the client runs.
effect: none
self-explanatory: true
examples: []
