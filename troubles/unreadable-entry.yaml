told: 'it cannot read an entry of its write-ahead log: another release wrote it, or it is damaged'
why: An upgrade over two minor releases in a short time leaves entries that the new release does not know.
remedy: 'If etcd was just upgraded, start the previous version again. {raft-snapshot} Otherwise the WAL is corrupt. {replace-or-restore}'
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
