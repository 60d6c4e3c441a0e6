/**
 * Tests a listener for all addresses on a kernel without IPv6. strace makes the first socket call fail, as such a
 * kernel does.
 */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const script = `
  const { BoundSocket } = await import(process.argv[1]);
  const bound = await BoundSocket.bind({ host: '::', port: 0 });
  console.log(bound.server.address().address);
  await bound.close();`;

it.each([
  ['::', 'with IPv6', 'trace=none'],
  ['0.0.0.0', 'without IPv6', 'inject=socket:error=EAFNOSUPPORT:when=1'],
])('a listener for all addresses binds to %s on a kernel %s', (address, _kernel, expression) => {
  const module = new URL('../../../build/wire/bound-socket.js', import.meta.url).href;
  const words = [
    '-f',
    '-qq',
    '-o',
    '/dev/null',
    '-e',
    expression,
    process.execPath,
    '--input-type=module',
    '-e',
    script,
  ];
  expect(execFileSync('strace', [...words, module], { encoding: 'utf8' })).toBe(`${address}\n`);
});
