told: k3s or RKE2 found certificate or credential files that are newer than their copies in the datastore
why: The files were edited or regenerated on this server, or the datastore was restored from an older snapshot. The server exits because it would no longer match the other servers.
remedy: If the datastore has the versions that you want, move the files that the message lists to a backup directory, and restart the server. It recreates them from the datastore.
effect: does-not-start
examples: []
client:
  messages:
    - 'newer than datastore and could cause a cluster outage'
  examples:
    - 'level=fatal msg="/var/lib/rancher/k3s/server/cred/passwd newer than datastore and could cause a cluster outage. Remove the file(s) from disk and restart to be recreated from datastore."'
