import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { portsOf, saveShape, settleShape, typedShape } from '../../src/cli/cluster-options.ts';
import { clusterFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-cluster-'));
});
afterAll(() => rm(folder, { recursive: true }));

const settle = (words: readonly string[], directory: string | null = null) =>
  settleShape(typedShape(parseWords(words, clusterFlags).flags), directory);

it.each([
  { words: [], shape: { members: 3, port: 23_791, server: 'embedded', tls: false } },
  { words: ['--etcd', '--members', '5'], shape: { members: 5, port: 23_791, server: 'etcd', tls: false } },
  { words: ['--tls'], shape: { members: 3, port: 23_791, server: 'embedded', tls: true } },
  { words: ['--port=4000', '--etcd=/opt/etcd'], shape: { members: 3, port: 4_000, server: 'etcd', tls: false } },
])('bench cluster with the flags $words plans a local cluster with $shape', async ({ words, shape }) =>
  expect(await settle(words)).toEqual(shape),
);

it('bench cluster gives the members predictable ports that are all distinct', async () => {
  expect(portsOf(await settle([]))).toEqual([
    { clientPort: 23_791, peerPort: 23_801 },
    { clientPort: 23_792, peerPort: 23_802 },
    { clientPort: 23_793, peerPort: 23_803 },
  ]);
  const ports = portsOf(await settle(['--members', '9'])).flatMap(({ clientPort, peerPort }) => [clientPort, peerPort]);
  expect(new Set(ports).size).toBe(18);
});

it('bench cluster takes omitted options from an existing cluster directory, and rejects flags that contradict it', async () => {
  const shape = await settle(['--members', '5', '--etcd', '--port', '4000']);
  await saveShape(shape, folder);
  expect(await settle([], folder)).toEqual(shape);
  expect(await settle(['--members', '5', '--etcd'], folder)).toEqual(shape);
  await expect(settle(['--members', '3'], folder)).rejects.toThrow(
    'was created for 5 members of etcd (first port 4000,',
  );
  await expect(settle(['--tls'], folder)).rejects.toThrow('without TLS');
  await saveShape({ ...shape, tls: true }, folder);
  expect(await settle([], folder)).toEqual({ ...shape, tls: true });
  await writeFile(join(folder, 'cluster.flags'), '--members=five');
  await expect(settle([], folder)).rejects.toMatchObject({ code: 'CLUSTER_DIR' });
});
