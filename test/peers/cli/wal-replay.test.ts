/** Replays random requests from the WAL of real etcd, including those that it has rejected, and compares the result with its database. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compareSync } from '@node-rs/bcrypt';
import { describe, expect, it, onTestFinished } from 'vitest';
import { User } from '../../../src/api/gen/authpb/auth.ts';
import { AlarmRequest_AlarmAction as Action, AlarmType } from '../../../src/api/gen/etcdserverpb/maintenance.ts';
import { KeyValue } from '../../../src/api/gen/mvccpb/kv.ts';
import { Auth, KV, Lease, Maintenance } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { createRandom, type Random } from '../../../src/base/random.ts';
import { BoltFile } from '../../../src/bolt/bolt-file.ts';
import { keptRevisions, liveRecords } from '../../../src/bolt/live-keys.ts';
import { Client } from '../../../src/client/client.ts';
import { defaultChannelSettings } from '../../../src/client/connect.ts';
import { parseEndpoint } from '../../../src/client/endpoint.ts';
import { withSalvage } from '../../../src/fix/salvage-directory.ts';
import { authIn } from '../../../src/fix/ssh/read-auth.ts';
import { Cluster } from '../../tools/cluster.ts';
import { startEtcd } from '../../tools/etcd.ts';
import { OperationSource } from '../../tools/kv-operations.ts';
import { etcd34, etcd35, etcd35Late, etcd36, etcd37, type Release } from '../../tools/releases.ts';

const seed = Number(process.env['SEED'] ?? 1);
const rounds = Number(process.env['ROUNDS'] ?? 40);

type Revisions = ReturnType<typeof keptRevisions>;

function connect(url: string, name: string) {
  const options = { endpoints: [parseEndpoint(url)], channel: defaultChannelSettings, timeoutMs: 5_000 };
  return new Client({ ...options, attemptsMax: 2, user: { name, password: 'secret' } });
}

/** As root, and as a user whose permissions change. */
class Requests {
  readonly #random: Random;
  readonly #operations: OperationSource;
  #alarm: AlarmType | null = null;
  #count = 0;

  constructor(random: Random) {
    this.#random = random;
    this.#operations = new OperationSource(random);
  }

  /** Many of them fail on purpose. */
  async sendSome(url: string, revisions: Revisions): Promise<void> {
    const [root, app] = [connect(url, 'root'), connect(url, 'app')];
    for (let i = this.#random.below(16); i >= 0; i--) await this.#send(root, app, revisions).catch(() => null);
    for (const client of [root, app]) await client.close();
  }

  #send(root: Client, app: Client, { oldest, newest }: Revisions): Promise<unknown> {
    const random = this.#random;
    const [roll, ID] = [random.below(100), BigInt(1 + random.below(3))];
    const put = { key: utf8(['a', 'b', 'c/1', 'c/2'][random.below(4)]!), value: utf8(`value ${this.#count++}`) };
    if (roll < (this.#alarm === null ? 3 : 15)) return this.#toggleAlarm(root);
    if (roll < 20) return root.unary(KV.Put, { ...put, lease: ID });
    if (roll < 28) return root.unary(Lease.LeaseGrant, { ID, TTL: 3_600 });
    if (roll < 34) return root.unary(Lease.LeaseRevoke, { ID });
    if (roll < 44) return app.unary(KV.Put, put);
    if (roll < 48) return app.unary(KV.DeleteRange, { key: put.key });
    if (roll < 51) return root.unary(Maintenance.Alarm, { action: Action.GET });
    if (roll < 53) return root.unary(KV.Compact, { revision: newest - random.below(3), physical: true });
    if (roll < 68) return this.#changeAccess(root);
    const { method, request } = this.#operations.next({ current: newest, compacted: oldest });
    return root.unary(method, request as never);
  }

  #changeAccess(root: Client): Promise<unknown> {
    const random = this.#random;
    const [roll, name] = [random.below(20), ['app', 'app', 'other'][random.below(3)]!];
    const range = { key: utf8('c/'), range_end: utf8(['', 'c/2', 'c0', '\0'][random.below(4)]!) };
    if (roll < 9)
      return root.unary(Auth.RoleGrantPermission, { name, perm: { ...range, permType: random.below(3) as 0 | 1 | 2 } });
    if (roll < 12) return root.unary(Auth.RoleRevokePermission, { role: name, ...range });
    if (roll < 14) return root.unary(Auth.UserGrantRole, { user: 'app', role: name });
    return [
      () => root.unary(Auth.UserRevokeRole, { name: 'app', role: 'other' }),
      () => root.unary(Auth.RoleAdd, { name }),
      () => root.unary(Auth.RoleDelete, { role: 'other' }),
      () => root.unary(Auth.UserAdd, { name, password: 'secret' }),
      () => root.unary(Auth.UserDelete, { name: 'other' }),
      () => root.unary(Auth.UserChangePassword, { name, password: 'secret' }),
    ][roll - 14]!();
  }

  #toggleAlarm(root: Client): Promise<unknown> {
    const action = this.#alarm === null ? Action.ACTIVATE : Action.DEACTIVATE;
    const alarm = this.#alarm ?? [AlarmType.NOSPACE, AlarmType.CORRUPT][this.#random.below(2)]!;
    this.#alarm = this.#alarm === null ? alarm : null;
    return root.unary(Maintenance.Alarm, { action, alarm, memberID: 1n });
  }
}

