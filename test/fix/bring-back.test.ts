/**
 * Tests which keys `bench fix bring-back` selects, and which it skips. test/peers/cli/bring-back.test.ts tests the
 * writes.
 */
import { describe, expect, it } from 'vitest';
import { KeyValue } from '../../src/api/gen/mvccpb/kv.ts';
import { utf8 } from '../../src/base/bytes.ts';
import { keyText, type Past } from '../../src/fix/bring-back/key-store.ts';
import type { Lost } from '../../src/fix/bring-back/lost-key.ts';
import { objectKeyOf, possibleKeys } from '../../src/fix/bring-back/object-keys.ts';
import { keysToCompare } from '../../src/fix/bring-back/obstacles.ts';
import { awayWords, rowsOf } from '../../src/fix/bring-back/plan-words.ts';
import { lostOf, planFor } from '../../src/fix/bring-back/plan.ts';
import { batchesOf } from '../../src/fix/bring-back/put-back.ts';
import { select } from '../../src/fix/bring-back/subject.ts';
import { fieldOf, jsonObject, ownerOf, protobufObject, type Shape } from '../tools/kubernetes-objects.ts';

function pair(key: string, value: Uint8Array | string): KeyValue {
  const bytes = typeof value === 'string' ? utf8(value) : value;
  return KeyValue.fromPartial({ key: utf8(key), value: bytes, create_revision: 5, mod_revision: 5 });
}

function stored(shape: Shape, folder = `/registry/${shape.kind.toLowerCase()}s`): KeyValue {
  const key = [folder, shape.namespace, shape.name].filter((part) => part !== undefined).join('/');
  return pair(key, folder.includes('example.com') ? jsonObject(shape) : protobufObject(shape));
}

function storeOf(kvs: readonly KeyValue[]): Past {
  const keys = kvs.map(({ key }) => keyText(key));
  return {
    ...{ name: 'backup.db', revision: 9 },
    keys: (prefixes) => Promise.resolve(keys.filter((key) => prefixes.some((prefix) => key.startsWith(prefix)))),
    read: (wanted) => Promise.resolve(kvs.filter(({ key }) => wanted.includes(keyText(key)))),
  };
}

const short = ({ key }: Lost): string => key.replace('/registry/', '');

async function planned(subject: string, before: readonly KeyValue[], now: readonly KeyValue[]) {
  const [past, present] = [storeOf(before), storeOf(now)];
  const { lacking } = await select(subject, past, present);
  const [lost, keys] = [lacking.map(lostOf), await past.keys(['/'])];
  const values = await past.read(keysToCompare(lost, keys));
  const { first, afterRestart, away } = await planFor(lost, { keys, values }, present);
  const ids = Object.fromEntries([...away].map(([lost, { id }]) => [short(lost), id]));
  return { first: first.map(short), afterRestart: afterRestart.map(short), away: ids };
}

const deleted = '2026-03-02T00:00:00Z';
const demo = { kind: 'Namespace', name: 'demo' };
const web = { kind: 'Deployment', namespace: 'demo', name: 'web' };
const replicas = { kind: 'ReplicaSet', namespace: 'demo', name: 'web-1', owners: [ownerOf(web)] };
const pod = { kind: 'Pod', namespace: 'demo', name: 'web-1-a', owners: [ownerOf(replicas)] };
const family = [demo, web, replicas, pod].map((shape) => stored(shape));
const dependents = ['replicasets/demo/web-1', 'pods/demo/web-1-a'];
const thing = stored({ kind: 'BigThing', namespace: 'demo', name: 't' }, '/registry/example.com/big-things');
const definition = stored(
  { kind: 'CustomResourceDefinition', name: 'big-things.example.com' },
  '/registry/apiextensions.k8s.io/customresourcedefinitions',
);
const service = (name: string, ...spec: Uint8Array[]): KeyValue =>
  stored({ kind: 'Service', namespace: 'demo', name, spec: Buffer.concat(spec) }, '/registry/services/specs');

