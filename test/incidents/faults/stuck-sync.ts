/** A sync does not return. etcd tells of a slow one only when it has. */
import type { Fault } from '../fault.ts';

export const stuckSync: Fault = {
  id: 'stuck-sync',
  from: 'etcd: RaftAfterSaveSleep',
  silentSince: '3.4',
  is: ['slow-disk', 'standstill-in-sync', 'standstill'],
  looks: { live: ['member-hangs', 'member-apart', 'member-silent'], log: ['slow-requests', 'stuck-reads'] },
  fits: ({ loaded }) => loaded,
  tool: 'strace',
  inflict: (victim) => victim.tamper('fdatasync', 'delay_exit=600s'),
};
