import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bytesOf, JsonError } from '../../../src/api/json/json-reader.ts';
import { JsonSplitter } from '../../../src/api/json/json-splitter.ts';
import { jsonOf } from '../../../src/api/json/json-writer.ts';
import { RangeRequest, TxnRequest } from '../../../src/api/gen/etcdserverpb/kv.ts';
import { LeaseGrantRequest } from '../../../src/api/gen/etcdserverpb/lease.ts';
import type { DeepPartial } from '../../../src/api/message.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import { arbitraryMessage, messageTypes } from '../../tools/api-messages.ts';
import { gatewayJson } from '../../tools/gateway-json.ts';
import { readProtoSchema } from '../../tools/proto-schema.ts';

const schema = readProtoSchema();
const range = 'etcdserverpb.RangeRequest';

function rangeOf(json: string): RangeRequest {
  return RangeRequest.decode(bytesOf(range, json));
}

function refusal(name: string, json: string): string {
  try {
    return `read ${Buffer.from(bytesOf(name, json)).toString('hex')}`;
  } catch (thrown) {
    expect(thrown).toBeInstanceOf(JsonError);
    return (thrown as JsonError).message;
  }
}

describe('the protobuf message', () => {
  it.each([...messageTypes.keys()])('%s is unchanged after conversion to JSON and back', (name) => {
    const codec = messageTypes.get(name)!;
    fc.assert(
      fc.property(arbitraryMessage(schema, name), (message) => {
        const bytes = codec.encode(message).finish();
        const json = jsonOf(name, bytes);
        expect(JSON.parse(json)).toEqual(gatewayJson(schema, name, codec.decode(bytes)));
        expect(codec.decode(bytesOf(name, json))).toEqual(codec.decode(bytes));
      }),
      { numRuns: 10 },
    );
  });
});

