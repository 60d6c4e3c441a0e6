told: a member accepts connections but does not respond
why: The process is paused or blocked on disk I/O.
remedy: 'Check the process state (ps -o stat,wchan -p PID). T means paused: resume it with kill -CONT. D means blocked on disk I/O.'
effect: away
examples: []
