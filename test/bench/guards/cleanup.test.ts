import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type CleanupJob, removalCommand, removeKeys } from '../../../src/bench/guards/cleanup.ts';
import { Code, StatusError } from '../../../src/wire/status.ts';
import { FakeCluster } from '../../tools/fake-cluster.ts';

const prefix = '/quorumbench/0123/';
const job: CleanupJob = {
  prefix,
  keyBytesMax: 300,
  unanswered: false,
  signal: new AbortController().signal,
  onProgress: () => {},
};
const others = ['/quorumbench/0123', '/quorumbench/01230', '/quorumbench/012', '/quorumbench/0124/x', '/a', '~'];

function clusterWith(count: number): FakeCluster {
  const cluster = new FakeCluster();
  cluster.put(...others);
  for (let i = 0; i < count; i++) cluster.put(`${prefix}${String(i).padStart(8, '0')}`);
  return cluster;
}

/** Pauses pass at once. */
async function cleanUp(cluster: FakeCluster, changed: Partial<CleanupJob> = {}): ReturnType<typeof removeKeys> {
  const result = removeKeys(cluster, { ...job, ...changed });
  await vi.runAllTimersAsync();
  return result;
}

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'hrtime'] }));
afterEach(() => void vi.useRealTimers());

describe('the cleanup after a benchmark round', () => {
  it.each([0, 1, 499, 500, 501, 5_000, 5_001, 12_345])(
    'deletes the keys that the round wrote (%i of them), and no others',
    async (count) => {
      const cluster = clusterWith(count);
      const result = await cleanUp(cluster);
      expect(result).toMatchObject({ keysRemoved: count, keysLeft: 0, error: null });
      expect([...cluster.keys].sort()).toEqual([...others].sort());
      expect(cluster.largestDelete).toBeLessThanOrEqual(500);
    },
  );

  it('deletes in smaller batches when the keys are long', async () => {
    const cluster = clusterWith(30);
    await cleanUp(cluster, { keyBytesMax: 1024 * 1024 });
    expect(cluster.largestDelete).toBe(4);
  });

  it('also deletes keys that were written while it ran', async () => {
    const cluster = clusterWith(600);
    cluster.before = (method, nth) => {
      if (method === 'DeleteRange' && nth === 2) cluster.put(`${prefix}00000000a`, `${prefix}zzz`);
    };
    const result = await cleanUp(cluster);
    expect(result).toMatchObject({ keysLeft: 0, error: null });
    expect(cluster.keys.size).toBe(others.length);
  });

  it('checks again after a delay if some puts got no response', async () => {
    const cluster = clusterWith(3);
    let counts = 0;
    cluster.before = (method) => {
      if (method === 'Range' && ++counts === 3) cluster.put(`${prefix}late`);
    };
    const result = await cleanUp(cluster, { unanswered: true });
    expect(result).toMatchObject({ keysRemoved: 4, keysLeft: 0, error: null });
  });

  it('retries after an error, and reports an error that persists', async () => {
    const cluster = clusterWith(700);
    let deletes = 0;
    cluster.before = (method) => {
      if (method === 'DeleteRange' && ++deletes === 2)
        throw new StatusError(Code.Unavailable, 'etcdserver: leader changed');
    };
    expect(await cleanUp(cluster)).toMatchObject({ keysLeft: 0, error: null });

    const dead = clusterWith(1);
    dead.before = () => {
      throw new StatusError(Code.Unavailable, 'connection refused');
    };
    expect(await cleanUp(dead)).toMatchObject({ keysRemoved: 0, keysLeft: null, error: 'connection refused' });
  });

  it('keeps retrying as long as it makes progress', async () => {
    const cluster = clusterWith(8_000);
    let deletes = 0;
    cluster.before = (method) => {
      if (method === 'DeleteRange' && ++deletes % 2 === 0) throw new StatusError(Code.Unavailable, 'goaway');
    };
    expect(await cleanUp(cluster)).toMatchObject({ keysRemoved: 8_000, keysLeft: 0, error: null });
  });

  it('stops when it is interrupted, and reports how many keys are left', async () => {
    const cluster = clusterWith(2_000);
    const abandon = new AbortController();
    const onProgress = (removed: number) => {
      if (removed >= 1_000) abandon.abort();
    };
    const result = await cleanUp(cluster, { signal: abandon.signal, onProgress });
    expect(result).toMatchObject({ keysRemoved: 1_000, keysLeft: 1_000, error: 'interrupted' });
  });
});

describe('the etcdctl command for deleting leftover keys manually', () => {
  for (const { typed, variables } of [
    { typed: [], variables: [] },
    { typed: ['--cacert', 'ca.crt', '--json'], variables: ['ETCDCTL_CACERT=ca.crt'] },
    { typed: ['--key=k', '--cert=c', '--out', 'x'], variables: ['ETCDCTL_CERT=c', 'ETCDCTL_KEY=k'] },
    { typed: ['--user', 'root:se:cret'], variables: ['ETCDCTL_USER=root'] },
    { typed: ['--user=root:secret'], variables: ['ETCDCTL_USER=root'] },
    { typed: ['--insecure-skip-tls-verify'], variables: ['ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true'] },
  ]) {
    it(`gets ${variables.join(' ') || 'only the endpoints'} in its environment if bench ran with ${typed.join(' ') || 'no flags'}`, () => {
      const command = ['bench', 'run', 'w.yaml', ...typed];
      expect(removalCommand(prefix, ['http://a:2379', 'http://b:2379'], command)).toEqual([
        'env',
        'ETCDCTL_ENDPOINTS=http://a:2379,http://b:2379',
        ...variables,
        'etcdctl',
        'del',
        '--prefix',
        prefix,
      ]);
    });
  }
});
