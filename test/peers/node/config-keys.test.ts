/**
 * Every etcd version and `bench node` must read a configuration file the same way when its keys differ in letter case.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { cleanEnvironment } from '../../tools/server-process.ts';
import { mainFile } from '../../tools/node.ts';
import { etcd34, etcd35, etcd36, etcd37 } from '../../tools/releases.ts';

const folder = mkdtempSync(join(tmpdir(), 'qb-config-keys-'));
afterAll(() => rmSync(folder, { recursive: true }));

const programs = [
  ...[etcd34, etcd35, etcd36, etcd37].map(({ version, etcd }) => ({ name: `etcd ${version}`, command: [etcd] })),
  { name: 'bench node', command: [process.execPath, mainFile, 'node'] },
];

describe.each(programs)('$name', ({ command: [program, ...words] }) => {
  // Each file has a mistake, which tells the values and ends the program.
  it.each([
    {
      what: 'the spelling that sorts last by bytes',
      text: 'Heartbeat-Interval: 100\nHEARTBEAT-INTERVAL: 9\nelection-timeout: 400\nElection-Timeout: 5000\n',
      complaint: /--election-timeout\[400ms\] should be at least as 5 times as --heartbeat-interval\[100ms\]/,
    },
    {
      what: 'the keys inside a section spelled either way',
      text: 'client-transport-security: {}\nClient-Transport-Security: {Auto-TLS: maybe}\n',
      complaint: /cannot unmarshal string into Go struct field \S*auto-tls of type bool/,
    },
  ])('resolves --config-file keys that differ only in letter case, and uses $what', ({ text, complaint }) => {
    const file = join(folder, 'etcd.yaml');
    writeFileSync(file, text);
    const options = { encoding: 'utf8', env: cleanEnvironment(), cwd: folder, timeout: 30_000 } as const;
    const { stderr, status } = spawnSync(program!, [...words, `--config-file=${file}`], options);
    expect(stderr).toMatch(complaint);
    expect(status).toBe(1);
  });
});
