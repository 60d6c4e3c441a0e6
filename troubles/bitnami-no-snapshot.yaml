told: the Bitnami start script tried to restore a snapshot, but found none
why: The script restores a snapshot if startFromSnapshot is enabled, or if disasterRecovery is enabled and too few members respond.
remedy: Delete no volume, because the members may still have their data. Check the snapshot volume and the file name in the chart values. If you did not intend a restore, find out why the other members do not respond.
effect: does-not-start
examples: []
client:
  messages:
    - 'There was no snapshot to restore'
  examples:
    - 'etcd 10:00:00.00 ERROR ==> There was no snapshot to restore!'