describe('the selection of keys to restore', () => {
  it('a namespace selects everything in it, and nothing that only has a similar name', async () => {
    const endpoints = stored({ ...web, kind: 'Endpoints' }, '/registry/services/endpoints');
    const alike = [
      ...[
        { ...demo, name: 'demo2' },
        { ...web, namespace: 'demo2' },
        { ...web, namespace: 'other', name: 'demo' },
      ].map((shape) => stored(shape)),
      stored({ kind: 'ClusterRole', name: 'demo' }),
      stored({ kind: 'Zone', name: 'demo' }, '/registry/example.com/zones'),
    ];
    expect(await planned('namespace/demo', [...family, thing, service('web'), endpoints, ...alike], [])).toEqual({
      first: [
        'namespaces/demo',
        'deployments/demo/web',
        'example.com/big-things/demo/t',
        'services/endpoints/demo/web',
        'services/specs/demo/web',
      ],
      afterRestart: dependents,
      away: {},
    });
  });

  it("OpenShift's key prefixes are recognized", async () => {
    const route = stored({ ...web, kind: 'Route' }, '/openshift.io/routes');
    const before = [stored(demo, '/kubernetes.io/namespaces'), route];
    expect((await planned('ns/demo', before, [])).first).toEqual([
      '/kubernetes.io/namespaces/demo',
      '/openshift.io/routes/demo/web',
    ]);
    expect((await planned('route/demo/web', before, [])).away).toEqual({
      '/openshift.io/routes/demo/web': 'namespace-gone',
    });
  });

  it.each(['deployment', 'Deployment', 'deployments.apps', 'deploy'])(
    '%s/demo/web selects the objects that it owns',
    async (kind) => {
      const others = [stored({ ...web, name: 'web2' }), stored({ ...web, kind: 'ConfigMap' })];
      const plan = await planned(`${kind}/demo/web`, [...family, ...others], [stored(demo)]);
      expect(plan).toEqual({ first: ['deployments/demo/web'], afterRestart: dependents, away: {} });
    },
  );

  it('a custom resource is selected by its kind', async () => {
    expect((await planned('bigthing/demo/t', [thing], [])).first).toEqual(['example.com/big-things/demo/t']);
  });

  it.each([
    ['bigthing', '/registry/example.com/big-things/demo/t'],
    ['svc', '/registry/services/specs/demo/t'],
  ])('an object of the kind %s is searched for at %s, even if no other object of that kind exists', (kind, key) => {
    const known = [objectKeyOf(keyText(definition.key))!];
    expect(possibleKeys({ kind, namespace: 'demo', name: 't' }, known)).toContain(key);
  });

  it('a key prefix takes precedence over an object name with the same spelling', async () => {
    expect((await planned('namespace/demo', [...family, pair('namespace/demo/a', '1')], [])).first).toEqual([
      'namespace/demo/a',
    ]);
  });

  it.each([
    ['deployment/web', 'backup.db has no deployment/web'],
    ['/app/', 'backup.db has no key below /app/'],
  ])('%s is rejected if the backup does not have it', async (subject, message) => {
    await expect(planned(subject, family, [])).rejects.toThrow(message);
  });
});

describe('when deleted Kubernetes objects are restored from a backup', () => {
  it('an owner that was never deleted needs no restart of the controller manager', async () => {
    const plan = await planned('deployment/demo/web', family, family.slice(0, 3));
    expect(plan).toEqual({ first: ['pods/demo/web-1-a'], afterRestart: [], away: {} });
  });

  it('an owner that an earlier run has restored still needs that restart', async () => {
    const now = [stored(demo), { ...stored(web), create_revision: 12 }];
    expect(await planned('deployment/demo/web', family, now)).toEqual({
      first: [],
      afterRestart: dependents,
      away: {},
    });
  });

  it.each([
    { what: 'was recreated', now: [stored({ ...web, uid: 'new' })] },
    { what: 'is being deleted', now: [stored({ ...web, deleted })] },
    { what: 'is gone', now: [] },
  ])('dependents are skipped if their owner $what', async ({ now }) => {
    const { away } = await planned('replicaset/demo/web-1', family, [stored(demo), ...now]);
    expect(away).toEqual(Object.fromEntries(dependents.map((key) => [key, 'owner-gone'])));
  });

  it('a cycle of owners does not cause an endless loop', async () => {
    const before = [stored({ ...web, owners: [ownerOf(replicas)] }), stored(replicas)];
    expect((await planned('deployment/demo/web', before, [])).afterRestart).toHaveLength(2);
  });
});

