told: the WAL in member/wal is corrupt, typically after a power loss or a disk failure
says: '{who} could not read its data: {told}'
cause: broken-data
why: Every WAL record has a checksum. etcd repairs a truncated final record automatically, but cannot repair corruption before it.
remedy: '{keep-data}'
repair: rebuild
effect: wrong-data
log:
  only-at-end: true
  last-words:
    - crc mismatch
    - max entry size limit exceeded
    - read wal error
    - failed to read WAL
    - failed to find WAL
    - failed to open WAL
    - failed to repair WAL
    - 'wal: file not found'
    - 'wal: slice bounds'
    - 'wal: conflicting metadata'
    - 'wal: snapshot mismatch'
    - 'wal: snapshot not found'
    - 'wal: unexpected EOF'
    - 'walpb:'
    - 'snap: corrupted'
    - 'snap: snapshot file is corrupted'
    - 'snap: empty snapshot'
    - 'snap: no available snapshot'
    - slice bounds out of range…wal
    - slice bounds out of range…entries
    - 'proto: wrong wireType'
    - 'proto: illegal tag'
    - unmarshal …failed
    - WAL error (…) cannot be repaired
    - open wal error
    - failed to parse WAL file name
    - failed to parse WAL name
    - parse correct name should never fail
    - bad wal name
    - 'wal: file sequence numbers'
    - unexpected block type
    - 'wal: decoder not found'
  follows:
    - failed to copy
    - failed to create backup file
    - failed to fsync
    - failed to read file
    - failed to repair
    - failed to truncate
    - could not repair error (…)
    - could not repair …, failed to copy file
    - could not repair …, failed to create backup file
    - could not repair …, failed to read file
    - could not repair …, failed to sync file
    - could not repair …, failed to truncate file
examples:
  - '{"level":"fatal","ts":"2026-03-01T10:00:00.000Z","caller":"etcdserver/storage.go:95","msg":"failed to read WAL, cannot be repaired","error":"walpb: crc mismatch"}'
  - '2026-03-01 10:00:00.000001 C | etcdserver: open wal error: wal: file not found'
  - '2026-03-01 10:00:00.000001 C | etcdserver: read wal error (wal: max entry size limit exceeded, recBytes: 1212) and cannot be repaired'
