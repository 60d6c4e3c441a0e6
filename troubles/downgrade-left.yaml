told: a downgrade is enabled but not finished
why: The cluster is limited to the features and the storage format of the older version.
remedy: 'Finish the downgrade, one member at a time. If no downgrade is intended, cancel it before you restart any member: "bench check --endpoints ..." prints the command.'
effect: later
examples: []
