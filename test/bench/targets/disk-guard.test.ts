import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { DiskGuard, refuseFullDisks } from '../../../src/bench/targets/disk-guard.ts';

const members = ['a', 'b', 'c'].map((name) => join(tmpdir(), 'not-there-yet', `${name}.data`));

it('the disk space guard rejects a load that does not fit on the disk, and reports the required and the free space', async () => {
  const { bfree, bsize } = statfsSync(tmpdir());
  await expect(refuseFullDisks(members, bfree * bsize)).rejects.toThrow(
    /^the disk of .* has [\d.,]+ \w+ free, but 3 members need at least [\d.,]+ \w+$/,
  );
  await expect(refuseFullDisks(members, 1e6)).resolves.toBeUndefined();
});

it('the disk space guard lets a load continue while there is free space', async () => {
  const guard = await DiskGuard.open(members);
  await guard.look();
  expect(guard.full.aborted).toBe(false);
});
