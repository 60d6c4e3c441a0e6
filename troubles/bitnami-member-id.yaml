told: the start script could not find this member's ID, so it cannot update or rejoin the cluster
why: The Bitnami script reads the ID from the file member_id or from the member list. The ID is empty if the first start did not complete, or the member was removed when its pod stopped.
remedy: Delete nothing yet. Run "bench check --endpoints ..." against the other members, which shows whether they have a quorum and still list this member.
effect: does-not-start
error:
  - 'bad member ID arg (strconv.ParseUint: parsing ""'
  - 'member_id: No such file or directory'
examples:
  - 'Error: bad member ID arg (strconv.ParseUint: parsing "": invalid syntax), expecting ID in Hex'
