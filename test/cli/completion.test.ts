/**
 * Tests the candidates that tab completion offers. test/peers/cli/completion.test.ts runs the completion scripts in
 * real shells.
 */
import { expect, it } from 'vitest';
import { shippedSuites, shippedTunings, shippedWorkloads } from '../../src/bench/workload/workload-file.ts';
import { commands } from '../../src/cli/commands.ts';
import { complete } from '../../src/cli/completion.ts';
import { dispatch } from '../../src/cli/dispatch.ts';
import { Interrupts } from '../../src/cli/interrupts.ts';

async function offered(line: string): Promise<{ paths: string; words: string[] }> {
  const { paths, candidates } = await complete(commands, line.split(' '));
  return { paths, words: candidates.map(([word]) => word) };
}

it.each(['', 'help '])('shell completion after "bench %s" offers every command', async (line) => {
  expect(await offered(line)).toEqual({ paths: 'none', words: commands.map(({ name }) => name) });
});

it('shell completion offers exactly the flags of each command and subcommand', async () => {
  for (const command of commands.filter(({ parsesItself }) => parsesItself !== true)) {
    for (const topic of command.subcommands ?? [command]) {
      const line = topic === command ? `${command.name} -` : `${command.name} ${topic.name} -`;
      const flags = [...topic.flags.map(({ name }) => `--${name}`), '--help', '--version'];
      expect(await offered(line), line).toEqual({ paths: 'none', words: flags });
    }
  }
});

it('shell completion offers the workloads that bench run accepts, and files', async () => {
  const { paths, words } = await offered('run --target etcd --json ');
  expect(words.toSorted()).toEqual([...shippedWorkloads, ...shippedSuites, ...shippedTunings].toSorted());
  expect(paths).toBe('files');
});

it.each([
  { line: '--', has: '--version', lacks: 'run' },
  { line: 'fix ', has: 'bring-back', lacks: '--yes' },
  { line: 'fix --from space restore --', has: '--initial-cluster', lacks: '--shrink' },
  { line: 'fix --to=3.6 upgrade ', has: '--wait', lacks: 'upgrade' },
  { line: 'monitor ', has: '--kube', lacks: 'run' },
  { line: 'explain ', has: 'data-locked', lacks: 'cluster' },
  { line: 'explain --json ', has: 'wal-fsync-latency', lacks: '--json' },
  { line: 'ctl ', has: 'member', lacks: 'run' },
])('shell completion of the arguments $line offers $has, and not $lacks', async ({ line, has, lacks }) => {
  const { words } = await offered(line);
  expect(words).toContain(has);
  expect(words).not.toContain(lacks);
  expect(words).toEqual([...new Set(words)]);
});

it.each([
  ['check --for ', ['s', 'm', 'l', 'xl']],
  ['run --transport=g', ['--transport=wire', '--transport=grpc-js']],
  ['completion ', ['bash', 'zsh', 'fish']],
])('shell completion after "bench %s" offers %j', async (line, words) =>
  expect(await offered(line)).toEqual({ paths: 'none', words }),
);

it.each([
  ['check ', 'files'],
  ['check --contents ', 'files'],
  ['check --cacert ', 'files'],
  ['check --log=', 'files'],
  ['run --stalls-from ', 'files'],
  ['record ', 'files'],
  ['report ', 'files'],
  ['fix restore ', 'files'],
  ['fix bring-back --from ', 'files'],
  ['cluster -- --', 'files'],
  ['node --data-dir ', 'files'],
  ['ctl snapshot save ', 'files'],
  ['run --out ', 'directories'],
  ['run --disk ssd=', 'directories'],
  ['fix salvage ', 'directories'],
  ['fix restore --from ', 'none'],
  ['fix replace ', 'none'],
  ['run --set ', 'none'],
  ['check -n ', 'none'],
  ['check --unknown=', 'none'],
  ['unknown ', 'none'],
])('shell completion after "bench %s" offers no words, and these paths: %s', async (line, paths) =>
  expect(await offered(line)).toEqual({ paths, words: [] }),
);

it('shell completion describes a flag with the first sentence of its help', async () => {
  const { candidates } = await complete(commands, ['check', '--']);
  expect(candidates).toContainEqual(['--cert', 'Client certificate (PEM)']);
});

it.each(['completion', 'completion tcsh', 'completion bash zsh'])('"bench %s" is a usage error', async (line) => {
  await expect(dispatch(line.split(' '), new Interrupts(() => 0))).rejects.toMatchObject({
    exitCode: 2,
    remedy: 'pass bash, zsh or fish',
  });
});
