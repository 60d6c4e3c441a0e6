told: etcd could not write to its disk
why: etcd exits when it cannot persist a write, because the write would otherwise be lost.
remedy: 'Read the error in the log message. Check the free space ("df -h" and "df -i"), the permissions of the etcd user, and "dmesg" for disk errors. Then start etcd again: its data is intact up to the last acknowledged write.'
effect: ends
run:
  says: the file system of {who} is read-only
  remedy: Check `dmesg` for why the kernel remounted the file system read-only. The usual cause is a failing disk.
log:
  follows:
    - 'Creating bucket "…" failed: …'
    - 'Creating bucket if not exist "…" failed: …'
    - 'Deleting bucket "…" failed: …'
    - 'Deleting key "…" failed: …'
    - 'Putting key "…" failed: …'
    - 'Starting a new transaction [writable: …] failed: …'
    - '[GOOS: …, GOARCH: …] maximum db size reached, minSize: … (allocSize: …), db.MaxSize: …'
    - '[GOOS: …, GOARCH: …] maximum db size reached, size: …, db.MaxSize: …'
    - '[GOOS: …, GOARCH: …] mmap failed, size: …, error: …'
    - '[GOOS: …, GOARCH: …] munmap failed, db.datasz: …, error: …'
    - '[GOOS: …, GOARCH: …] syncing bbolt db (…) failed: …'
    - '[GOOS: …, GOARCH: …] syncing file failed, db.datasz: …, error: …'
    - '[GOOS: …, GOARCH: …] truncating file failed, size: …, db.datasz: …, error: …'
    - 'getting file size failed: …'
    - 'getting map size failed: …'
    - 'starting readwrite transaction failed: …'
    - 'writeAt failed: …'
    - 'Committing transaction failed: …'
    - '[GOOS: …, GOARCH: …] fdatasync failed: …'
    - 'allocating failed, txid: …, count: …, error: …'
    - 'committing freelist failed: …'
    - 'failed to close the file (…): …'
    - 'growing db size failed, pgid: …, pagesize: …, error: …'
    - 'spilling data onto dirty pages failed: …'
    - 'writeAt failed, offset: …: …'
    - 'writeAt failed, pgid: …, pageSize: …, error: …'
    - 'writeMeta failed: …'
    - 'writing data failed: …'
    - failed to remove file
    - failed to unlock/close
    - failed to remove a broken snap file
    - failed to remove broken snapshot file …
    - failed to write a snap file
    - error unlocking … when purging file (…)
    - 'failed to remove file, path: …, error: …'
    - failed to preallocate space when creating a new WAL
    - failed to create a temporary WAL directory
    - failed to flock an initial WAL file
    - failed to fsync the parent data directory file
    - failed to open the parent data directory
    - failed to preallocate an initial WAL file
    - failed to rename the temporary WAL directory
    - failed to seek an initial WAL file
    - failed to allocate space when creating new wal file (…)
  last-words:
    - failed to create WAL
    - failed to save hard state and entries
    - create wal error
    - failed to close Raft storage
    - failed to release Raft wal
    - failed to save Raft hard state and entries
    - failed to save Raft snapshot
    - failed to save state and entries error
    - failed to sync Raft snapshot
    - raft close storage error
    - create snapshot directory error
    - failed to close old backend
    - failed to create snapshot
    - failed to purge snap db file
    - failed to purge snap file
    - failed to purge wal file
    - failed to release wal
    - failed to get snapshot from Raft storage
    - failed to save snapshot
    - get snapshot from raft storage error
    - save snapshot error
    - failed to save v2 store data
    - store save should never fail
    - cannot begin tx
    - cannot close database
    - cannot rename database
    - failed to remove db.tmp after defragmentation completed
    - cannot commit tx
    - cannot create bucket
    - cannot delete key from bucket
    - cannot put key into bucket
    - cannot rollback tx
    - failed to begin tx
    - failed to close database
    - failed to close tmp database
    - failed to rename tmp database
    - failed to commit tx
    - failed to create a bucket
    - failed to delete a bucket
    - failed to delete a key
    - failed to rollback tx
    - failed to write to a bucket
    - failed to close WAL during cleanup
    - failed to close WAL during reopen
    - failed to rename WAL during cleanup
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/raft.go:265","msg":"failed to save Raft hard state and entries","error":"write /var/lib/etcd/member/wal/1.tmp: file too large"}'
