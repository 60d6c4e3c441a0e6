told: the member stopped logging and responding
says: '{who} stopped logging and responding'
cause: killed
why: The peers lost contact with the member, and its own log ends. It may have been killed, paused or partitioned.
remedy: Check whether the process is running. If not, check the system journal for what killed it. If it is, check the network and the disk.
effect: ends
symptom: true
examples: []
