/** Tests block device layouts that the VM in test/vm does not have. */
import { expect, it } from 'vitest';
import { storageOf, wholeDeviceOf } from '../../src/metrics/block-devices.ts';

const parents: Record<string, string> = { sda1: 'sda', sda2: 'sda', sdb1: 'sdb', md0p1: 'md0' };
const slaves: Record<string, string[]> = {
  md0: ['sdb1', 'sda1'],
  onRaid: ['md0p1'],
  thin: ['data', 'metadata'],
  data: ['sda2'],
  metadata: ['sda2'],
  cycle: ['cycle'],
};
const sysfs = {
  read: async (path: string) => {
    const [device = '', file, slave = ''] = path.split('/').slice(4);
    return file === 'slaves' ? `${slave}\n` : (parents[device] ?? '');
  },
  files: { list: async (path: string) => slaves[path.split('/')[4]!] ?? [] },
};

for (const { title, device, ...expected } of [
  { title: 'a plain disk resolves to itself', device: 'sda', whole: 'sda', disks: ['sda'] },
  {
    title: 'a thin volume with data and metadata on one partition resolves to the disk of that partition',
    device: 'thin',
    whole: 'sda',
    disks: ['sda'],
  },
  {
    title: 'a volume on a RAID partition resolves to both disks of the array',
    device: 'onRaid',
    whole: 'md0',
    disks: ['sda', 'sdb'],
  },
  {
    title: 'a device that sysfs lists as its own backing device resolves to itself, without looping',
    device: 'cycle',
    whole: 'cycle',
    disks: ['cycle'],
  },
])
  it(`in the lookup of physical disks, ${title}`, async () => {
    expect(await storageOf(device, sysfs)).toEqual(expected);
  });

it('treats the datasets of a ZFS pool as one device', async () => {
  const [pool, dataset, other] = await Promise.all(
    ['tank', 'tank/etcd/wal', 'fast/etcd'].map((source, i) =>
      wholeDeviceOf({ point: '/', fileSystem: 'zfs', source, deviceId: `0:${i}`, options: 'rw' }),
    ),
  );
  expect(dataset).toBe(pool);
  expect(other).not.toBe(pool);
});
