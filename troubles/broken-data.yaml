told: etcd cannot read its data
says: '{who} could not read its data'
why: A power loss, a full disk or a failing disk can corrupt the most recently written files.
remedy: '{keep-data}'
repair: rebuild
effect: wrong-data
run:
  says: '{who} cannot read its data'
  remedy: Check `dmesg` for disk errors.
examples: []
