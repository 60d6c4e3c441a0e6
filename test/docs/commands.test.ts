/** Every command in the docs can be pasted: a shell parses it, and our programs accept its arguments. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { root } from '../tools/bench.ts';
import { checkBenchArguments, checkEtcdArguments, checkEtcdctlArguments } from './arguments.ts';
import { type Invocation, invocations, snippets } from './shell-commands.ts';

const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: object };

/** Programs whose arguments only the shell checks. The list exists to catch misspelled names. */
const otherPrograms = new Set(
  `apt-get cat cd chown cp curl diff docker echo etcdutl eval exec exit export flock grep journalctl kill kubectl ln ls micromamba mkdir mount mountpoint mv
  prometheus promtool rm scp set sha256sum source ssh sync systemctl tar test trap vitest wait [`.split(/\s+/),
);

async function check(invocation: Invocation): Promise<void> {
  const { program, args } = invocation;
  if (program === 'bench' || program.endsWith('/bench')) return checkBenchArguments(invocation);
  if (program === 'etcdctl') return checkEtcdctlArguments(invocation);
  if (program === 'etcd') return checkEtcdArguments(invocation);
  if (program === 'npm') return checkNpmArguments(args);
  if (program === 'node' && args[0] === 'dist/cli/main.js')
    return check({ ...invocation, program: 'bench', args: args.slice(1) });
  const file = program === 'node' ? args.find((arg) => !arg.startsWith('-')) : program;
  if (file === undefined || otherPrograms.has(file) || existsSync(join(root, file))) return;
  throw new Error(`${file} is neither a known program nor a file of this repository`);
}

function checkNpmArguments(args: readonly string[]): void {
  const [command = '', script = ''] = args.filter((arg) => !arg.startsWith('-'));
  if (command === 'run' ? script in scripts : ['ci', 'test', 'install', 'pack'].includes(command)) return;
  throw new Error('no such npm command or script');
}

async function errorsIn(list: readonly Invocation[]): Promise<string[]> {
  const errors: string[] = [];
  for (const invocation of list) {
    const { page, program, args } = invocation;
    await check(invocation).catch((error: Error) =>
      errors.push(`${page}: ${program} ${args.join(' ')}: ${error.message}`),
    );
  }
  return errors;
}

it('the docs use only commands that exist, with valid arguments', async () => {
  expect(invocations.length).toBeGreaterThan(300);
  expect(await errorsIn(invocations)).toEqual([]);
});

it.each([
  'bench chek',
  'bench check --endpoint local',
  'bench check --endpoints',
  'bench fix quota',
  'bench run xxl',
  'bench run s --target etcd:2',
  'bench run kubernetes --set nodez=5',
  'bench explain no-such-problem',
  'bench node --data-directory d',
  'bench gateway start --endpoint h:1',
  'etcdctl snapshot safe backup.db',
  'npm run tests',
  'node no-such-script.mjs',
  'kubeclt get pods',
])('the check of commands in the docs rejects the invalid command "%s"', async (text) => {
  const [program = '', ...args] = text.split(' ');
  expect(await errorsIn([{ page: 'README.md', text, isInline: false, program, args }])).toHaveLength(1);
});

describe('every shell snippet in the docs', () => {
  const withoutComments = (text: string): string => text.replace(/(^|\s)#.*$/gm, '');
  const matching = (pattern: RegExp, list = snippets): string[] =>
    list.filter(({ text }) => pattern.test(withoutComments(text))).map(({ page, text }) => `${page}: ${text}`);

  it('has valid syntax', () => {
    const { status, stderr } = spawnSync('sh', ['-n'], { input: snippets.map(({ text }) => text).join('\n') });
    expect({ status, stderr: stderr.toString() }).toEqual({ status: 0, stderr: '' });
  });

  it('has no angle brackets, ellipses or typographic characters', () => {
    expect(matching(/<[\w-]+>|…|\.\.\.|[–—“”‘’\u00a0]/)).toEqual([]);
  });

  it('has no placeholder in capitals', () => {
    const blocks = snippets.filter(({ isInline }) => !isInline);
    expect(matching(/(?<!-X|kill)[ @/](?!EXIT$)[A-Z][A-Z-]+(?=[\s/]|$)|\/[A-Z](?=\s)/m, blocks)).toEqual([]);
  });
});
