/** Tests `--disk`: which values are rejected before anything starts, and which variants the disks produce. */
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readDisks } from '../../../src/bench/targets/disks.ts';
import { noOverrides } from '../../../src/bench/workload/workload-overrides.ts';
import { readExperiment } from '../../../src/bench/workload/workload-file.ts';

let folder = '';
beforeAll(async () => void (folder = await mkdtemp(join(tmpdir(), 'disks-'))));
afterAll(() => rm(folder, { recursive: true }));

describe('the flag --disk NAME=DIR', () => {
  it('identifies the mount behind a directory, and leaves no files there', async () => {
    const [disk] = await readDisks([`a=${folder}`]);
    expect(disk).toMatchObject({ name: 'a', directory: folder });
    expect(disk!.options).toMatch(/^rw/);
    expect(await readdir(folder)).toEqual([]);
  });

  for (const { label, texts, why } of [
    { label: 'a value without NAME=', texts: ['FOLDER'], why: /expected NAME=DIR/ },
    {
      label: 'a directory that does not exist',
      texts: ['a=FOLDER/none'],
      why: /^--disk a=.*: no such file or directory$/,
    },
    { label: 'the same disk name twice', texts: ['a=FOLDER', 'a=FOLDER'], why: /the disk name a is already in use/ },
    {
      label: 'two disks on the same device',
      texts: ['a=FOLDER', 'b=FOLDER'],
      why: /^--disk b=.*: it is on the same device as a: /,
    },
    { label: '/proc as a disk', texts: ['a=/proc'], why: /^--disk a=\/proc: / },
  ]) {
    it(`rejects ${label}`, async () => {
      await expect(readDisks(texts.map((text) => text.replace('FOLDER', folder)))).rejects.toThrow(why);
    });
  }

  it('rejects a file in place of a directory', async () => {
    const file = join(folder, 'file');
    await writeFile(file, '');
    await expect(readDisks([`a=${file}`])).rejects.toThrow('not a directory');
    await rm(file);
  });
});

describe('the disk-placement workload', () => {
  const disk = (name: string) => ({ name, directory: `/${name}`, device: name, fileSystem: 'ext4', options: 'rw' });
  const variantsFor = async (...names: string[]) =>
    (await readExperiment('disk-placement', noOverrides, names.map(disk))).variants;

  it('separates the WAL from the data with two disks, and adds a noisy neighbour with one disk', async () => {
    const two = await variantsFor('hdd', 'nvme');
    expect(two.map(({ name, data, wal }) => [name, data?.name, wal?.name])).toEqual([
      ['all on hdd', 'hdd', undefined],
      ['data on hdd, WAL on nvme', 'hdd', 'nvme'],
      ['all on nvme', 'nvme', undefined],
    ]);
    const one = await variantsFor('hdd');
    expect(one.map(({ neighbour }) => neighbour)).toEqual([null, { bytesPerSec: 50 * 1024 * 1024, sync: true }]);
  });

  it('explains which --disk flags it needs', async () => {
    await expect(variantsFor()).rejects.toThrow('name them with --disk NAME=DIR');
    await expect(variantsFor('a', 'b', 'c')).rejects.toThrow('needs 1 or 2 disks (--disk), not 3');
    await expect(readExperiment('s', noOverrides, [disk('a')])).rejects.toThrow('does not use --disk');
  });
});
