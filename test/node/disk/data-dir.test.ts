/** Opens and locks data directories, and rejects those that are unusable or were written by another program. */
import { execFileSync, spawn } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openDataDir } from '../../../src/node/disk/data-dir.ts';
import { lockDirectory } from '../../../src/node/disk/directory-lock.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'data-dir-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const mode = (path: string) => statSync(path).mode & 0o777;

it('creates a data directory that only its owner can access, and can reopen it', async () => {
  const dataDir = join(directory, 'a', 'b');
  const opened = await openDataDir(dataDir, null);
  expect(opened.backendPath).toBe(join(dataDir, 'member/snap/db'));
  for (const path of ['member', 'member/wal', 'member/snap']) expect(mode(join(dataDir, path))).toBe(0o700);
  expect(mode(join(dataDir, 'member/format'))).toBe(0o600);
  await opened.release();
  await (await openDataDir(dataDir, null)).release();
});

it('a separate WAL directory has its own lock', async () => {
  const walDir = join(directory, 'wal');
  const first = await openDataDir(join(directory, 'a'), walDir);
  await expect(openDataDir(join(directory, 'b'), walDir)).rejects.toMatchObject({ code: 'DIRECTORY_LOCKED' });
  await first.release();
  await (await openDataDir(join(directory, 'b'), walDir)).release();
});

describe('two data directories that share storage', () => {
  const first = () => join(directory, 'a');
  const second = () => join(directory, 'b');
  it.each([
    { through: '--wal-dir', part: 'wal', walDir: () => join(first(), 'member/wal') },
    { through: 'a symlink to the WAL', part: 'wal', walDir: () => null },
    { through: 'a symlink to the backend', part: 'snap', walDir: () => null },
  ])('through $through: the second one cannot be opened while the first is in use', async ({ part, walDir }) => {
    const held = await openDataDir(first(), null);
    if (walDir() === null) {
      mkdirSync(join(second(), 'member'), { recursive: true });
      symlinkSync(join(first(), 'member', part), join(second(), 'member', part));
    }
    const attempt = () => openDataDir(second(), walDir());
    await expect(attempt()).rejects.toMatchObject({ code: 'DIRECTORY_LOCKED' });
    await held.release();
    await (await attempt()).release();
  });

  it.each(['member', 'member/snap', 'member/wal', '.'])(
    'a WAL directory at %s inside the same data directory is not a conflict',
    async (place) => {
      const opened = await openDataDir(first(), join(first(), place));
      await opened.release();
    },
  );
});

describe('opening a data directory fails with an explanation', () => {
  const file = () => join(directory, 'file');
  const wal = () => join(file(), 'member/wal');
  it.each([
    {
      what: 'a file in place of the data directory',
      prepare: () => writeFileSync(file(), ''),
      code: 'DATA_DIR_UNUSABLE',
      text: /a parent path is not a directory/,
    },
    {
      what: 'a file in place of the member directory',
      prepare: () => (mkdirSync(file()), writeFileSync(join(file(), 'member'), '')),
      code: 'DATA_DIR_UNUSABLE',
      text: /not a directory/,
    },
    {
      what: 'a directory written by another version',
      prepare: () => (
        mkdirSync(join(file(), 'member'), { recursive: true }),
        writeFileSync(join(file(), 'member/format'), 'quorumbench 2\n')
      ),
      code: 'DATA_DIR_FOREIGN',
      text: /format "quorumbench 2"; this version supports "quorumbench 1"/,
    },
    {
      what: 'a directory written by etcd',
      prepare: () => (
        mkdirSync(join(file(), 'member/snap'), { recursive: true }),
        writeFileSync(join(file(), 'member/snap/db'), '')
      ),
      code: 'DATA_DIR_FOREIGN',
      text: /written by etcd/,
    },
    {
      what: 'a broken symlink',
      prepare: () => (mkdirSync(join(file(), 'member'), { recursive: true }), symlinkSync('nowhere', wal())),
      code: 'DATA_DIR_UNUSABLE',
      text: /^cannot use \/.*\/file\/member\/wal: it is a broken symbolic link$/,
    },
    {
      what: 'a WAL from another data directory',
      prepare: () => (mkdirSync(wal(), { recursive: true }), writeFileSync(join(wal(), '0-0.wal'), '')),
      code: 'DATA_DIR_FOREIGN',
      text: /^\/.*\/file\/member\/wal contains a WAL, but \/.*\/file\/member has no matching data$/,
    },
  ])('when it finds $what', async ({ prepare, code, text }) => {
    prepare();
    const failure = await openDataDir(file(), null).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code, message: expect.stringMatching(text) as string });
  });

  it('when the directory is not writable', async () => {
    chmodSync(directory, 0o555);
    const isRoot = process.geteuid?.() === 0;
    if (isRoot) process.seteuid!(65534); // root may write anywhere
    try {
      await expect(openDataDir(file(), null)).rejects.toMatchObject({ code: 'DATA_DIR_UNUSABLE' });
    } finally {
      if (isRoot) process.seteuid!(0);
      chmodSync(directory, 0o700);
    }
  });
});

describe('the directory lock', () => {
  const holder = `
    import { lockDirectory } from '${join(import.meta.dirname, '../../../build/node/disk/directory-lock.js')}';
    await lockDirectory(process.argv[1]);
    console.log('held');
    setInterval(() => {}, 1000);`;

  it('names the process that holds it, and is released however that process exits', async () => {
    if (!existsSync(join(import.meta.dirname, '../../../build/node/disk/directory-lock.js')))
      execFileSync('npm', ['run', '-s', 'build:modules']);
    const child = spawn(process.execPath, ['--input-type=module', '-e', holder, directory], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await new Promise((resolve) => child.stdout.once('data', resolve));
    const failure = await lockDirectory(directory).catch((error: unknown) => error);
    expect(failure).toMatchObject({
      code: 'DIRECTORY_LOCKED',
      message: `${directory} is in use by process ${child.pid}`,
    });
    child.kill('SIGKILL');
    await new Promise((resolve) => child.once('exit', resolve));
    const lock = await lockDirectory(directory);
    expect(readFileSync(join(directory, 'lock'), 'utf8')).toBe(`${process.pid}\n`);
    await lock.release();
    expect(readdirSync(directory)).toEqual([]);
  });

  for (const { what, pid, held } of [
    { what: 'malformed text', pid: '0x\n', held: false },
    { what: 'a negative pid', pid: '-1\n', held: false },
    { what: 'the pid of no process', pid: `${2 ** 22 + 1}\n`, held: false }, // above what Linux gives out
    { what: 'the pid of another running process', pid: `${process.ppid}\n`, held: true },
    { what: 'the pid of this process', pid: `${process.pid}\n`, held: true },
  ])
    it(`is a pid file on macOS, and counts as ${held ? 'held' : 'free'} if that file contains ${what}`, async () => {
      writeFileSync(join(directory, 'lock'), pid);
      const attempt = lockDirectory(directory, 'darwin');
      if (held) await expect(attempt).rejects.toMatchObject({ code: 'DIRECTORY_LOCKED' });
      else await (await attempt).release();
    });
});
