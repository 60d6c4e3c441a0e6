import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { emptyBytes, utf8, utf8Text } from '../../src/base/bytes.ts';
import { messageBytes, messageEntriesMax, readMessage, writeMessage } from '../../src/node/raft/message-codec.ts';
import {
  confStateBytes,
  encodeConfChange,
  entryBytes,
  hardStateBytes,
  MessageType,
  readConfChange,
  readConfState,
  readEntry,
  readHardState,
  readSnapshotMetadata,
  snapshotMetadataBytes,
  writeConfState,
  writeEntry,
  writeHardState,
  writeSnapshotMetadata,
  type ConfChange,
  type ConfState,
  type Entry,
  type EntryType,
  type HardState,
  type Message,
  type SnapshotMetadata,
} from '../../src/wal/raftpb.ts';

/** One kind of message. */
interface Kind<T> {
  readonly name: string;
  readonly bytes: (value: T) => number;
  readonly write: (value: T, into: Uint8Array, at: number) => number;
  readonly read: (bytes: Uint8Array, start?: number, end?: number) => T | null;
  readonly any: fc.Arbitrary<T>;
}

const count = fc.oneof(fc.maxSafeNat(), fc.nat(300), fc.constantFrom(0, 2 ** 28, 2 ** 31, 2 ** 32, 2 ** 53 - 1));
const id = fc.bigInt({ min: 0n, max: (1n << 64n) - 1n });
const data = fc.uint8Array({ maxLength: 300 });
const confState = fc.record({ voters: fc.array(id, { maxLength: 5 }), learners: fc.array(id, { maxLength: 3 }) });

const entries: Kind<Entry> = {
  name: 'Entry',
  bytes: entryBytes,
  write: writeEntry,
  read: readEntry,
  any: fc.record({ term: count, index: count, type: fc.constantFrom<EntryType>(0, 1, 2), data }),
};
const hardStates: Kind<HardState> = {
  name: 'HardState',
  bytes: hardStateBytes,
  write: writeHardState,
  read: readHardState,
  any: fc.record({ term: count, vote: id, commit: count }),
};
const confStates: Kind<ConfState> = {
  name: 'ConfState',
  bytes: confStateBytes,
  write: writeConfState,
  read: readConfState,
  any: confState,
};
const snapshots: Kind<SnapshotMetadata> = {
  name: 'SnapshotMetadata',
  bytes: snapshotMetadataBytes,
  write: writeSnapshotMetadata,
  read: readSnapshotMetadata,
  any: fc.record({ index: count, term: count, confState }),
};
const confChanges: Kind<ConfChange> = {
  name: 'ConfChange',
  bytes: (change) => encodeConfChange(change).length,
  write: (change, into, at) => {
    const bytes = encodeConfChange(change);
    into.set(bytes, at);
    return at + bytes.length;
  },
  read: readConfChange,
  any: fc.record({ id, type: fc.constantFrom(0, 1, 2, 3), nodeId: id, context: data }),
};

/** Any message but an append, whose entries must follow each other, or an append. */
const anyMessage = fc
  .record({
    type: fc.constantFrom(...Object.values(MessageType)),
    to: id,
    from: id,
    term: count,
    logTerm: fc.nat(300),
    index: fc.nat(2 ** 31),
    entries: fc.array(entries.any, { maxLength: 4 }),
    commit: count,
    reject: fc.boolean(),
    rejectHint: count,
    context: count,
  })
  .map((message): Message => {
    if (message.type !== MessageType.append) return message;
    const { index, logTerm } = message;
    return {
      ...message,
      entries: message.entries.map((entry, i) => ({ ...entry, index: index + 1 + i, term: logTerm + i })),
    };
  });
const messages: Kind<Message> = {
  name: 'Message',
  bytes: messageBytes,
  write: writeMessage,
  read: (bytes, start, end) => readMessage(bytes.subarray(start, end)),
  any: anyMessage,
};

