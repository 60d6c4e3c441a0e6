told: the configuration contains the unexpanded variable {what}
why: etcd does not expand variables. systemd does not expand them in an EnvironmentFile either. Kubernetes expands only the form $(NAME), and only for variables that the container defines.
remedy: Replace the variable with its value, or define it where the command line is expanded.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - 'expected IP in URL for binding (…://$'
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"expected IP in URL for binding (http://$(POD_IP):2380)"}'
