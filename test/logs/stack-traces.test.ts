import { expect, it } from 'vitest';
import { normalizePaste } from '../../src/logs/pasted-text.ts';

const panic = 'panic: runtime error: invalid memory address or nil pointer dereference';
const command = 'go.etcd.io/etcd/etcdctl/ctlv3/command.(*fieldsPrinter).hdr(0x0?, 0x0)';
const bolt = 'go.etcd.io/bbolt.(*Cursor).search(0xc000248940, 0x0)';

it.each([
  ['drops a panic in etcdctl itself', [command], false],
  ['keeps a panic of etcdctl while it reads a database file', [bolt, command], true],
  ['keeps a panic of the server', ['go.etcd.io/etcd/etcdserver.(*EtcdServer).apply(0x0)'], true],
])('the cleanup of pasted log text %s', (_, frames, isKept) => {
  const lines = normalizePaste([panic, '', 'goroutine 1 [running]:', ...frames].join('\n'));
  expect(lines.includes('panic: ')).toBe(isKept);
});