const secret = (name: string, key: string): KeyValue =>
  pair(`/registry/secrets/demo/${name}`, `k8s:enc:aescbc:v1:${key}:…`);
const claim = { kind: 'PersistentVolumeClaim', namespace: 'demo', name: 'data', uid: 'c' };
const claimRef = fieldOf(4, fieldOf(2, claim.namespace), fieldOf(3, claim.name), fieldOf(4, claim.uid));
const volume = (policy: string): KeyValue =>
  stored({ kind: 'PersistentVolume', name: 'disk', spec: Buffer.concat([claimRef, fieldOf(5, policy)]) });
const nodePort = fieldOf(1, Uint8Array.of(5 * 8, 0x80, 0xeb, 0x01));

it.each([
  { what: 'skips a key with a lease', lost: { ...pair('/lock', ''), lease: 7n }, id: 'lease' },
  { what: 'skips an object with a deletionTimestamp', lost: stored({ ...web, deleted }), id: 'deletion-timestamp' },
  { what: 'skips an object whose namespace is gone', lost: stored(web), gone: [stored(demo)], id: 'namespace-gone' },
  {
    what: 'skips an object whose namespace is terminating',
    lost: stored(web),
    now: [stored({ ...demo, deleted })],
    id: 'namespace-terminating',
  },
  { what: 'skips a custom resource without its definition', lost: thing, gone: [definition], id: 'crd-gone' },
  {
    what: 'skips a volume with the Delete policy whose claim is gone',
    lost: volume('Delete'),
    gone: [stored(claim)],
    id: 'claim-gone',
  },
  {
    what: 'skips a volume whose claim was recreated',
    lost: volume('Delete'),
    now: [stored({ ...claim, uid: 'd' })],
    id: 'claim-gone',
  },
  { what: 'restores a volume whose claim exists again', lost: volume('Delete'), now: [stored(claim)] },
  { what: 'restores a volume with the Retain policy', lost: volume('Retain') },
  {
    what: 'skips a Secret encrypted with a retired key',
    lost: secret('a', 'key1'),
    now: [secret('b', 'key10')],
    id: 'encryption',
  },
  {
    what: 'skips a Secret whose encryption key only another kind uses',
    lost: secret('a', 'key1'),
    now: [{ ...secret('b', 'key1'), key: utf8('/registry/configmaps/demo/b') }],
    id: 'encryption',
  },
  {
    what: 'skips an unencrypted object among encrypted ones',
    lost: stored({ ...web, kind: 'Secret' }),
    now: [secret('b', 'key1')],
    id: 'encryption',
  },
  {
    what: 'restores a Secret whose encryption key is still in use',
    lost: secret('a', 'key1'),
    now: [...Array.from({ length: 40 }, (_, i) => secret(`b${i}`, 'key2')), secret('c', 'key1')],
  },
  {
    what: 'skips a Service whose cluster IP is taken',
    lost: service('a', fieldOf(3, '10.96.0.7')),
    now: [service('b', fieldOf(18, '10.96.0.7'))],
    id: 'address-taken',
  },
  {
    what: 'skips a Service whose node port is taken',
    lost: service('a', nodePort),
    now: [service('b', nodePort)],
    id: 'address-taken',
  },
  {
    what: 'restores a second headless Service',
    lost: service('a', fieldOf(3, 'None')),
    now: [service('b', fieldOf(3, 'None'))],
  },
])(
  'when it recovers deleted keys from a backup, bench fix bring-back $what',
  async ({ lost, gone = [], now = [], id }) => {
    const { first, away } = await planned(keyText(lost.key), [lost, ...gone, ...now], now);
    expect([first.length, Object.values(away)]).toEqual(id === undefined ? [1, []] : [0, [id]]);
  },
);

