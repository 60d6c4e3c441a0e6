told: the backup is from a different cluster
why: Restoring this backup would load the data of another cluster.
remedy: Take a backup of this cluster. If all members have been replaced since the backup was taken, the backup is merely an old one of this cluster.
effect: later
examples: []
