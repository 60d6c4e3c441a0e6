told: the target directory of the restore already exists or cannot be read
why: A restore creates a new data directory, and never overwrites an existing one.
remedy: Keep the existing directory, and restore into one that does not exist yet. "bench fix restore FILE" prints the steps for your installation.
destructive: true
effect: none
examples: []
client:
  messages:
    - 'not empty or could not be read'
    - 'Error: data-dir "…" exists'
  examples:
    - 'Error: data-dir "/var/lib/etcd" not empty or could not be read'
