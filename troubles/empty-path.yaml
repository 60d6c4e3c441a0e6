told: a required file name is empty, such as --cert-file or --key-file for an https:// URL
why: The option is missing, or its value comes from an unset variable.
remedy: Set --cert-file and --key-file for https:// client URLs, and --peer-cert-file and --peer-key-file for https:// peer URLs. Look for other options with an empty value.
effect: does-not-start
log:
  last-words:
    - 'open : no such file or directory'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"open : no such file or directory"}'