describe('when safety depends on the content of a value, bench fix bring-back', () => {
  const encrypted = (kv: KeyValue, text = 'old'): KeyValue => ({
    ...kv,
    value: utf8(`k8s:enc:aescbc:v1:key1:${text}`),
  });
  const sibling = (kv: KeyValue): KeyValue => ({ ...kv, key: utf8(`${keyText(kv.key)}2`) });
  const crd = (...names: string[]): KeyValue => {
    const object = { apiVersion: 'apiextensions.k8s.io/v1beta1', kind: 'CustomResourceDefinition', metadata: {} };
    const spec = { versions: names.map((name) => ({ name, served: false })) };
    return { ...definition, value: utf8(JSON.stringify({ ...object, spec })) };
  };
  const protobufCrd = (name: string): KeyValue => ({
    ...definition,
    value: protobufObject({ kind: 'CustomResourceDefinition', name: 'x', spec: fieldOf(7, fieldOf(1, name)) }),
  });
  const [disk, data, ip] = [
    encrypted(volume('Delete')),
    encrypted(stored(claim)),
    service('a', fieldOf(3, '10.96.0.7')),
  ];
  const [hiddenThing, hiddenIp, hiddenCrd] = [encrypted(thing), encrypted(ip), encrypted(definition)];

  it.each([
    { what: 'skips an encrypted volume', lost: disk, now: [sibling(disk)], id: 'claim-unknown' },
    { what: 'skips a volume with an encrypted claim', lost: volume('Delete'), now: [data], id: 'claim-unknown' },
    { what: 'restores a retained volume with an encrypted claim', lost: volume('Retain'), now: [data] },
    {
      what: 'skips an encrypted Service next to a newer Service',
      lost: hiddenIp,
      now: [sibling(hiddenIp)],
      id: 'address-unknown',
    },
    {
      what: 'restores an encrypted Service next to an older Service',
      lost: hiddenIp,
      then: [sibling(hiddenIp)],
      now: [sibling(hiddenIp)],
    },
    {
      what: 'skips a Service next to a newer encrypted Service',
      lost: ip,
      now: [service('b'), sibling(hiddenIp)],
      id: 'address-unknown',
    },
    {
      what: 'skips an object in a version that its CRD dropped',
      lost: thing,
      then: [crd('v1')],
      now: [crd('v2')],
      id: 'version-gone',
    },
    {
      what: 'skips an object in a version that its protobuf-encoded CRD dropped',
      lost: thing,
      now: [protobufCrd('v2')],
      id: 'version-gone',
    },
    {
      what: 'restores an object in a version that is listed but not served',
      lost: thing,
      then: [crd('v1')],
      now: [crd('v1', 'v2')],
    },
    {
      what: 'skips an encrypted object whose CRD dropped a version',
      lost: hiddenThing,
      then: [crd('v1', 'v2')],
      now: [crd('v2'), sibling(hiddenThing)],
      id: 'version-unknown',
    },
    {
      what: 'restores an encrypted object whose CRD added a version',
      lost: hiddenThing,
      then: [crd('v1')],
      now: [crd('v1', 'v2'), sibling(hiddenThing)],
    },
    {
      what: 'skips an object whose encrypted CRD changed',
      lost: thing,
      then: [hiddenCrd],
      now: [encrypted(definition, 'new')],
      id: 'version-unknown',
    },
    { what: 'restores an object whose encrypted CRD did not change', lost: thing, then: [hiddenCrd], now: [hiddenCrd] },
  ])('$what', async ({ lost, then = [], now, id }) => {
    const { first, away } = await planned(keyText(lost.key), [lost, ...then], now);
    expect([first.length, Object.values(away)]).toEqual(id === undefined ? [1, []] : [0, [id]]);
  });
});

it('the listing of thousands of keys stays short, and prints no control characters', () => {
  const lost = Array.from({ length: 5_000 }, (_, i) => lostOf(pair(`/a/${i}/\x1b[2J`, 'v')));
  const rows = rowsOf(lost);
  expect([rows.length, rows.at(-1)![0]]).toEqual([20, '4,981 other keys']);
  expect(rows.join()).not.toContain('\x1b');
  expect(awayWords(new Map(lost.map((each, i) => [each, { id: 'a', why: `reason ${i}`, remedy: null }])))).toHaveLength(
    21,
  );
});

it.each([
  { count: 300, bytes: 10, sizes: [128, 128, 44] },
  { count: 3, bytes: 200_000, sizes: [2, 1] },
  { count: 2, bytes: 1_400_000, sizes: [1, 1] },
])('$count restored values of $bytes bytes are written in transactions of $sizes keys', ({ count, bytes, sizes }) => {
  const lost = Array.from({ length: count }, (_, i) => lostOf(pair(`k${i}`, new Uint8Array(bytes))));
  expect([...batchesOf(lost)].map((batch) => batch.length)).toEqual(sizes);
});
