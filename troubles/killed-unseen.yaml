told: etcd was killed, or its host went down
says: '{who} was killed, or its host went down'
cause: killed
why: A new process started, and the previous one logged neither a shutdown nor a fatal error.
remedy: 'Check the system journal of the host: the etcd log does not show why the process stopped.'
effect: ends
examples: []
