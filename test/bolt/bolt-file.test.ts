import { expect, it } from 'vitest';
import { BoltFile } from '../../src/bolt/bolt-file.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';

it('the bbolt reader throws instead of reading records from a page that contains garbage', () => {
  const file = Buffer.concat([...new BoltImage([{ name: 'key', records: () => [] }]).chunks()]);
  const database = BoltFile.open(file)!;
  const { rootPage, pageBytes } = database.layout;
  file.fill(7, rootPage * pageBytes, (rootPage + 1) * pageBytes);
  expect(() => database.bucketNames()).toThrow(`page ${rootPage} is corrupt`);
});
