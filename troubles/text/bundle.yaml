# The texts of a bundle (`bench check --bundle`), and what replaces data that a bundle omits.
readme: |
  The evidence that "bench check" collected, for a bug report. Written by {build}.

  Included: member names and addresses, metrics, the values of etcd's flags, log events, and facts about the host if etcd runs on it.
  Not included: keys, values, certificates, private keys, passwords, raw log lines, configuration files and environments.
  Anything that is not on an allow-list is replaced by xxxxx or by a number.
  Of saved files, only their names and the parsed results are included, with one masked line for each client error.
  With --kube, the state and the masked events of the etcd pods are included, and the names of the Secrets that were read.
  With --show-keys, log events include key prefixes and addresses.

  report.txt, report.html   the report
  evidence.json             the evidence

  To diagnose the evidence again, run "bench check" with the name of this archive.
droppedLine: '[{name}: ]etcd does not receive this line as written (the bundle omits the line)'
invalidYaml: the file is not a valid YAML map (the bundle omits the parser's message)
unprefixedKey: a key without a prefix
