import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readTar, writeTar } from '../../src/archive/tar.ts';

const files = new Map([
  ['a/one.txt', 'Größe\n'],
  ['a/two.txt', 'x'.repeat(512)],
  ['a/empty.txt', ''],
]);
const archive = writeTar(files, new Date('2026-05-01T12:00:00Z'));
const withoutFolders = new Map([...files].map(([name, text]) => [name.slice(2), text]));

describe('a tar archive', () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'qb-tar-'));
  });
  afterAll(() => rm(folder, { recursive: true }));
  const tar = (...args: readonly string[]): Buffer => execFileSync('tar', args, { cwd: folder });

  it('is read back as it was written', () => expect(readTar(archive)).toEqual(withoutFolders));

  it('can be unpacked by tar, and can be read after tar has repacked it', async () => {
    await writeFile(join(folder, 'a.tar'), archive);
    tar('xf', 'a.tar');
    expect(readTar(tar('cf', '-', 'a'))).toEqual(withoutFolders);
  });

  it.each([
    { what: 'truncated inside a header', damaged: archive.subarray(0, 600), words: 'truncated' },
    { what: 'truncated inside a file', damaged: archive.subarray(0, 515), words: 'truncated' },
    { what: 'corrupt in a header', damaged: Buffer.from(archive).fill(0x37, 124, 130), words: 'corrupt' },
    { what: 'empty', damaged: Buffer.alloc(0), words: 'truncated' },
  ])('that is $what is rejected', ({ damaged, words }) => expect(() => readTar(damaged)).toThrow(words));
});
