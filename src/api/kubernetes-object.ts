/**
 * Reads what all objects of Kubernetes have in common from a value in etcd. Built-in kinds are protobuf behind `k8s\0`, custom
 * resources are JSON. The field numbers are those of generated.proto in apimachinery (`runtime`, `meta/v1`).
 */
import { emptyBytes, equalBytes, utf8, utf8Text } from '../base/bytes.ts';
import { FieldReader, tagOf, WireType } from '../base/protobuf.ts';

export interface KubernetesObject {
  /** `Deployment` */
  readonly kind: string;
  readonly name: string;
  /** '' if it belongs to the whole cluster. */
  readonly namespace: string;
  readonly uid: string;
  readonly owners: readonly Owner[];
  /** It has a deletionTimestamp. */
  readonly isBeingDeleted: boolean;
  /** The newest time that it tells: its creation, a change in managedFields, or the renewal of a Lease. */
  readonly changedAt: Date | null;
}

export interface Owner {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

const protobufMark = utf8('k8s\0');
const openingBrace = 0x7b;

const field = {
  envelope: { type: 1, object: 2 },
  type: { kind: 2 },
  object: { metadata: 1, spec: 2 },
  metadata: { name: 1, namespace: 3, uid: 5, created: 8, deleted: 9, owners: 13, managedFields: 17 },
  owner: { kind: 1, name: 3, uid: 4 },
  managedFields: { time: 4 },
  leaseSpec: { renewTime: 4 },
  time: { seconds: 1 },
} as const;

/** Null for all else, and for what is encrypted or damaged. Never throws. */
export function objectIn(value: Uint8Array): KubernetesObject | null {
  try {
    if (value[0] === openingBrace) return fromJson(JSON.parse(utf8Text(value)));
    return isProtobuf(value) ? fromProtobuf(new Fields(value.subarray(protobufMark.length))) : null;
  } catch {
    return null;
  }
}

function isProtobuf(value: Uint8Array): boolean {
  return equalBytes(value.subarray(0, protobufMark.length), protobufMark);
}

function fromProtobuf(envelope: Fields): KubernetesObject | null {
  const kind = envelope.message(field.envelope.type).text(field.type.kind);
  if (kind === '') return null;
  const object = envelope.message(field.envelope.object);
  const metadata = object.message(field.object.metadata);
  const times = [
    metadata.bytes(field.metadata.created),
    ...metadata.messages(field.metadata.managedFields).map((entry) => entry.bytes(field.managedFields.time)),
    kind === 'Lease' ? object.message(field.object.spec).bytes(field.leaseSpec.renewTime) : emptyBytes,
  ];
  return {
    kind,
    name: metadata.text(field.metadata.name),
    namespace: metadata.text(field.metadata.namespace),
    uid: metadata.text(field.metadata.uid),
    owners: metadata.messages(field.metadata.owners).map((owner) => ({
      kind: owner.text(field.owner.kind),
      name: owner.text(field.owner.name),
      uid: owner.text(field.owner.uid),
    })),
    isBeingDeleted: metadata.bytes(field.metadata.deleted).length > 0,
    changedAt: newestOf(times.map(msOf)),
  };
}

/** NaN for a time that is not set. */
function msOf(time: Uint8Array): number {
  const reader = new FieldReader(time);
  return reader.tag() === tagOf(field.time.seconds, WireType.varint) ? reader.number() * 1_000 : NaN;
}

/** The fields of a message that have a length: texts and messages. Throws an Error if it is damaged. */
class Fields {
  readonly #byNumber = new Map<number, Uint8Array[]>();

  constructor(message: Uint8Array) {
    const reader = new FieldReader(message);
    for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
      if (tag % 8 === WireType.bytes) this.#add(tag >>> 3, message.subarray(reader.passBytes(), reader.pos));
      else reader.skip(tag);
    }
    if (reader.failed) throw new Error('no protobuf');
  }

  bytes(number: number): Uint8Array {
    return this.#byNumber.get(number)?.at(-1) ?? emptyBytes;
  }

  text(number: number): string {
    return utf8Text(this.bytes(number));
  }

  message(number: number): Fields {
    return new Fields(this.bytes(number));
  }

  messages(number: number): Fields[] {
    return (this.#byNumber.get(number) ?? []).map((bytes) => new Fields(bytes));
  }

  #add(number: number, bytes: Uint8Array): void {
    const known = this.#byNumber.get(number);
    if (known === undefined) this.#byNumber.set(number, [bytes]);
    else known.push(bytes);
  }
}

function fromJson(object: unknown): KubernetesObject | null {
  const kind = textAt(object, 'kind');
  const metadata = at(object, 'metadata');
  if (kind === '' || textAt(object, 'apiVersion') === '' || metadata === undefined) return null;
  const times = [
    textAt(metadata, 'creationTimestamp'),
    ...listAt(metadata, 'managedFields').map((entry) => textAt(entry, 'time')),
    kind === 'Lease' ? textAt(at(object, 'spec'), 'renewTime') : '',
  ];
  return {
    kind,
    name: textAt(metadata, 'name'),
    namespace: textAt(metadata, 'namespace'),
    uid: textAt(metadata, 'uid'),
    owners: listAt(metadata, 'ownerReferences').map((owner) => ({
      kind: textAt(owner, 'kind'),
      name: textAt(owner, 'name'),
      uid: textAt(owner, 'uid'),
    })),
    isBeingDeleted: textAt(metadata, 'deletionTimestamp') !== '',
    changedAt: newestOf(times.map((time) => Date.parse(time))),
  };
}

function at(object: unknown, name: string): unknown {
  return (object as Record<string, unknown> | null | undefined)?.[name];
}

function textAt(object: unknown, name: string): string {
  const value = at(object, name);
  return typeof value === 'string' ? value : '';
}

function listAt(object: unknown, name: string): readonly unknown[] {
  const value = at(object, name);
  return Array.isArray(value) ? value : [];
}

/** RFC 3339 has no later year. */
const timeMsMax = Date.UTC(10_000, 0);

function newestOf(timesMs: readonly number[]): Date | null {
  const newest = timesMs.reduce((most, ms) => (ms > most && ms < timeMsMax ? ms : most), 0);
  return newest === 0 ? null : new Date(newest);
}
