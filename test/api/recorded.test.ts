/**
 * Requests and responses recorded between etcdctl 3.4.23 and etcd 3.4.23. Each has the bytes that Go's protobuf wrote,
 * the command that caused it, and its content as etcd's JSON gateway writes it.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { messageTypes } from '../tools/api-messages.ts';
import { gatewayJson, type Json } from '../tools/gateway-json.ts';
import { readProtoSchema } from '../tools/proto-schema.ts';

interface Recorded {
  readonly command: string;
  readonly message: string;
  readonly hex: string;
  readonly json: Json;
}

const url = new URL('recorded/etcdctl-3.4.23.json', import.meta.url);
const recorded = JSON.parse(readFileSync(url, 'utf8')) as Recorded[];
const schema = readProtoSchema();

describe('messages recorded between etcdctl and etcd', () => {
  it('cover many message types', () => {
    expect(new Set(recorded.map(({ message }) => message)).size).toBe(52);
  });

  it.each(recorded)(
    'the $message of the etcdctl command $command decodes to the recorded fields, and encodes back to the same bytes',
    ({ message, hex, json }) => {
      const type = messageTypes.get(message)!;
      const decoded = type.decode(Buffer.from(hex, 'hex'));
      expect(gatewayJson(schema, message, decoded)).toEqual(json);
      expect(Buffer.from(type.encode(decoded).finish()).toString('hex')).toBe(hex);
    },
  );
});
