import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { isInDataDirectory } from '../../src/fix/salvage-directory.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-salvage-'));
// `join` would remove a `..` that follows a symlink.
const at = (path: string): string => `${folder}/${path}`;
for (const path of ['data/member/snap', 'data-copy', 'disk', 'wal']) mkdirSync(at(path), { recursive: true });
for (const [link, target] of Object.entries({ alias: 'data', snap: 'data/member/snap', 'data/member/wal': 'disk' }))
  symlinkSync(at(target), at(link));
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ['through a symlink into the data directory as inside that directory', 'snap/x.db', 'data', true],
  ['with .. after a symlink into the data directory as inside that directory', 'snap/../x.db', 'data', true],
  ['in the real data directory as inside it, if the directory is given as a symlink', 'data/x.db', 'alias', true],
  ['in the target of the member/wal symlink as inside the data directory', 'disk/x.db', 'data', true],
  ['in a separate WAL directory as inside the data directory', 'wal/x.db', 'data', true],
  ['in a sibling directory with the same name prefix as outside the data directory', 'data-copy/x.db', 'data', false],
  ['next to a symlink to the data directory as outside that directory', 'x.db', 'alias', false],
])('salvage treats an --out path %s', async (_, out, directory, isInside) =>
  expect(await isInDataDirectory(at(out), at(directory), at('wal'))).toBe(isInside),
);
