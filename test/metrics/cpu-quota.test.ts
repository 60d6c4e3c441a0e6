import { describe, expect, it } from 'vitest';
import { cpuQuotaOf, groupsIn, parseCpuQuota } from '../../src/metrics/cpu-quota.ts';

/** Of a container with half a core, on a kernel with version 2. */
const stat = `usage_usec 5020123
user_usec 4800000
system_usec 220123
nr_periods 940
nr_throttled 310
throttled_usec 15200000
`;

describe('the CPU quota of a cgroup', () => {
  for (const { limit, cores } of [
    { limit: '50000 100000\n', cores: 0.5 },
    { limit: 'max 100000\n', cores: null },
    { limit: '-1 100000', cores: null },
  ])
    it(`is ${cores === null ? 'unlimited' : `${cores} cores`} if the limit file contains "${limit.trim()}"`, () =>
      expect(parseCpuQuota({ stat, limit })).toEqual({ cores, periods: 940, heldBack: 310 }));

  it('is unknown when the limit file is empty', () => expect(parseCpuQuota({ stat, limit: ' ' })).toBeNull());

  it.each([
    {
      what: 'cgroup v2',
      cgroup: '0::/system.slice/etcd.service\n',
      groups: ['/sys/fs/cgroup/system.slice/etcd.service', '/sys/fs/cgroup/system.slice', '/sys/fs/cgroup/'],
    },
    {
      what: 'cgroup v1 in hybrid mode',
      cgroup: '5:cpuset:/\n4:cpu,cpuacct:/docker\n0::/x\n',
      groups: ['/sys/fs/cgroup/cpu/docker', '/sys/fs/cgroup/cpu/'],
    },
    { what: 'a system without cgroups', cgroup: '', groups: [] },
  ])('is looked up in the cgroup and all of its ancestors: $what', ({ cgroup, groups }) =>
    expect(groupsIn(cgroup)).toEqual(groups),
  );

  it.each(['/../etcd.service', '/unmounted'])(
    'is unknown if the files of the cgroup %s are not visible',
    async (path) => {
      const read = (file: string) => Promise.resolve(file === '/proc/7/cgroup' ? `0::${path}\n` : '');
      expect(await cpuQuotaOf(7, read)).toBeNull();
    },
  );

  it.runIf(process.platform === 'linux')('can be read for this process', async () =>
    expect(await cpuQuotaOf('self')).not.toBeNull(),
  );
});
