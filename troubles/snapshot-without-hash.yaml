told: the snapshot file has no checksum
why: '"etcdctl snapshot save" appends a SHA-256 checksum. A file without one was copied from a data directory, or is truncated.'
remedy: Verify the file with "bench check --backup FILE". Use --skip-hash-check only for an intact copy of member/snap/db.
effect: none
examples: []
client:
  messages:
    - 'snapshot missing hash'
    - 'sha256 checksum not found'
  examples:
    - 'Error: snapshot missing hash but --skip-hash-check=false'
