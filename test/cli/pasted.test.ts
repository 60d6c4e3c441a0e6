/** A command that was pasted from a web page, with typographic dashes or quotes, gets an error that says so. */
import { describe, expect, it } from 'vitest';
import { refusePasted } from '../../src/base/pasted-words.ts';
import { answerTo } from './mistakes.ts';

describe('a command that was pasted from a web page', () => {
  const commands = ['run s', 'check', 'explain x', 'record a', 'fix space', 'report a', 'cluster', 'node'];

  it.each([...commands, 'gateway start', 'grpc-proxy start', 'ctl get a', ''])(
    'is rejected if a flag after "bench %s" starts with a typographic dash',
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
  ])(
    'is rejected if "bench %s %s …" has an argument in curly quotes, and the error omits the quoted text',
    async (...words) => {
      expect(await answerTo(words)).toMatch(/^2: (an argument|the value of --\w+) is in curly quotes [^:]*: ' or "$/);
    },
  );

  it('is rejected if --prefix has a typographic dash, so that del does not delete a range of keys', async () => {
    expect(await answerTo(['ctl', '--endpoints=127.0.0.1:1', 'del', 'a', '—prefix'])).toContain('type --prefix');
  });

  it('may still have typographic characters in keys, values and names', () => {
    const known = [{ name: 'prefix', takesValue: false }];
    expect(() => refusePasted(['put', '“a”', '—anonymous', '--prefix', '‘b’', '--', '—prefix'], known)).not.toThrow();
    expect(() => refusePasted(['run', 's', '--name', 'Ann’s run — the “second”', '--user', 'a:“b”'])).not.toThrow();
  });
});
