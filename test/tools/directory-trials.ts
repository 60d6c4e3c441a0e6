/** Kills a real etcd, damages its data directory, and compares the verdict of bench with what etcd does with that directory. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { KV, Maintenance } from '../../src/api/methods.ts';
import { utf8, utf8Text } from '../../src/base/bytes.ts';
import { Failure } from '../../src/base/failure.ts';
import { createRandom, type Random } from '../../src/base/random.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { Client } from '../../src/client/client.ts';
import { defaultChannelSettings } from '../../src/client/connect.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { examineBackup, logBeside } from '../../src/collect/sources/backups.ts';
import { wayBack } from '../../src/fix/restore-directories.ts';
import {
  contains,
  damaged,
  type DamageName,
  type Image,
  readDatabase,
  readImage,
  writeImage,
} from './directory-damage.ts';
import { type Etcd, startEtcd } from './etcd.ts';

/**
 * - complete: etcd serves every key, and applies a new write
 * - loses keys: a key is missing or outdated, although the directory contains its value
 * - unrecoverable: the keys differ, but only inside a value, or by writes that the directory no longer contains
 * - fails: etcd exits, or fails a read or a write
 */
export type Outcome = 'complete' | 'loses keys' | 'unrecoverable' | 'fails';

export interface Trial {
  readonly round: number;
  readonly damage: DamageName | 'kill';
  readonly etcd: Outcome;
  /** Whether `bench check --backup` and `bench fix restore` advise starting the member. */
  readonly check: boolean;
  readonly fix: boolean;
  readonly report: string;
}

type Keys = ReadonlyMap<string, { readonly value: Buffer; readonly revision: number }>;

const args = [
  '--heartbeat-interval=5',
  '--election-timeout=25',
  '--snapshot-count=40',
  '--backend-batch-interval=10ms',
];

/** Each round kills etcd once, and then tries each of its damages on the directory that the kill left. */
export async function runTrials(
  binary: string,
  seed: number,
  rounds: readonly (readonly DamageName[])[],
): Promise<Trial[]> {
  let etcd = await startEtcd({ binary, args, startTimeoutMs: 20_000 });
  const trials: Trial[] = [];
  try {
    for (const [round, names] of rounds.entries()) {
      const random = createRandom(seed * 1_000 + round);
      const history = await writeAndKill(etcd, random, round);
      const killed = readImage(etcd.dataDir);
      const verdict = await judge(etcd.dataDir);
      const expected = await keysAfterStart(etcd);
      trials.push({ round, damage: 'kill', etcd: expected === null ? 'fails' : 'complete', ...verdict });
      if (expected === null) break;
      for (const damage of names) {
        const image = damaged(damage, killed, random, history);
        writeImage(etcd.dataDir, image);
        const verdict = await judge(etcd.dataDir);
        trials.push({ round, damage, etcd: outcomeOf(image, expected, await keysAfterStart(etcd)), ...verdict });
      }
      writeImage(etcd.dataDir, killed);
      etcd = await etcd.restart();
    }
    return trials;
  } finally {
    await etcd.stop();
  }
}

function clientOf({ url }: Etcd): Client {
  return new Client({
    endpoints: [parseEndpoint(url)],
    channel: defaultChannelSettings,
    user: null,
    timeoutMs: 10_000,
  });
}

/** Kills etcd during writes, a compaction or a defragmentation, or after a write. Returns earlier states of the database. */
async function writeAndKill(etcd: Etcd, random: Random, round: number): Promise<readonly Buffer[]> {
  const [client, end] = [clientOf(etcd), new AbortController()];
  setMaxListeners(0, end.signal);
  const options = { signal: end.signal };
  const anyKey = (): Uint8Array => utf8(`key/${random.below(120)}`);
  const put = async (bytes: number): Promise<number> => {
    const value = { key: anyKey(), value: new Uint8Array(bytes) };
    random.fill(value.value);
    const { header } = await (random.below(2) === 0
      ? client.unary(KV.Put, value, options)
      : client.unary(KV.Txn, { success: [{ request: { $case: 'request_put', value } }] }, options));
    return header!.revision;
  };
  for (let i = 0; i < 30; i++) {
    const revision = await put(random.below(12) === 0 ? 9_000 : 30 + random.below(900));
    if (random.below(5) === 0) await client.unary(KV.DeleteRange, { key: anyKey() });
    if (i === 20 && round % 3 !== 2) await client.unary(KV.Compact, { revision, physical: true });
    if (i === 25 && round % 5 === 4) await client.unary(Maintenance.Defragment, {});
  }
  const history: Buffer[] = [];
  for (let i = 0; i < 8; i++) {
    await put(30 + random.below(100));
    await client.unary(Maintenance.Hash, {}); // commits the backend
    history.push(readDatabase(etcd.dataDir));
  }
  const revision = await put(700);
  const interrupted = [
    () => [],
    () => Array.from({ length: 20 }, () => put(700)),
    () => [client.unary(KV.Compact, { revision }, options)],
    () => [client.unary(Maintenance.Defragment, {}, options)],
  ][round % 4]!();
  const settled = Promise.allSettled(interrupted);
  if (interrupted.length > 0) await sleep(random.below(20));
  await etcd.kill();
  end.abort();
  await Promise.all([settled, client.close()]);
  return history;
}

async function judge(path: string): Promise<Pick<Trial, 'check' | 'fix' | 'report'>> {
  const evidence = await examineBackup(path, false);
  const { meaning, facts, findings } = judgeEvidence({ backup: evidence, ...(await logBeside(path)) });
  const { words } = await wayBack([path], { members: null, now: new Date() }).catch((thrown: unknown) => {
    if (thrown instanceof Failure) return { words: [] };
    throw thrown;
  });
  return {
    check: meaning.startsWith('start '),
    fix: words.join().startsWith('Start '),
    report: [findings.find(({ id }) => id === 'directory-whole')!.evidence, meaning, ...facts].join('\n'),
  };
}

/** Null if etcd fails. */
async function keysAfterStart(stopped: Etcd): Promise<Keys | null> {
  const etcd = await stopped.restart().catch(() => null);
  if (etcd === null) return null;
  const client = clientOf(etcd);
  try {
    await client.unary(KV.Put, { key: utf8('probe') });
    await client.unary(Maintenance.Hash, {}); // bbolt notices some corruption only when it commits
    const { kvs } = await client.unary(KV.Range, { key: utf8('key/'), range_end: utf8('key0') });
    return new Map(kvs.map((kv) => [utf8Text(kv.key), { value: Buffer.from(kv.value), revision: kv.mod_revision }]));
  } catch {
    return null;
  } finally {
    await Promise.all([client.close(), etcd.kill()]);
  }
}

function outcomeOf(image: Image, expected: Keys, served: Keys | null): Outcome {
  if (served === null) return 'fails';
  const wrong = [...expected].filter(([key, { value }]) => served.get(key)?.value.equals(value) !== true);
  if (wrong.some(([key, { value, revision }]) => served.get(key)?.revision !== revision && contains(image, value)))
    return 'loses keys';
  return wrong.length === 0 && served.size === expected.size ? 'complete' : 'unrecoverable';
}
