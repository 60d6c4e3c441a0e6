import { readdirSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { Failure } from '../../src/base/failure.ts';
import { runFlags } from '../../src/cli/command-flags.ts';
import { commands } from '../../src/cli/commands.ts';
import { dispatch } from '../../src/cli/dispatch.ts';
import { parseWords, TypedFlags } from '../../src/cli/flags.ts';
import { briefHelp, commandHelp, commandsHelp } from '../../src/cli/help.ts';
import { Interrupts } from '../../src/cli/interrupts.ts';
import { repeatingCommand } from '../../src/cli/repeating-command.ts';
import { byteSize, readRunOptions, wholeNumber } from '../../src/cli/run-options.ts';

describe('command-line arguments', () => {
  const parse = (...words: string[]) => parseWords(words, runFlags);

  it('that are not flags keep their order, as do all arguments after --', () => {
    expect(parse('a', '--json', 'b', '-', '--', '--rate', '-x').positional).toEqual(['a', 'b', '-', '--rate', '-x']);
  });

  it('after a flag are taken as its value, even if they start with a dash or contain "="', () => {
    const { flags, positional } = parse('--rate', '-5', '--out=a=b', '--json', 'w');
    expect([flags.text('rate'), flags.text('out'), flags.has('json'), positional]).toEqual(['-5', 'a=b', true, ['w']]);
  });

  it.each([
    { words: ['--rate', '--json'] },
    { words: ['--rate', ''] },
    { words: ['--json=true'] },
    { words: ['-rate', '5'] },
    { words: ['--json', '--json'] },
    { words: ['--=x'] },
  ])('such as $words are rejected', ({ words }) => expect(() => parse(...words)).toThrow(Failure));
});

describe('help', () => {
  it.each([
    {
      words: ['--help'],
      text: /^quorumbench benchmarks etcd[\s\S]*\n {2}run {2}[\s\S]*Exit codes/,
    },
    {
      words: ['run', '--help', '--all'],
      text: /Examples:[\s\S]*Choose the target:/,
    },
    { words: ['run', 'x', '-h'], text: /--endpoints/ },
    { words: ['report', '--help'], text: /bench report results\// },
    { words: ['help'], text: /bench <command>/ },
    { words: ['help', 'run'], text: /bench run <workload>[\s\S]*--endpoints/ },
    { words: ['help', 'node'], text: /bench node \[flags\]/ },
    { words: ['node', '--help'], text: /Accepted for compatibility.*\n.*--backend-bbolt-freelist-type/ },
    { words: ['fix', '--help'], text: /Subcommands:\n {2}space .*\n {2}defrag / },
    { words: ['fix', 'space', '--help'], text: /Usage:\n {2}bench fix space / },
    { words: ['help', 'fix', 'bring-back'], text: /Usage:\n {2}bench fix bring-back [\s\S]*--rev N/ },
    { words: ['fix', '--to', '3.6', 'upgrade', '-h'], text: /Usage:\n {2}bench fix upgrade / },
    { words: ['version'], text: /^quorumbench \d+\.\d+\.\d+/ },
    { words: ['--version'], text: /^quorumbench \d+\.\d+\.\d+/ },
  ])('or the version is printed, with exit code 0, for the arguments $words', async ({ words, text }) => {
    const printed = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect(await dispatch(words, new Interrupts(() => 0))).toBe(0);
    const [shown] = printed.mock.calls[0]!;
    printed.mockRestore();
    expect(shown).toMatch(text);
  });

  const topics = commands.flatMap((command) => [command, ...(command.subcommands ?? [])]);

  it.each([80, 100])('fits %i columns, with every example on one line', async (width) => {
    const texts = [
      commandsHelp(commands, width),
      ...(await Promise.all(topics.map((topic) => commandHelp(topic, width)))),
    ];
    const lines = texts.flatMap((text) => text.split('\n'));
    expect(lines.filter((line) => line.length > width)).toEqual([]);
    const examples = topics.flatMap((topic) => topic.examples.map(([command]) => `  ${command}`));
    expect(lines).toEqual(expect.arrayContaining(examples));
  });

  it.each(['run', 'check'])('of %s fits in 50 lines of 80 columns without --all', (name) => {
    const lines = briefHelp(
      commands.find((command) => command.name === name)!,
      80,
    ).split('\n');
    expect(lines.length).toBeLessThanOrEqual(50);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it('of a subcommand shows only the flags that apply', async () => {
    const helpOf = (name: string): Promise<string> => commandHelp(topics.find((topic) => topic.name === name)!);
    expect(await helpOf('restore')).toContain('--initial-cluster');
    expect(await helpOf('restore')).not.toContain('--endpoints');
    expect(await helpOf('space')).not.toContain('--initial-cluster');
  });

  it('of run names every workload that is shipped', async () => {
    const printed = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    await dispatch(['run', '--help', '--all'], new Interrupts(() => 0));
    const [shown] = printed.mock.calls[0]!;
    printed.mockRestore();
    const shipped = readdirSync('workloads').filter((name) => name.endsWith('.yaml'));
    const words = new Set(String(shown).match(/[\w-]+/g));
    expect(shipped.filter((name) => !words.has(name.replace('.yaml', '')))).toEqual([]);
  });
});

describe('the options of bench run', () => {
  const read = async (...words: string[]) => {
    const { positional, flags } = parseWords(['w.yaml', ...words], runFlags);
    return readRunOptions(positional, flags);
  };

  it('have defaults', async () => {
    expect(await read()).toMatchObject({
      workloadFile: 'w.yaml',
      targets: [],
      cluster: null,
      transport: 'wire',
      prefix: null,
      maxBytes: null,
      rounds: null,
      out: 'results',
      json: false,
      junit: null,
    });
  });

  it('keep the order and the exact text of repeated flags', async () => {
    const options = await read(
      '--target',
      'etcd',
      '--target=etcd@/opt/etcd',
      '--set',
      'values.bytes=007',
      '--set',
      'seed=0x10',
      '--json',
    );
    expect(options.targets).toEqual(['etcd', 'etcd@/opt/etcd']);
    expect(options.overrides.set).toEqual(['values.bytes=007', 'seed=0x10']);
    expect(options.json).toBe(true);
  });
});

it.each([
  ['1', 1],
  ['500MB', 5e8],
  ['1.5GiB', 1.5 * 1024 ** 3],
  ['10kib', 10_240],
])('the size "%s" in a flag is parsed as %i bytes', (text, bytes) => expect(byteSize('--max-bytes', text)).toBe(bytes));

it.each(['', '0', '-1', '1XB', 'MB', '0.1B', '9e9', '99999999GiB'])('"%s" is rejected as a size', (text) =>
  expect(() => byteSize('--max-bytes', text)).toThrow(Failure),
);

it.each(['', '-1', '1.5', '0x1', ' 1', '101'])('"%s" is rejected as a whole number from 0 to 100', (text) =>
  expect(() => wholeNumber('--n', text, { min: 0, max: 100 })).toThrow(Failure),
);

it('the saved command line contains no password', () => {
  const words = ['run', 'w.yaml', '--user', 'root:se:cret', '--out', 'a:b'];
  expect(repeatingCommand(words, 'test').join(' ')).toBe('bench run w.yaml --user root --out a:b');
  const overSsh = ['check', '--ssh', 'cp1', '--prometheus', 'http://p', '--prometheus-header', 'Authorization: secret'];
  expect(repeatingCommand(overSsh, undefined).join(' ')).toBe('bench check --ssh cp1');
  expect(repeatingCommand(['run', '--user=root:secret'], 'exec').join(' ')).toBe(
    'npx --no-install bench run --user=root',
  );
});

it('flags that were not given are null', () => {
  const flags = new TypedFlags(new Map([['out', ['x']]]));
  expect([flags.text('out'), flags.text('rate'), flags.all('set'), flags.has('json')]).toEqual(['x', null, [], false]);
});

it.for([
  ['run preproduction --nodes 50', 'did you mean --set nodes=N?'],
  ['check --ssh h1 h2 h3', 'if it belongs to --ssh, separate the values with commas, without spaces'],
])('suggests a fix for the mistyped command "%s"', async ([line, remedy]) => {
  await expect(dispatch(line!.split(' '), new Interrupts(() => 0))).rejects.toMatchObject({ exitCode: 2, remedy });
});
