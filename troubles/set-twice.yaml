told: an option is set both as a flag and as the environment variable {what}
why: etcd rejects an option that is set both as a flag and as an environment variable, even if the values are equal.
check: '"systemctl cat etcd" shows the flags. The variables are in Environment=, or in the file that EnvironmentFile= points to.'
remedy: Remove either the flag or the variable, and start etcd again. "bench check --config FILE" lists all options that are set twice.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - conflicting environment variable "{what}" is shadowed by corresponding command-line flag (either unset environment variable or disable flag)
    - conflicting environment variable is shadowed by corresponding command-line flag
examples:
  - 'Mar 01 10:00:00 infra1 etcd[1638]: conflicting environment variable "ETCD_NAME" is shadowed by corresponding command-line flag (either unset environment variable or disable flag)'
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"flags/flag.go:85","msg":"conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))","environment-variable":"ETCD_NAME"}'
