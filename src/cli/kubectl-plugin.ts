#!/usr/bin/env node
/**
 * The npm package's `kubectl-etcd_check`. It is a file of its own, because the shims that npm writes on Windows do not
 * pass on the name under which they were called.
 */
process.env['BENCH_PROGRAM'] = 'kubectl-etcd_check';
await import('./main.ts');
