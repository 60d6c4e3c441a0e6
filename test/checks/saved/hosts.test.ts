/** What dmesg, df and fio contribute to the diagnosis of saved files. */
import { expect, it } from 'vitest';
import { findingOf } from '../../../src/checks/check.ts';
import { type Contribution, diagnoseFindings, measurementsOf } from '../../../src/checks/diagnosis/causes.ts';
import { profiles } from '../../../src/checks/profiles.ts';
import { hostContribution } from '../../../src/checks/rules/host-clues.ts';
import type { KnownMember } from '../../../src/checks/view/member-pods.ts';
import { LogStoryReader } from '../../../src/logs/story.ts';
import { clusterRules } from '../../../src/troubles/rules.gen.ts';
import { collectedAt, df, hostFiles } from './host-files.ts';

const members: readonly KnownMember[] = [
  { name: 'cp1', addresses: ['10.0.0.1'], isRunning: true },
  { name: 'cp2-0a1b2c3d', addresses: ['10.0.0.2'], isRunning: false },
];

/** Everything but the passes. */
function results({ findings, clues }: Contribution): string {
  return [...clues.map(({ finding }) => finding!), ...findings.filter(({ status }) => status !== 'pass')]
    .map(({ status, trouble, id }) => `${status} ${trouble ?? id}`)
    .join();
}

const at = (time: string, message: string): string => `kern: err: [2026-${time}:00Z]: ${message}\n`;
const recent = (message: string): string => at('03-01T10:20', message);
const kill = 'Out of memory: Killed process 812 (etcd) total-vm:11800000kB, anon-rss:4100000kB';
const ioError = (device: string): string => recent(`I/O error, dev ${device}, sector 2048 op 0x1:(WRITE)`);
const [roomy, full] = ['50G 10G 40G 20%', '50G 50G 0 100%'];
const root = df(`/dev/sda1 ${roomy} /`);
const slowFio = '99th percentile of fsync is 15000000 ns';

it.each([
  ['a recent OOM kill gives a failure', recent(kill), 'fail out-of-memory'],
  ['an OOM kill of k3s gives a failure', recent(kill.replace('etcd', 'k3s-server')), 'fail out-of-memory'],
  ['an OOM kill of unknown age gives a warning', `[ 100.000000] ${kill}`, 'warn out-of-memory'],
  ['an OOM kill some hours ago gives a warning', at('03-01T05:00', kill), 'warn out-of-memory'],
  ['an old OOM kill is ignored', at('02-01T10:20', kill), ''],
  ['an old OOM kill in a journal is ignored', `Dec 24 10:00:00 cp2 kernel: ${kill}`, ''],
  ['an OOM kill long before the last line is ignored', `[ 100.000000] ${kill}\n[900000.000000] eth0: link up`, ''],
  [
    'a kill of another process is ignored',
    recent('etcd invoked oom-killer') + recent(kill.replace('etcd', 'java')),
    '',
  ],
  ['a hung task gives a failure', recent('INFO: task etcd:812 blocked for more than 120 seconds.'), 'fail blocked'],
  [
    'a hung task of another process is ignored',
    recent('INFO: task etcdctl:812 blocked for more than 120 seconds.'),
    '',
  ],
  [
    'a full conntrack table gives a failure',
    recent('nf_conntrack: table full, dropping packet'),
    'fail conntrack-full',
  ],
  ["errors of etcd's disk give a failure", root + ioError('sda'), 'fail disk-failed'],
  ['errors of another disk are ignored', root + ioError('sdb'), ''],
  ['errors of a floppy drive are ignored', ioError('fd0'), ''],
  ['errors of an unknown disk give a warning', ioError('sdb'), 'warn disk-failed'],
  [
    'errors that may be below LVM give a warning',
    df(`/dev/mapper/vg-root ${roomy} /`) + ioError('sdb'),
    'warn disk-failed',
  ],
  [
    'a read-only remount gives a failure',
    root + ioError('sda') + recent('EXT4-fs (sda1): Remounting filesystem read-only'),
    'fail read-only-disk',
  ],
  ['a full root file system gives a failure', df(`/dev/sda1 ${full} /`), 'fail disk-full'],
  [
    'a full root file system and a dedicated etcd disk are not reported',
    df(`/dev/sda1 ${full} /`, `/dev/sdb ${roomy} /var/lib/etcd`),
    '',
  ],
  [
    'a full disk of k3s gives a failure',
    df(`/dev/sda1 ${roomy} /`, `/dev/sdb ${full} /var/lib/rancher`),
    'fail disk-full',
  ],
  [
    'full snap and backup mounts are ignored',
    df(`/dev/sda1 ${roomy} /`, `/dev/loop0 ${full} /snap/core/1`, `/dev/sdb ${full} /backup/etcd`),
    '',
  ],
  ['a full overlay file system skips the free-space check', df(`overlay ${full} /`), 'skip df-space'],
  ['little free space gives a warning', df('/dev/sda1 50G 48G 2G 96% /var'), 'warn little-room'],
  [
    'no inodes left gives a failure',
    'Filesystem Inodes IUsed IFree IUse% Mounted on\n/dev/sda1 640 640 0 100% /',
    'fail disk-full',
  ],
  ['a slow disk in a fio result gives a warning', slowFio, 'warn slow-disk'],
  ['fio without fdatasync skips the fsync check', 'fio-3.33', 'skip fio-fdatasync'],
])('saved output from the host of a member that is down: %s', (_, text, expected) => {
  expect(results(hostContribution(hostFiles(text, 'cp2.example.com'), members))).toBe(expected);
});

it.each([
  ['a recent OOM kill is only a warning', recent(kill), 'warn out-of-memory'],
  ['I/O errors of an unknown disk are not a failure', ioError('sdb'), 'skip kernel-disk-errors'],
])('in the kernel log of the host of a running member, %s', (_, text, expected) => {
  expect(results(hostContribution(hostFiles(text, '10.0.0.1'), members))).toBe(expected);
});

it('a saved fio result is judged by the limit of the selected profile', () => {
  expect(results(hostContribution(hostFiles(slowFio), [], profiles.cloud))).toBe('');
});

it.each([
  ['that is recent is reported as the reason why a member is down', recent(kill), [['members']]],
  [
    'of unknown age is reported separately from the member that is down',
    `[ 100.000000] ${kill}`,
    [['members'], ['kernel-oom-kill']],
  ],
])('an OOM kill %s', (_, text, explained) => {
  const down = findingOf(clusterRules.members, {
    status: 'fail',
    evidence: '',
    trouble: 'member-down',
    members: members.slice(1),
  });
  const { clues } = hostContribution(hostFiles(text, 'cp2'), members);
  const { causes } = diagnoseFindings([down], [...clues, ...measurementsOf(down)]);
  expect(causes.map(({ explains }) => explains)).toEqual(explained);
});

it('an OOM kill that the log reader reports is not reported a second time', () => {
  const line = `Mar 01 10:20:00 cp2 kernel: ${kill}`;
  const reader = new LogStoryReader();
  reader.file('journal.txt', Date.parse(collectedAt))(line);
  expect(results(hostContribution({ ...hostFiles(line), story: reader.story }, []))).toBe('');
});
