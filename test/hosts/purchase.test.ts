/** Hosts that are limited to what the suite says to buy pass that suite without a warning. RECORD=DIR copies the results there. */
import { cpSync } from 'node:fs';
import { expect, it } from 'vitest';
import { change, inLab, limitCpu, limitDisk, limitMemory, members, run, shape, useLab } from './lab.ts';

// The lab has only this machine's cores, so both loads are small. Only specification.test.ts limits the fsync latency.
const smallest = { cores: 2, memoryGib: 8, diskGib: 20, diskMegabytes: 50, networkMegabits: 1_000 };

useLab({ diskGib: smallest.diskGib });

it.each([
  ['nodes=200', { ...smallest, writeIops: 2_000 }],
  ['load=s', { ...smallest, writeIops: 2_000 }],
])(
  'hosts limited to the recommended hardware pass the benchmark suite with the setting %s',
  { timeout: 1_500_000 },
  async (setting, limits) => {
    for (const host of members) {
      limitMemory(host, limits.memoryGib * 2 ** 30);
      limitCpu(host, limits.cores);
      limitDisk(host, '/mnt/a', limits.writeIops);
      limitDisk(host, '/mnt/a', limits.diskMegabytes * 1e6, 'bps');
      shape(host, `${limits.networkMegabits}mbit`);
    }
    // A VM that drops idle pages from its cache fails the compaction step. bench then advises mlock, which root may use.
    change('laptop', "sed -i 's/^User guest/User root/' config", "sed -i 's/^User root/User guest/' config");
    const { read } = await run(
      `preproduction --ssh h1,h2,h3 --dir /mnt/a --set ${setting} --set flags.memory-mlock=true`,
    );
    if (process.env['RECORD']) cpSync(inLab('results'), process.env['RECORD'], { recursive: true });

    const { verdict, criteria, purchase, ceiling } = read('summary.json');
    expect([verdict, criteria.filter(({ status }) => status !== 'pass')]).toEqual(['PASS', []]);
    expect(ceiling).not.toBeNull();
    // A larger size than the limit passes all the more. A smaller one has not been tested.
    for (const [quantity, limit] of Object.entries(limits))
      expect(purchase!.buy[quantity as keyof typeof limits], quantity).toBeGreaterThanOrEqual(limit);
  },
);
