told: the latest backup is corrupt or incomplete
why: etcd refuses to restore a snapshot whose SHA-256 checksum does not match. However, etcd does restore a snapshot with corrupt database pages, and keys are then missing.
check: '"bench check --backup FILE" verifies the entire file.'
remedy: Take a new backup, and keep the previous one. Check the job that saved and copied this file.
effect: later
examples: []
client:
  messages:
    - 'expected sha256 …, got'
    - 'snapshot file integrity check failed'
  examples:
    - 'Error: expected sha256 [12 34], got [56 78]'