function checksOf<T>({ name, bytes, write, read, any }: Kind<T>): void {
  describe(`the protobuf encoding of a Raft ${name}`, () => {
    it('survives a round trip, and has the predicted size', () => {
      fc.assert(
        fc.property(any, fc.nat(20), (value, at) => {
          const into = new Uint8Array(at + bytes(value) + 7).fill(0xee);
          const end = write(value, into, at);
          expect(end).toBe(at + bytes(value));
          expect(into.subarray(end)).toEqual(new Uint8Array(7).fill(0xee));
          expect(read(into, at, end)).toEqual(value);
        }),
      );
    });

    it('is either rejected or decoded, without throwing, when it is truncated or changed anywhere', () => {
      fc.assert(
        fc.property(any, fc.nat(), fc.nat(255), (value, where, byte) => {
          const whole = new Uint8Array(bytes(value));
          write(value, whole, 0);
          for (let end = 0; end < whole.length; end++) read(whole, 0, end);
          whole[where % whole.length] = byte;
          read(whole);
        }),
        { numRuns: 50 },
      );
    });
  });
}

checksOf(entries);
checksOf(hardStates);
checksOf(confStates);
checksOf(snapshots);
checksOf(confChanges);
checksOf(messages);

/** Data of records in the WAL of a real etcd 3.4.23, started once on an empty directory. */
const recorded = {
  confChange:
    '080110011801' +
    '22620800100018cdd2918bd2b881cf8e0122517b226964223a31303237363635373734333933323937353433372c227065657255524c73223a' +
    '5b22687474703a2f2f6c6f63616c686f73743a32333830225d2c226e616d65223a2264656661756c74227d',
  empty: '080010021802',
  hardState: '080210cdd2918bd2b881cf8e011804',
};

describe('our raftpb codecs agree with bytes from a real etcd', () => {
  const member = 0x8e9e05c52164694dn;

  it('for the configuration change that adds the first member', () => {
    const entry = readEntry(Buffer.from(recorded.confChange, 'hex'))!;
    expect(entry).toMatchObject({ term: 1, index: 1, type: 1 });
    const change = readConfChange(entry.data)!;
    expect(change).toMatchObject({ id: 0n, type: 0, nodeId: member });
    const context = '{"id":10276657743932975437,"peerURLs":["http://localhost:2380"],"name":"default"}';
    expect(utf8Text(change.context)).toBe(context);
    const again = { ...entry, data: encodeConfChange({ id: 0n, type: 0, nodeId: member, context: utf8(context) }) };
    expect(hexOf(entries, again)).toBe(recorded.confChange);
  });

  it('for the empty entry of a new leader', () => {
    const entry = { term: 2, index: 2, type: 0, data: emptyBytes } as const;
    expect(readEntry(Buffer.from(recorded.empty, 'hex'))).toEqual(entry);
    expect(hexOf(entries, entry)).toBe(recorded.empty);
  });

  it('for a hard state', () => {
    const state = { term: 2, vote: member, commit: 4 };
    expect(readHardState(Buffer.from(recorded.hardState, 'hex'))).toEqual(state);
    expect(hexOf(hardStates, state)).toBe(recorded.hardState);
  });
});

function hexOf<T>(kind: Kind<T>, value: T): string {
  const bytes = new Uint8Array(kind.bytes(value));
  kind.write(value, bytes, 0);
  return Buffer.from(bytes).toString('hex');
}