function contentOf(file: Buffer) {
  const database = BoltFile.open(file)!;
  const keys = Array.from(liveRecords(database), (record) => {
    const { key, value, ...numbers } = KeyValue.decode(record);
    return [Buffer.from(key).toString('latin1'), { ...numbers, value: Buffer.from(value).toString('latin1') }] as const;
  });
  const leases = Array.from(database.records('lease'), ({ key }) => key.toString('hex'));
  return { revision: keptRevisions(database).newest, keys: Object.fromEntries(keys), leases, auth: authIn(database) };
}

async function start(release: Release) {
  const cluster = new Cluster([await startEtcd({ binary: release.etcd, args: ['--bcrypt-cost=4'] })], release);
  onTestFinished(() => cluster.close());
  const { url, dataDir } = cluster.members[0]!;
  const path = (name: string) => join(cluster.folder, name);
  const etcdctl = (line: string) =>
    execFileSync(release.etcdctl, [`--endpoints=${url}`, '--user=root:secret', ...line.split(' ')], { stdio: 'pipe' });
  mkdirSync(path('member/snap'), { recursive: true });
  symlinkSync(join(dataDir, 'member/wal'), path('member/wal'));
  const save = (): Buffer => {
    etcdctl(`snapshot save ${path('saved.db')}`);
    return readFileSync(path('saved.db'));
  };
  /** Begins a new WAL, which cannot be replayed from an empty database. */
  const restore = async (...flags: string[]): Promise<void> => {
    save();
    await cluster.members[0]!.kill();
    rmSync(dataDir, { recursive: true });
    execFileSync(release.etcdutl, ['snapshot', 'restore', path('saved.db'), `--data-dir=${dataDir}`, ...flags], {
      stdio: 'pipe',
    });
    cluster.replace(await cluster.members[0]!.restart());
  };
  const replayFrom = (database: Buffer) => {
    writeFileSync(path('member/snap/db'), database);
    return withSalvage(cluster.folder, null, (result) => {
      const file = Buffer.concat(Array.from(result.snapshot(false), (chunk) => Buffer.from(chunk)));
      return Promise.resolve({ ...result, file, content: contentOf(file) });
    });
  };
  return { url, etcdctl, save, restore, replayFrom };
}

// Older versions have bugs that the replay does not imitate: see the limits in docs/reference/salvage-method.md.
describe.each([etcd35Late, etcd36, etcd37])('replaying the WAL of etcd $version', (release) => {
  for (const hasAuth of [false, true])
    it(`recovers the exact contents of an intact data directory, with authentication ${hasAuth ? 'enabled' : 'disabled'}`, async () => {
      const { url, etcdctl, save, restore, replayFrom } = await start(release);
      const requests = new Requests(createRandom(seed + Number(hasAuth)));
      for (const name of ['root', 'app'])
        for (const line of [`user add ${name}:secret`, `role add ${name}`, `user grant-role ${name} ${name}`])
          etcdctl(line);
      if (hasAuth) etcdctl('auth enable');

      for (let round = 1; round <= rounds; round++) {
        if (round % 10 === 0) await restore();
        const before = save();
        await requests.sendSome(url, keptRevisions(BoltFile.open(before)!));
        const after = save();
        for (const [end, database] of Object.entries({
          crash: before,
          shutdown: after,
          ...(round < 10 && { 'lost database': Buffer.alloc(0) }),
        })) {
          const { content, doubts, missing } = await replayFrom(database);
          expect(content, `${end} after round ${round}`).toEqual(contentOf(after));
          // A failed put with the key and the size of an old record can make that record look corrupt.
          expect(
            [...doubts.values(), ...missing].filter((each) => each !== 'corrupt'),
            `${end} after round ${round}`,
          ).toEqual([]);
        }
      }
      expect(contentOf(save()).revision).toBeGreaterThan(rounds);
    }, 300_000);
});

it('the WAL replay of bench fix salvage trusts values that predate the WAL, although a client repeats an older put', async () => {
  const { etcdctl, save, restore, replayFrom } = await start(etcd37);
  for (const line of ['put status up', 'put a 1', 'put b 2']) etcdctl(line);
  await restore();
  for (const line of ['put status up', 'put c original', 'put d 4']) etcdctl(line);
  expect([...(await replayFrom(save())).doubts]).toEqual([]);

  etcdctl('compact 7');
  const corrupt = Buffer.from(save().toString('latin1').replaceAll('original', 'origXnal'), 'latin1');
  expect([...(await replayFrom(corrupt)).doubts]).toEqual([['c', 'corrupt']]);
});

