told: etcd exited with a fatal error
says: '{who} exited with a fatal error'
cause: start
why: bench does not recognize this error. The error text says what etcd could not recover from.
remedy: Fix the problem in the error message, and start etcd again.
effect: ends
run:
  says: '{who} exited unexpectedly'
  remedy: Fix the problem that the server reports, and repeat the run.
examples: []
