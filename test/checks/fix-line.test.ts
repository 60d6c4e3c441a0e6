/** The `bench fix` command that a run suggests must connect to the cluster that the run used, and to no other. */
import { expect, it } from 'vitest';
import { runFixLine } from '../../src/checks/fix-line.ts';

const endpoints = ['https://b:2381'];

it.each([
  [
    '--endpoints https://a:2379 --endpoints https://b:2381 --cacert ca',
    undefined,
    '--endpoints https://b:2381 --cacert ca',
  ],
  ['--endpoints local', undefined, '--endpoints local'],
  ['--endpoints https://b:2381 --ssh ha,hb', ['hb'], '--ssh hb --etcd-port 2381'],
  ['--endpoints https://b:2381 --ssh ha', [null], '--endpoints https://b:2381'],
  ['--endpoints https://b:2381 --kube', ['etcd-0'], '--endpoints https://b:2381'],
])(
  'after "bench run s %s", the suggested bench fix command connects to the cluster that the run used',
  (flags, hosts, connection) => {
    const command = `bench run s ${flags}`.split(' ');
    expect(runFixLine(['leftovers'], command, { endpoints, hosts })).toBe(`bench fix leftovers ${connection}`);
  },
);
