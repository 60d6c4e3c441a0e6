import { expect, it } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { HotKeys } from '../../../src/bench/record/hot-keys.ts';

it('the hot-key tracker finds the most written key, even among more keys than it can track', () => {
  const keys = new HotKeys();
  for (let i = 0; i < 21_000; i++) keys.add(utf8(i % 100 === 0 ? '/lock' : `/events/${i}`), 15);
  const [hottest] = keys.hottest(1);
  expect(hottest).toMatchObject({ key: utf8('/lock'), writes: 210, bytes: 210 * 20 });
});
