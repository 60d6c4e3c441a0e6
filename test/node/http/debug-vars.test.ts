import { expect, it } from 'vitest';
import { withoutPasswords } from '../../../src/node/http/debug-vars.ts';

it('/debug/vars masks the passwords in the command line', () => {
  const typed = ['bench', '--discovery-password=a=b', '--discovery-password', 'secret', '--name', 'infra0'];
  const shown = ['bench', '--discovery-password=***', '--discovery-password', '***', '--name', 'infra0'];
  expect(withoutPasswords(typed)).toEqual(shown);
});
