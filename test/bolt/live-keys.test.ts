import { expect, it } from 'vitest';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { emptyBytes, utf8, utf8Text } from '../../src/base/bytes.ts';
import { BoltFile } from '../../src/bolt/bolt-file.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { RevisionKey } from '../../src/bolt/etcd-tables.ts';
import { liveRecords } from '../../src/bolt/live-keys.ts';

/** `a=1` is a put, `a` a deletion, and '' what --bump-revision leaves. */
function databaseAfter(writes: readonly string[]): BoltFile {
  const records = writes.map((write, i) => {
    const [key = '', value] = write.split('=');
    const kv = KeyValue.fromPartial({ key: utf8(key), value: utf8(value ?? '') });
    return {
      key: new RevisionKey().write(i + 2, 0, key !== '' && value === undefined),
      value: key === '' ? emptyBytes : KeyValue.encode(kv).finish().slice(),
    };
  });
  const image = new BoltImage([{ name: 'key', records: () => records }]);
  return BoltFile.open(Buffer.concat(Array.from(image.chunks(), (chunk) => Buffer.from(chunk))))!;
}

function shown(records: Iterable<Uint8Array>): string[] {
  return Array.from(records, (record) => KeyValue.decode(record)).map(
    ({ key, value }) => `${utf8Text(key)}=${utf8Text(value)}`,
  );
}

for (const { label, writes, live } of [
  { label: 'are empty if nothing was written', writes: [], live: [] },
  { label: 'have only the latest value of an overwritten key', writes: ['a=1', 'b=1', 'a=2'], live: ['b=1', 'a=2'] },
  { label: 'omit a deleted key', writes: ['a=1', 'b=1', 'a'], live: ['b=1'] },
  { label: 'include a key that was deleted and then recreated', writes: ['a=1', 'a', 'a=3'], live: ['a=3'] },
  {
    label: 'include an empty value, but no tombstone or --bump-revision marker',
    writes: ['a', 'b=', '', 'c=1'],
    live: ['b=', 'c=1'],
  },
]) {
  it(`the live keys that are read from a bbolt file ${label}`, () => {
    expect(shown(liveRecords(databaseAfter(writes)))).toEqual(live);
  });
}

it('reading the live keys of a bbolt file omits those that a filter rejects', () => {
  const records = liveRecords(databaseAfter(['a=1', 'b=1', 'b=2']), (key) => utf8Text(key) === 'b');
  expect(shown(records)).toEqual(['b=2']);
});
