# Every refusal of bench fix, by id. docs/refusals.md is generated from this table. src/troubles/template.ts describes the syntax.
#
#   manual   when it happens and what to do, in whole sentences without placeholders
#   reason   printed first
#   remedy   printed after a semicolon
#   command  optional; the next command on the way to a healthy cluster, printed on a line of its own

root-only:
  manual: Authentication is enabled, and the user lacks the root role. Add `--user root`.
  reason: 'this requires the root user of etcd: {error}'
  remedy: use --user root
