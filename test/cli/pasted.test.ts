/** Commands that are pasted: from our own pages they work, and from a web page bench says what is wrong with them. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { refusePasted } from '../../src/base/pasted-words.ts';
import * as flags from '../../src/cli/command-flags.ts';
import { root } from '../tools/bench.ts';
import { answerTo } from './mistakes.ts';

describe('from a web page', () => {
  const commands = ['run s', 'check', 'explain x', 'record a', 'fix space', 'report a', 'cluster', 'node'];

  it.each([...commands, 'gateway start', 'grpc-proxy start', 'ctl get a', ''])(
    'bench %s names a long dash',
    async (command) => {
      const flag = command.startsWith('explain') ? 'json' : 'endpoints';
      for (const dash of ['—', '–', '-–', '——']) {
        const answer = await answerTo([...command.split(' ').filter(Boolean), `${dash}${flag}=127.0.0.1:1`]);
        expect(answer).toMatch(new RegExp(`^2: ${dash}${flag} begins with a long dash.*; type --${flag}$`));
      }
    },
  );

  it.each([
    ['run', 's', '--name', '“before', 'upgrade”'],
    ['run', 's', '--set=‘watchers={count:', '50}’'],
    ['run', '“my.yaml”'],
    ['check', '--user', '„root:secret“'],
    ['ctl', '--endpoints=”127.0.0.1:1”', 'get', 'a'],
  ])('curly quotes are named, and what is in them is not: %s %s %s', async (...words) => {
    expect(await answerTo(words)).toMatch(/^2: (an argument|what follows --\w+) is in curly quotes, [^:]*: ' or "$/);
  });

  it('a long dash before --prefix deletes no range of keys', async () => {
    expect(await answerTo(['ctl', '--endpoints=127.0.0.1:1', 'del', 'a', '—prefix'])).toContain('type --prefix');
  });

  it('keys, values and names may have these signs', () => {
    const known = [{ name: 'prefix', takesValue: false }];
    expect(() => refusePasted(['put', '“a”', '—anonymous', '--prefix', '‘b’', '--', '—prefix'], known)).not.toThrow();
    expect(() => refusePasted(['run', 's', '--name', 'Ann’s run — the “second”', '--user', 'a:“b”'])).not.toThrow();
  });
});

describe('from our pages', () => {
  const pages = ['README.md', 'grafana/README.md', ...readdirSync(join(root, 'docs')).map((name) => `docs/${name}`)]
    .filter((name) => name.endsWith('.md'))
    .map((name) => ({ name, text: readFileSync(join(root, name), 'utf8') }));
  const blocks = pages.flatMap(({ name, text }) =>
    [...text.matchAll(/^ *```sh\n([^]*?)^ *```/gm)].map(([, command]) => ({ name, command: command! })),
  );
  // `bench run …` alone stands for the command in general.
  const inText = pages.flatMap(({ name, text }) =>
    [...text.matchAll(/`((?:sudo )?bench [a-z]+ [^`…\n][^`\n]*)`/g)].map(([, command]) => {
      return { name, command: command!.replaceAll('\\|', '|') };
    }),
  );
  const all = [...blocks, ...inText];
  const withoutComments = (command: string): string => command.replace(/(^|\s)#.*$/gm, '');
  const those = (pattern: RegExp, commands = all): string[] =>
    commands
      .filter(({ command }) => pattern.test(withoutComments(command)))
      .map(({ name, command }) => `${name}: ${command}`);

  it('commands were found', () => {
    expect(blocks.length).toBeGreaterThan(50);
    expect(inText.length).toBeGreaterThan(50);
  });

  it('none has a placeholder that a shell takes for something else', () => {
    expect(those(/<[\w-]+>|…|\.\.\.|[–—“”‘’\u00a0]/)).toEqual([]);
  });

  it('no block has a placeholder in capitals', () => {
    expect(those(/(?<!-X|kill)[ @/](?!EXIT$)[A-Z][A-Z-]+(?=[\s/]|$)|\/[A-Z](?=\s)/m, blocks)).toEqual([]);
  });

  it('a shell reads them', () => {
    execFileSync('sh', ['-n'], { input: all.map(({ command }) => command).join('\n') });
  });

  it.each([
    ['run', flags.runFlags],
    ['check', flags.checkFlags],
    ['report', flags.reportFlags],
    ['record', flags.recordFlags],
    ['fix', flags.fixFlags],
  ])('bench %s has their flags', (name, known) => {
    const lines = all.flatMap(({ command }) =>
      withoutComments(command)
        .replaceAll('\\\n', ' ')
        .split(/[\n|;]|&&/),
    );
    const given = lines
      .filter((line) => new RegExp(`\\bbench ${name} `).test(line))
      .flatMap((line) => line.match(/(?<= --)[\w-]+/g) ?? []);
    expect(given.filter((flag) => flag !== 'help' && !known.some((each) => each.name === flag))).toEqual([]);
  });
});
