import { randomBytes } from 'node:crypto';
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { BoltFile, readAhead, readInOrder } from '../../src/bolt/bolt-file.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { revisionKey } from '../../src/bolt/restored-database.ts';
import { hashOf } from '../../src/bolt/snapshot.ts';

function fileWith(content: Buffer): number {
  const folder = mkdtempSync(join(tmpdir(), 'read-ahead-'));
  writeFileSync(join(folder, 'db'), content);
  const file = openSync(join(folder, 'db'), 'r');
  onTestFinished(() => {
    closeSync(file);
    rmSync(folder, { recursive: true });
  });
  return file;
}

it.each(Object.entries({ readAhead, readInOrder }))(
  "%s returns the file's bytes for reads in any order, including reads past the end",
  (_, readerOf) => {
    const content = randomBytes(300_000);
    const file = fileWith(content);
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(320_000), fc.nat(20_000)), { maxLength: 50 }), (reads) => {
        const read = readerOf(file);
        return reads.every(([at, length]) => read(at, length).equals(content.subarray(at, at + length)));
      }),
    );
  },
);

it('a scan of a bbolt file returns every record, whether its leaf page is smaller or larger than the read-ahead window', () => {
  const records = Array.from({ length: 3_000 }, (_, i) => ({
    key: revisionKey(i + 2),
    value: randomBytes(i === 1_000 ? 5_000_000 : i % 500 === 0 ? 100_000 : i),
  }));
  const image = new BoltImage([{ name: 'key', records: () => records }]);
  const file = fileWith(Buffer.concat(Array.from(image.chunks(), (chunk) => Buffer.from(chunk))));
  const matches = Array.from(BoltFile.open(file)!.scan('key'), ({ key, value }, i) =>
    Buffer.concat([key, value]).equals(Buffer.concat([records[i]!.key, records[i]!.value])),
  );
  expect(matches).toEqual(records.map(() => true));
});

it('the snapshot hash of a file equals that of the same bytes in memory, and a read error in the hashing thread is passed on', async () => {
  const content = randomBytes(600_000);
  expect(await hashOf(fileWith(content), 599_968)).toEqual(await hashOf(content, 599_968));
  const folder = openSync(tmpdir(), 'r');
  onTestFinished(() => closeSync(folder));
  await expect(hashOf(folder, 512)).rejects.toMatchObject({ code: 'EISDIR' });
});
