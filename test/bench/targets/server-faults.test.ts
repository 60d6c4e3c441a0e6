/**
 * Classifies why a server exited from the end of its log. The lines have the formats of etcd 3.4, etcd 3.5, bench node
 * and the Go runtime.
 */
import { expect, it } from 'vitest';
import { faultIn } from '../../../src/bench/targets/server-faults.ts';

it.each([
  ['C | mvcc/backend: cannot commit tx (write /d/member/snap/db: no space left on device)', 'disk-full'],
  ['{"level":"fatal","msg":"failed to commit to the backend","error":"no space left on device"}', 'disk-full'],
  ['{"level":"fatal","msg":"failed to save","error":"write /d/0.wal: disk quota exceeded"}', 'disk-full'],
  ['panic: create wal error: open /d/member/wal.tmp: read-only file system', 'read-only-disk'],
  ['{"level":"fatal","msg":"WAL","error":"fdatasync: input/output error"}', 'broken-disk'],
  ['http: Accept error: accept tcp 127.0.0.1:2379: accept4: too many open files; retrying in 1s', 'open-files'],
  ['{"level":"fatal","error":"listen tcp 127.0.0.1:23790: bind: address already in use"}', 'address-in-use'],
  ['C | etcdmain: cannot access data directory: mkdir /d/member: permission denied', 'no-permission'],
  ['fatal error: runtime: out of memory', 'no-memory'],
  // What etcd answers its users is no fault of the machine.
  ['{"level":"warn","msg":"failed","error":"etcdserver: permission denied"}', undefined],
  ['{"level":"warn","msg":"apply","error":"auth: permission denied"}', undefined],
  ['{"level":"info","msg":"closing etcd server"}', undefined],
])('the server log line $0 indicates the host fault $1', (line, kind) => {
  expect(faultIn(['{"level":"info","msg":"ready"}', line, 'goroutine 1 [running]:'])?.kind).toBe(kind);
});