it.for([etcd35, etcd37])(
  'the WAL replay of bench fix salvage recovers a database of etcd $version that was compacted at the revision of a deletion',
  async (release) => {
    const { etcdctl, save, restore, replayFrom } = await start(release);
    for (const line of ['put a 1', 'put b 2', 'put c 3']) etcdctl(line);
    await restore();
    for (const line of ['del a', 'del c', 'compact --physical 6']) etcdctl(line);
    for (const line of ['alarm list', 'defrag', 'put d 4']) {
      etcdctl(line);
      const database = save();
      expect(await replayFrom(database)).toMatchObject({
        content: contentOf(database),
        doubts: new Map(),
        missing: [],
      });
    }
  },
);

it.for(['etcd-cluster', 'other-ids'])(
  'the WAL replay of bench fix salvage skips no write after a backup was copied over the database of a cluster with the token "%s"',
  async (token) => {
    const { etcdctl, save, restore, replayFrom } = await start(etcd37);
    await restore();
    for (const line of ['user add root:secret', 'auth enable', 'put a 1', 'put b 2']) etcdctl(line);
    const backup = save();
    await restore(`--initial-cluster-token=${token}`);
    for (let i = 0; i < 30; i++) etcdctl(`put key${i} ${i}`);
    const { content, isComplete } = await replayFrom(backup);
    expect([Object.keys(content.keys).length, isComplete]).toEqual([32, false]);
  },
);

it('the WAL replay of bench fix salvage keeps a transaction that 3.5.1 accepted, although later versions deny it', async () => {
  const { url, etcdctl, save, replayFrom } = await start(etcd35);
  const grants = ['role add app', 'role grant-permission app write key', 'user grant-role app app'];
  for (const line of ['user add root:secret', 'user add app:secret', ...grants, 'put a 1', 'auth enable'])
    etcdctl(line);
  const before = save();
  const denied = { input: 'value("a") = "1"\n\nput key denied\n\n\n', stdio: 'pipe' } as const;
  expect(() => execFileSync(etcd35.etcdctl, [`--endpoints=${url}`, '--user=app:secret', 'txn'], denied)).toThrow(
    'permission denied',
  );
  expect(await replayFrom(before)).toMatchObject({ isComplete: true, keys: ['a'] });
  execFileSync(etcd35.etcdctl, [`--endpoints=${url}`, '--user=app:secret', 'txn'], {
    input: '\nput key late --prev-kv\n\n\n',
  });
  expect((await replayFrom(save())).isComplete).toBe(true);
  for (const database of [before, Buffer.alloc(0)])
    expect(await replayFrom(database)).toMatchObject({
      isComplete: false,
      content: { keys: { key: { value: 'late' } } },
    });
});

it.for([etcd34, etcd35, etcd37])(
  'the WAL replay of bench fix salvage flags only the keys whose value depends on the permission checks of etcd $version',
  async (release) => {
    const { url, etcdctl, save, replayFrom } = await start(release);
    const grants = ['role add app', 'role grant-permission app write mine', 'user grant-role app app'];
    for (const line of ['user add root:secret', 'user add app:secret', ...grants, 'put mine old', 'put a 1'])
      etcdctl(line);
    const lease = BigInt(`0x${/lease (\w+)/.exec(String(etcdctl('lease grant 3600')))![1]}`);
    for (const line of [`put leased 1 --lease=${lease.toString(16)}`, 'auth enable']) etcdctl(line);
    const before = save();
    const app = connect(url, 'app');
    onTestFinished(() => app.close());
    const put = (key: string) => ({ key: utf8(key), value: utf8('new'), lease });
    await expect(app.unary(KV.Put, put('mine'))).rejects.toThrow('permission denied');
    expect((await replayFrom(before)).isComplete).toBe(true);

    const inTxn = (request: unknown) => ({ success: [{ request }] }) as never;
    const putInTxn = (key: string) => inTxn({ $case: 'request_put', value: put(key) });
    for (const txn of [putInTxn('mine'), inTxn({ $case: 'request_txn', value: putInTxn('theirs') })]) {
      const isAccepted = await app.unary(KV.Txn, txn).then(Boolean, () => false);
      expect(isAccepted).toBe(release !== etcd37);
    }
    etcdctl('put late 1');
    const { content, doubts } = await replayFrom(before);
    expect(Object.fromEntries(doubts)).toEqual({ mine: 'outdated', theirs: 'unconfirmed' });
    expect(content.keys).toMatchObject({ mine: { value: 'old' }, theirs: { value: 'new' }, late: { value: '1' } });
    expect(await replayFrom(Buffer.alloc(0))).toMatchObject({
      isComplete: false,
      content: { keys: { mine: { value: 'new' }, theirs: { value: 'new' } } },
    });
    expect(await replayFrom(save())).toMatchObject({ isComplete: true, content: contentOf(save()) });
  },
);

it('the WAL replay of bench fix salvage hashes the plaintext passwords in a WAL of 3.4', async () => {
  const { etcdctl, replayFrom } = await start(etcd34);
  for (const line of ['user add root:secret', 'put a 1']) etcdctl(line);
  const [user] = BoltFile.open((await replayFrom(Buffer.alloc(0))).file)!.records('authUsers');
  expect(compareSync('secret', Buffer.from(User.decode(user!.value).password).toString())).toBe(true);
});
