told: the member was shut down and not restarted
says: '{who} was shut down and not restarted'
cause: stopped
why: A stopped member still counts toward the quorum size, so the cluster tolerates one failure fewer.
remedy: 'Start the member if it should be running. If it is permanently gone, remove it from the cluster: "bench check --endpoints ..." prints the procedure.'
effect: away
observed-by: [members]
examples: []