describe('parsing JSON from clients', () => {
  it('keeps 64-bit integers exact, whether they are strings or numbers', () => {
    for (const id of ['7587862094800904460', '"7587862094800904460"']) {
      const { ID } = LeaseGrantRequest.decode(bytesOf('etcdserverpb.LeaseGrantRequest', `{"ID":${id}}`));
      expect(ID).toBe(7587862094800904460n);
    }
  });

  it.each(['Pz8/Pg==', 'Pz8/Pg', 'Pz8_Pg==', 'Pz8_Pg', 'Pz8\\/Pg=='])('accepts the base64 variant %s', (text) => {
    expect(utf8Text(rangeOf(`{"key":"${text}"}`).key)).toBe('???>');
  });

  it.each<[string, string, DeepPartial<RangeRequest>]>([
    [
      'accepts camelCase field names',
      '{"rangeEnd":"YQ==","sortOrder":"DESCEND"}',
      { range_end: utf8('a'), sort_order: 2 },
    ],
    ['accepts enums as numbers', '{"sort_order":1}', { sort_order: 1 }],
    ['accepts integers with an exponent', '{"limit":1e3,"revision":"5.0"}', { limit: 1000, revision: 5 }],
    ['ignores null and unknown fields', '{"key":null,"x":{"y":[1,{"z":"}"}]},"limit":"2"}', { limit: 2 }],
    ['accepts null as an empty request', 'null', {}],
    ['ignores text after the first value', '{"limit":2} xx', { limit: 2 }],
    [
      'accepts whitespace between tokens',
      ' \n{ "limit" :\t2 , "serializable" : true }\r\n',
      { limit: 2, serializable: true },
    ],
  ])('%s', (_, json, expected) => {
    expect(rangeOf(json)).toEqual(RangeRequest.fromPartial(expected));
  });

  it('accepts transactions that are nested as deeply as etcd allows', () => {
    const depth = 128;
    const json = '{"success":[{"request_txn":'.repeat(depth) + '{}' + '}]}'.repeat(depth);
    const bytes = bytesOf('etcdserverpb.TxnRequest', json);
    expect(TxnRequest.decode(bytes).success).toHaveLength(1);
    expect(jsonOf('etcdserverpb.TxnRequest', bytes)).toBe(json);
  });

  it.each([
    ['an empty body', '', 'unexpected EOF'],
    ['a truncated string', '{"key":"Zm9', 'unexpected EOF'],
    ['an unquoted field name', '{key:5}', "invalid character 'k' looking for beginning of object key string"],
    ['a trailing comma', '{"limit":5,}', "invalid character '}' looking for beginning of object key string"],
    ['a missing colon', '{"limit" 5}', "invalid character '5' after object key"],
    ['a missing comma between fields', '{"limit":5 "x":1}', `invalid character '"' after object key:value pair`],
    ['a bare word as a value', '{"limit":x}', "invalid character 'x' looking for beginning of value"],
    ['a missing comma in an array', '{"x":[1 2]}', "invalid character '2' after array element"],
    ['an array as the request', '[]', 'proto: syntax error (line 1:1): unexpected token ['],
    [
      'a key with characters that are not base64',
      '{"key":"@@"}',
      'proto: (line 1:8): invalid value for bytes field key: "@@"',
    ],
    [
      'a base64 key of impossible length',
      '{"key":"abcde"}',
      'proto: (line 1:8): invalid value for bytes field key: "abcde"',
    ],
    [
      'a key of 5,000 invalid characters',
      `{"key":"${'@'.repeat(5_000)}"}`,
      `proto: (line 1:8): invalid value for bytes field key: "${'@'.repeat(99)}…`,
    ],
    ['a number as a key', ' {"key":5}', 'proto: (line 1:8): invalid value for bytes field key: 5'],
    [
      'text as an integer on the second line',
      '{"key":"YQ==",\n "limit":"x"}',
      'proto: (line 2:10): invalid value for int64 field limit: "x"',
    ],
    [
      'an integer beyond 64 bits',
      '{"limit":9223372036854775808}',
      'proto: (line 1:10): invalid value for int64 field limit: 9223372036854775808',
    ],
    ['a fraction as an integer', '{"limit":1.5}', 'proto: (line 1:10): invalid value for int64 field limit: 1.5'],
    [
      'a string as a boolean',
      '{"serializable":"true"}',
      'proto: (line 1:17): invalid value for bool field serializable: "true"',
    ],
    [
      'a boolean as an enum',
      '{"sort_order":true}',
      'proto: (line 1:15): invalid value for enum field sort_order: true',
    ],
    ['100,000 nested arrays', `{"x":${'['.repeat(100_000)}`, 'exceeded max depth'],
    ['100,000 nested objects', `{"x":${'{"x":'.repeat(100_000)}`, 'exceeded max depth'],
  ])('rejects %s with a specific error message', (_, json, message) => {
    expect(refusal(range, json)).toBe(message);
  });

  it.each([
    [range, '{"key":"YQ==","limit":1,"key":"Yg=="}', 'proto: (line 1:25): duplicate field "key"'],
    [range, '{"range_end":null,"rangeEnd":"Yg=="}', 'proto: (line 1:19): duplicate field "rangeEnd"'],
    [
      'etcdserverpb.TxnRequest',
      '{"success":[{"request_range":{"key":"YQ=="},"request_put":{"key":"YQ=="}}]}',
      'proto: (line 1:45): error parsing "request_put", oneof etcdserverpb.RequestOp.request is already set',
    ],
  ])('rejects the %s %s, because only part of it would be executed', (name, json, message) => {
    expect(refusal(name, json)).toBe(message);
  });

  it('ignores an unknown enum name, as etcd does', () => {
    expect(bytesOf(range, '{"sort_order":"toString","key":"YQ=="}')).toEqual(bytesOf(range, '{"key":"YQ=="}'));
  });

  it('uses the member of a oneof that is not null', () => {
    const json = '{"success":[{"request_range":null,"request_put":{"key":"YQ=="}}]}';
    const { success } = TxnRequest.decode(bytesOf('etcdserverpb.TxnRequest', json));
    expect(success.map(({ request }) => request?.$case)).toEqual(['request_put']);
  });

  it('rejects messages that are nested too deeply', () => {
    expect(refusal('etcdserverpb.TxnRequest', '{"success":[{"request_txn":'.repeat(50_000))).toBe('exceeded max depth');
  });
});

it('JsonSplitter finds the same objects however the text is split into chunks', () => {
  const objects = ['{}', '{"a":"}{\\"\\\\"}', '{"b":{"c":[{}]}}', '{"é":"\\\\"}'];
  const bytes = utf8(objects.join(' \n'));
  fc.assert(
    fc.property(fc.array(fc.nat(bytes.length)), (cuts) => {
      const places = [0, ...cuts.sort((a, b) => a - b), bytes.length];
      const splitter = new JsonSplitter();
      const found = places.slice(1).flatMap((end, i) => splitter.push(bytes.subarray(places[i], end)));
      expect([found, splitter.pendingBytes]).toEqual([objects, 0]);
    }),
  );
  expect(new JsonSplitter().push(utf8('{"a":1} x'))).toEqual(['{"a":1}', 'x']);
});
