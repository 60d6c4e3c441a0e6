/** Values as an API server of Kubernetes stores them. */
import type { Owner } from '../../src/api/kubernetes-object.ts';
import { ProtoWriter } from '../../src/api/proto-writer.ts';
import { utf8 } from '../../src/base/bytes.ts';

export interface Shape {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
  /** By default made of the three above. */
  readonly uid?: string;
  readonly owners?: readonly Owner[];
  readonly created?: string;
  readonly changed?: string;
  readonly deleted?: string;
  /** The encoded spec. */
  readonly spec?: Uint8Array;
}

const createdAt = '2026-03-01T10:00:00Z';

export function ownerOf({ kind, name, namespace = '', uid = `uid-${kind}-${namespace}-${name}` }: Shape): Owner {
  return { kind, name, uid };
}

/** A field of a message. */
export function fieldOf(number: number, ...content: readonly (string | Uint8Array)[]): Uint8Array {
  const bytes = Buffer.concat(content.map((part) => (typeof part === 'string' ? utf8(part) : part)));
  return new ProtoWriter()
    .uint32(number * 8 + 2)
    .bytes(bytes)
    .finish()
    .slice();
}

export function timeOf(text: string): Uint8Array {
  const seconds = Date.parse(text) / 1_000;
  return new ProtoWriter().uint32(8).int64(seconds).finish().slice();
}

/** As built-in kinds are stored. */
export function protobufObject(shape: Shape): Uint8Array {
  const { kind, name, namespace = '', owners = [], created = createdAt, changed = created, deleted, spec = '' } = shape;
  const metadata = [
    fieldOf(1, name),
    fieldOf(3, namespace),
    fieldOf(5, ownerOf(shape).uid),
    fieldOf(8, timeOf(created)),
    deleted === undefined ? '' : fieldOf(9, timeOf(deleted)),
    ...owners.map((owner) => fieldOf(13, fieldOf(1, owner.kind), fieldOf(3, owner.name), fieldOf(4, owner.uid))),
    fieldOf(17, fieldOf(1, 'kubectl'), fieldOf(4, timeOf(changed))),
  ];
  const type = fieldOf(1, fieldOf(1, 'v1'), fieldOf(2, kind));
  return Buffer.concat([utf8('k8s\0'), type, fieldOf(2, fieldOf(1, ...metadata), fieldOf(2, spec))]);
}

/** As custom resources are stored. */
export function jsonObject(shape: Shape): Uint8Array {
  const { kind, name, namespace, owners, created = createdAt, changed = created, deleted } = shape;
  const times = { creationTimestamp: created, deletionTimestamp: deleted, managedFields: [{ time: changed }] };
  const metadata = { name, namespace, uid: ownerOf(shape).uid, ownerReferences: owners, ...times };
  return utf8(JSON.stringify({ apiVersion: 'example.com/v1', kind, metadata }));
}
