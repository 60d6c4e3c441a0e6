/** One real run through ssh, short enough for every change. */
import { expect, it } from 'vitest';
import { members, run, useLab } from './lab.ts';

useLab();

it('measures bare hosts from another host, and leaves nothing', async () => {
  const { text, read } = await run(
    's --ssh h1,h2,h3 --load-from h4 --target etcd --dir /mnt/a --duration 1s --rounds 1',
  );
  const { environment, rounds } = read('result.json');
  expect(text).toContain('on h1, h2 and h3');
  expect(environment.hostname).toBe('h4');
  expect(rounds[0]!.phases[1]!.completed).toBeGreaterThan(100);
  expect(rounds[0]!.server.series).toMatchObject(
    members.map((host) => ({ endpoint: `https://${host}:23790`, host: { source: '/proc' }, process: [{}] })),
  );
});
