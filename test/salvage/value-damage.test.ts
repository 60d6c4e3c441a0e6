import { expect, it } from 'vitest';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { createRandom } from '../../src/base/random.ts';
import { BoltImage } from '../../src/bolt/bolt-image.ts';
import { revisionKey } from '../../src/bolt/restored-database.ts';
import { salvage } from '../../src/salvage/salvage.ts';
import { jsonObject, ownerOf, protobufObject } from '../tools/kubernetes-objects.ts';

const random = createRandom(1);
const noise = (length: number): Buffer => Buffer.from(Array.from({ length }, () => random.below(256)));
const owners = Array.from({ length: 300 }, (_, i) => ownerOf({ kind: 'Job', name: `job-${i}` }));
const values = {
  protobuf: protobufObject({ kind: 'Pod', name: 'a', owners }),
  JSON: jsonObject({ kind: 'Widget', name: 'a', owners }),
  ConfigMap: protobufObject({ kind: 'ConfigMap', name: 'a', spec: Buffer.alloc(9_000, 'a: b\n') }),
  encrypted: Buffer.concat([Buffer.from('k8s:enc:aescbc:v1:key1:'), noise(9_000)]),
  small: noise(2_000),
  zeros: Buffer.alloc(2_000),
  sparse: noise(3_000).fill(0, 100, 2_000),
  'text and binary': noise(9_000).fill('a', 0, 3_000),
  'non-ASCII text': Buffer.from('a'.repeat(4_020) + '鍵'.repeat(2_000)),
  'JSON lines': Buffer.from('{"kind":"a"}\n{"kind":"b"}\n'),
};

/** `offset` counts from the start of the leaf. */
async function isCorrupt(value: Uint8Array, offset = 0, damage: Buffer = Buffer.alloc(0)): Promise<boolean> {
  const record = KeyValue.encode(
    KeyValue.fromPartial({ key: Buffer.from('k'), value, mod_revision: 2, version: 1 }),
  ).finish();
  const image = new BoltImage([{ name: 'key', records: () => [{ key: revisionKey(2), value: record }] }]);
  const file = Buffer.concat([...image.chunks()]);
  file.set(damage, Math.floor(file.indexOf(record) / 4_096) * 4_096 + offset);
  return (await salvage(file, file.length, 'no-such-wal')).doubts.get('k') === 'corrupt';
}

it.each(Object.entries(values))(
  'salvage does not mark an intact value as corrupt (sample value "%s")',
  async (_, value) => expect(await isCorrupt(value)).toBe(false),
);

it.each([
  ['protobuf', 'a stale page', 4_096, Buffer.alloc(4_096, 'other text')],
  ['JSON', 'a stale page', 4_096, Buffer.alloc(4_096, '"other" text')],
  ['JSON', 'a changed byte', 1_000, Buffer.of(0xff)],
  ['ConfigMap', 'a garbage page', 4_096, noise(4_096)],
  ['encrypted', 'zeroed sectors', 4_608, Buffer.alloc(1_024)],
  ['small', 'a zeroed sector', 512, Buffer.alloc(512)],
  ['small', 'a zeroed end', 1_536, Buffer.alloc(1_024)],
] as const)('salvage marks the sample value "%s" as corrupt if it contains %s', async (name, _, offset, damage) =>
  expect(await isCorrupt(values[name], offset, damage)).toBe(true),
);
