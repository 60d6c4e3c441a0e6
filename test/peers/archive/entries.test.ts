/** `entriesOf` on archives that tar, zip and xz wrote, intact and broken. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { entriesOf } from '../../../src/archive/entries.ts';
import type { WalkOptions } from '../../../src/archive/entry.ts';
import { defaultLimits, type Limits } from '../../../src/archive/limits.ts';
import { writeTar } from '../../../src/archive/tar.ts';

const root = fs.mkdtempSync(join(tmpdir(), 'entries-'));
afterAll(() => fs.rmSync(root, { recursive: true }));

type Files = Record<string, string | Buffer>;
const everything: WalkOptions = { wants: () => true, onUnreadable: () => {}, onBytes: () => {} };
/** Longer than one chunk of input or output. */
const noise = Array.from({ length: 4_500 }, (_, i) => createHash('sha256').update(`${i}`).digest('hex')).join('\n');

function directoryOf(files: Files): string {
  const directory = fs.mkdtempSync(join(root, 'd'));
  for (const [name, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(directory, name)), { recursive: true });
    fs.writeFileSync(join(directory, name), content);
  }
  return directory;
}

const shell = (command: string, files: Files): Buffer =>
  execFileSync('sh', ['-c', command], { cwd: directoryOf(files), maxBuffer: 2 ** 24 });
const tar = (files: Files): Buffer => shell('tar -cf - *', files);
const zip = (files: Files, flags = ''): Buffer => shell(`zip -qr ${flags} .zip * && cat .zip`, files);
const xz = (input: string | Buffer): Buffer => execFileSync('xz', ['-0'], { input });
const saved = (content: string | Buffer): string => join(directoryOf({ input: content }), 'input');
const cut = (bytes: Buffer): Buffer => bytes.subarray(0, Math.floor(bytes.length * 0.7));
const patched = (bytes: Buffer, at: number): Buffer => Buffer.from(bytes).fill('#', at, at + 4);

/** The texts, and the reasons for what was unreadable, by their paths below the input. */
async function walk(path: string, limits: Partial<Limits> = {}, wants = everything.wants) {
  const files: Record<string, string> = {};
  const unreadable: string[] = [];
  const onUnreadable: WalkOptions['onUnreadable'] = (part) =>
    void unreadable.push(`${part.path.slice(path.length)}: ${part.why}`);
  for await (const entry of entriesOf(path, { ...everything, wants, onUnreadable }, { ...defaultLimits, ...limits })) {
    let text = '';
    for await (const chunk of entry.read()) text += chunk.toString();
    files[entry.path.slice(path.length)] = text;
  }
  return { files, unreadable };
}

