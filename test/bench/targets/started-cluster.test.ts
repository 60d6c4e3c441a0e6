// Tests how the error message quotes the log of a server that did not start, and that a failed start leaves no files.
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { logWords } from '../../../src/bench/targets/started-cluster.ts';
import { chooseTargets } from '../../../src/bench/targets/targets.ts';

it.each([
  {
    line: '{"level":"fatal","caller":"a.js:1","msg":"discovery failed","error":"no space left"}',
    words: 'discovery failed: no space left',
  },
  { line: '{"level":"fatal","msg":"stopped"}', words: 'stopped' },
  { line: '{"level":"fatal"}', words: '{"level":"fatal"}' },
  { line: 'null', words: 'null' },
  { line: '2026-11-22 C | etcdmain: no space left', words: '2026-11-22 C | etcdmain: no space left' },
])('an error message quotes the server log line $line as $words', ({ line, words }) =>
  expect(logWords(line)).toBe(words),
);

// One port is all there is, and each member takes two.
it.each(['etcd', 'etcd:3'])(
  'starting the servers for --target %s leaves no files behind when no port is free',
  async (kind) => {
    const directory = await mkdtemp(join(tmpdir(), 'start-'));
    const log = { info: () => {}, warn: () => {} };
    const targets = [`${kind}@${process.execPath}`];
    const [target] = chooseTargets({ targets, clusters: [], variants: [], isDrill: false, random: () => 0 });
    const start = target!.start({
      directory,
      label: 'round',
      log,
      signal: new AbortController().signal,
      network: null,
      dataBytes: 0,
      tls: false,
    });
    await expect(start).rejects.toMatchObject({ code: 'NO_PORT' });
    expect(await readdir(directory)).toEqual([]);
    await rm(directory, { recursive: true });
  },
);
