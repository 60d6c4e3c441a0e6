/**
 * Three members must pass a load on hosts that are limited to the hardware that an earlier run of that load
 * recommended. Memory is not limited.
 */
import { beforeAll, describe, expect, it } from 'vitest';
import { delayFsyncs, limitCpu, limitDisk, members, on, run, shape, useLab } from './lab.ts';

useLab();

beforeAll(() => {
  for (const host of members)
    on(host, `umount /mnt/b; mkfs.xfs -qf ${host}.b; mount -o loop ${host}.b /mnt/b; chmod 1777 /mnt/b`);
});

const loads = [
  'kubernetes --set nodes=180 --set podsPerNode=2',
  's --rate 80 --set values.size=10KiB --set thresholds.maxP99=150ms',
  'soak --set megabytes=5 --set writesPerSec=70 --set readsPerSec=50 --set compactionSeconds=9',
];

describe.each([
  ['ext4', '/mnt/a'],
  ['xfs', '/mnt/b'],
])('on %s', (fileSystem, directory) => {
  it.each(loads)('the load "%s" passes on hosts limited to its recommended hardware', async (load) => {
    const command = `${load} --ssh h1,h2,h3 --target etcd --dir ${directory} --duration 21s --rounds 1 --no-controls`;
    const { requirements } = (await run(command)).read('verdict.json');
    expect(requirements).toMatchObject({ fileSystem });
    const { fsyncMs, cores, writeIops, diskBytesPerSec, networkBytesPerSec } = requirements!.recommended;
    for (const host of members) {
      delayFsyncs(host, 0.6 * fsyncMs); // the real fsync comes on top of the delay
      limitCpu(host, cores);
      limitDisk(host, directory, writeIops ?? expect.fail('no IOPS'));
      limitDisk(host, directory, diskBytesPerSec!, 'bps');
      shape(host, `${networkBytesPerSec}bps`);
    }
    expect((await run(command)).text).toMatch(/^PASS/);
  });
});