describe('decoding unusual raftpb encodings', () => {
  for (const { name, hex, state } of [
    { name: 'packed ids', hex: '0a03018001', state: { voters: [1n, 128n], learners: [] } },
    { name: 'truncated packed ids', hex: '0a0180', state: null },
    { name: 'a joint configuration', hex: '08011802', state: null },
    { name: 'an unknown field', hex: '0801780528006a0155', state: { voters: [1n], learners: [] } },
    { name: 'empty input', hex: '', state: { voters: [], learners: [] } },
    { name: 'a varint of eleven bytes', hex: '08ffffffffffffffffffff01', state: null },
    { name: 'a protobuf group', hex: '0b0c', state: null },
    { name: 'field number 0', hex: '0001', state: null },
  ])
    it(`a ConfState with ${name} is ${state === null ? 'rejected' : 'decoded'}`, () =>
      expect(readConfState(Buffer.from(hex, 'hex'))).toEqual(state));

  it.each([
    { name: 'an unknown entry type', hex: '0803' },
    { name: 'a term beyond 2^53', hex: '10ffffffffffffffff7f' },
    { name: 'a data length that exceeds the message', hex: '2205aa' },
  ])('an entry is rejected if it has $name', ({ hex }) => expect(readEntry(Buffer.from(hex, 'hex'))).toBeNull());

  it('an entry without any fields is decoded with default values', () => {
    expect(readEntry(emptyBytes)).toEqual({ term: 0, index: 0, type: 0, data: emptyBytes });
  });
});

describe('a Raft message', () => {
  const append: Message = {
    type: MessageType.append,
    to: 2n,
    from: 1n,
    term: 7,
    logTerm: 6,
    index: 300,
    entries: [
      { term: 6, index: 301, type: 0, data: utf8('a') },
      { term: 7, index: 302, type: 0, data: emptyBytes },
    ],
    commit: 299,
    reject: false,
    rejectHint: 0,
    context: 0,
  };
  const encoded = (message: Message): Uint8Array => new Uint8Array(Buffer.from(hexOf(messages, message), 'hex'));

  it("is encoded to the same bytes as etcd's raftpb", () => {
    const head = '0803' + '1002' + '1801' + '2007' + '2806' + '30ac02';
    const all = head + '3a0a0800100618ad02220161' + '3a070800100718ae02' + '40ab02' + '5000' + '5800';
    expect(hexOf(messages, append)).toBe(all);
    const context = '6208' + '0000000100000005';
    expect(hexOf(messages, { ...append, entries: [], context: 2 ** 32 + 5 })).toBe(`${head}40ab0250005800${context}`);
  });

  it('is copied once when it is decoded, and all of its entries share that copy', () => {
    const sent = append.entries.map((entry) => ({ ...entry, data: utf8(`put ${entry.index}`) }));
    const bytes = encoded({ ...append, entries: sent });
    const { entries: read } = readMessage(bytes)!;
    bytes.fill(0);
    expect(read).toEqual(sent);
    expect(read[0]!.data.buffer).not.toBe(bytes.buffer);
    expect(read[1]!.data.buffer).toBe(read[0]!.data.buffer);
  });

  it('is not copied if the caller owns the bytes', () => {
    const bytes = encoded({ ...append, entries: append.entries.map((entry) => ({ ...entry, data: utf8('put') })) });
    expect(readMessage(bytes, true)).toEqual(readMessage(bytes));
    expect(readMessage(bytes, true)!.entries[0]!.data.buffer).toBe(bytes.buffer);
  });

  it.each<{ name: string; change: Partial<Message> }>([
    { name: 'a gap before its entries', change: { index: 299 } },
    { name: 'entries with a lower term than the preceding entry', change: { logTerm: 7 } },
    { name: 'entries out of order', change: { entries: append.entries.toReversed() } },
  ])('is rejected if it has $name', ({ change }) => expect(readMessage(encoded({ ...append, ...change }))).toBeNull());

  it('is rejected if it has an unknown type, an invalid context, or too many entries', () => {
    const empty = '3a00'; // an entry without fields
    for (const hex of ['0807', '0808' + '620101', '0808' + '6208ffffffffffffffff']) {
      expect(readMessage(Buffer.from(hex, 'hex'))).toBeNull();
    }
    expect(readMessage(Buffer.from('0802' + empty.repeat(messageEntriesMax), 'hex'))).not.toBeNull();
    expect(readMessage(Buffer.from('0802' + empty.repeat(messageEntriesMax + 1), 'hex'))).toBeNull();
  });
});
