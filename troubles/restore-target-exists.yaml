told: the target directory of the restore already exists or cannot be read
why: A restore creates a new data directory, and never overwrites an existing one.
remedy: Restore into a new directory with --data-dir, and keep the old directory.
effect: none
examples: []
client:
  messages:
    - 'not empty or could not be read'
    - 'Error: data-dir "…" exists'
  examples:
    - 'Error: data-dir "/var/lib/etcd" not empty or could not be read'