describe('the archive reader, on intact input,', () => {
  const long = `${'namespace/'.repeat(15)}current.log`;
  const files = { a: 'one', empty: '', [long]: noise };
  const expected = { '/a': 'one', '/empty': '', [`/${long}`]: noise };

  it.each<[string, () => string, Files]>([
    ['a plain file', () => saved('one'), { '': 'one' }],
    ['an empty file', () => saved(''), { '': '' }],
    ['concatenated gzip', () => saved(Buffer.concat([gzipSync('a'), gzipSync('b')])), { '': 'ab' }],
    ['padded gzip', () => saved(Buffer.concat([gzipSync('a'), Buffer.alloc(600_000)])), { '': 'a' }],
    ['a directory', () => directoryOf(files), expected],
    ['pax tar', () => saved(shell('tar --format=pax -cf - .', files)), expected],
    ['tar.gz', () => saved(gzipSync(tar(files))), expected],
    ['tar.xz', () => saved(xz(tar(files))), expected],
    ['zip', () => saved(zip(files)), expected],
    ['xz in tar.xz', () => saved(xz(tar({ a: xz('one'), b: noise }))), { '/a': 'one', '/b': noise }],
    ['tar.gz in zip', () => saved(zip({ a: gzipSync(tar({ b: gzipSync('one') })) })), { '/a/b': 'one' }],
    ['zip in tar', () => saved(tar({ a: zip({ b: 'one' }), c: 'two' })), { '/a/b': 'one', '/c': 'two' }],
    [
      'a tar entry whose path contains ".."',
      () => saved(writeTar(new Map([['/../a\x1b', 'one']]), new Date())),
      { '/../a?': 'one' },
    ],
    [
      'a zip entry whose path contains ".."',
      () => saved(shell('cd d && zip -q z ../a && cat z.zip', { a: '1', 'd/b': '' })),
      { '/../a': '1' },
    ],
  ])('reads %s', async (_, input, files) => {
    expect(await walk(input())).toEqual({ files, unreadable: [] });
  });

  it.each<[string, string | null]>([
    ['a tar archive', 'tar -cf - .'],
    ['a zip archive', 'zip -qry z . && cat z.zip'],
    ['a directory', null],
  ])('skips links and AppleDouble files in %s', async (_, command) => {
    const cwd = directoryOf({ a: 'one', '._a': 'attributes' });
    fs.symlinkSync('a', join(cwd, 'link'));
    const input = command === null ? cwd : saved(execFileSync('sh', ['-c', command], { cwd }));
    expect((await walk(input)).files).toEqual({ '/a': 'one' });
  });

  it('reads a zip from a pipe', async () => {
    const pipe = join(root, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const [result] = await Promise.all([walk(pipe), fs.promises.writeFile(pipe, zip(files))]);
    expect(result.files).toEqual(expected);
  });

  it('does not open unwanted files', async () => {
    const input = saved(tar({ a: cut(gzipSync(noise)), b: 'two' }));
    expect(await walk(input, {}, (path) => path.endsWith('/b'))).toEqual({ files: { '/b': 'two' }, unreadable: [] });
  });

  it.each([
    ['tar', tar],
    ['zip', zip],
  ] as const)('skips the unread rest of a %s entry, and closes the input when iteration stops', async (_, pack) => {
    const input = saved(pack({ a: gzipSync(noise), b: xz(noise), c: noise, d: noise }));
    const descriptors = (): number => fs.readdirSync('/dev/fd').length;
    const before = descriptors();
    const starts: string[] = [];
    for await (const entry of entriesOf(input, everything)) {
      const first = await entry.read()[Symbol.asyncIterator]().next();
      if (starts.push(String(first.value).slice(0, 9)) === 3) break;
    }
    expect(starts).toEqual(Array(3).fill(noise.slice(0, 9)));
    await vi.waitFor(() => expect(descriptors()).toBeLessThanOrEqual(before), { interval: 5 });
  });
});

describe('the archive reader, on corrupt input,', () => {
  const archive = tar({ a: 'one', b: noise });

  it.each([
    ['tar archive', () => archive],
    ['gzip data', () => gzipSync(archive)],
    ['xz data', () => xz(archive)],
  ])('yields the start of truncated %s', async (what, input) => {
    const { files, unreadable } = await walk(saved(cut(input())));
    expect(files['/a']).toBe('one');
    expect(files['/b']!.length).toBeGreaterThan(noise.length * 0.6);
    expect(noise.startsWith(files['/b']!)).toBe(true);
    expect(unreadable).toEqual([`: the ${what} is truncated`]);
  });

  // Go writes the sizes after the data, as -fd does.
  it.each(['', '-fd', '-fd -0'])(
    'yields the start of a truncated zip that was written with the flags "%s"',
    async (flags) => {
      const { files, unreadable } = await walk(saved(cut(zip({ a: 'PK\x07\x08 one', b: noise }, flags))));
      expect(files['/a']).toBe('PK\x07\x08 one');
      expect(files['/b']!.length).toBeGreaterThan(noise.length * 0.6);
      expect(noise.startsWith(files['/b']!)).toBe(true);
      expect(unreadable.at(-1)).toMatch(/^: the zip archive is truncated/);
    },
  );

  it.each<[string, () => Buffer, string[], RegExp]>([
    ['a truncated log', () => cut(gzipSync(noise)), [''], /^: the gzip data is truncated/],
    ['a corrupt tar header', () => patched(archive, 1030), ['/a'], /corrupt header/],
    ['a wrong gzip checksum', () => patched(gzipSync(archive), gzipSync(archive).length - 8), ['/a', '/b'], /corrupt/],
    ['a corrupt zip entry', () => patched(zip({ a: noise, b: '' }, '-0'), 999), ['/a', '/b'], /^\/a: .*checksum/],
    ['a nested unsupported format', () => tar({ a: 'BZh91AY', b: '' }), ['/b'], /^\/a: .*bzip2 -d/],
  ])('reports %s', async (_, input, paths, why) => {
    const { files, unreadable } = await walk(saved(input()));
    expect(Object.keys(files)).toEqual(paths);
    expect(unreadable).toEqual([expect.stringMatching(why)]);
  });
});

/** Repeats the only record of the index, so that two entries share their data. */
function overlapping(): Buffer {
  const bytes = zip({ a: noise });
  const end = Buffer.from(bytes.subarray(-22));
  end.writeUInt16LE(2, 10);
  return Buffer.concat([bytes.subarray(0, -22), bytes.subarray(end.readUInt32LE(16), -22), end]);
}

describe('the archive reader, on unsupported input,', () => {
  const zeros = Buffer.alloc(900_000);

  it.each<[string, string, () => string | Buffer, Partial<Limits>]>([
    ['an age-encrypted file', 'talosctl support --no-encryption', () => 'age-encryption.org/v1\n-> X25519 ', {}],
    [
      'an armored age-encrypted file',
      'talosctl support --no-encryption',
      () => '-----BEGIN AGE ENCRYPTED FILE-----\n',
      {},
    ],
    ['a zstd file', 'zstd -d', () => Buffer.from('28b52ffd00', 'hex'), {}],
    ['a 7z archive', '7z x', () => Buffer.from('377abcaf271c', 'hex'), {}],
    ['a password-protected zip', 'encrypted zip', () => zip({ a: 'one' }, '-P secret'), {}],
    ['a zip whose entries share data', 'overlapping', overlapping, {}],
    ['an archive with too many files', 'more than 1 file', () => tar({ a: '', b: '' }), { entries: 1 }],
    ['an archive above the size limit', 'unpacks to more than', () => zip({ a: noise }), { unpackedBytes: 1000 }],
    ['a gzip bomb', '200 times its size', () => gzipSync(tar({ zeros })), { exemptBytes: 0 }],
    ['an xz bomb', '200 times its size', () => xz(zeros), { exemptBytes: 0 }],
    ['too many layers of gzip', 'nested layers', () => gzipSync(gzipSync(gzipSync('one'))), { layers: 2 }],
    [
      'a compressed zip that is too large to buffer',
      'nested zip',
      () => gzipSync(zip({ a: 'one' })),
      { bufferedZipBytes: 10 },
    ],
  ])('rejects %s with a message that contains "%s"', async (_, words, input, limits) => {
    const line = expect.stringContaining(words) as string;
    await expect(walk(saved(input()), limits)).rejects.toMatchObject({ exitCode: 2, line });
  });

  it('fails if the input does not exist', async () => {
    await expect(walk(join(root, 'missing'))).rejects.toMatchObject({ code: 'INPUT_UNREADABLE' });
  });
});
