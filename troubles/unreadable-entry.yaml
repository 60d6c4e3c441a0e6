told: 'etcd cannot decode a WAL entry: another version wrote it, or it is corrupt'
why: Upgrading through two minor versions in quick succession leaves entries that the new version does not understand.
remedy: If etcd was just upgraded, start the previous version again. {raft-snapshot} Otherwise the WAL is corrupt.
repair: rebuild
effect: does-not-start
log:
  tells:
    - failed to unmarshal
    - 'unmarshal … should never fail: …'
    - failed to unmarshal member
    - 'unmarshal member should never fail: …'
  last-words:
    - unmarshal should never fail
    - cannot parse invalid wire-format data
  only-at-end: true
examples:
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"pbutil/pbutil.go:38","msg":"unmarshal should never fail (proto: cannot parse invalid wire-format data)"}'
