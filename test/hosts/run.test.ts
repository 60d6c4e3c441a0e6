/** Real runs through ssh, short enough for every change. */
import { writeFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from 'vitest';
import { change, inLab, members, on, run, useLab } from './lab.ts';

useLab();

it('a run measures hosts without etcd, sends the load from another host, and leaves nothing behind', async () => {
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

describe('a suite without --dir and --target', () => {
  const data = '/var/lib/etcd';
  const mountData = () => on('h1', `mkdir ${data}; mount --bind /mnt/b ${data}; chmod 700 ${data}`);

  beforeEach(() => {
    const step = { workload: 's', set: { shorten: '1s', rounds: 1, thresholds: { maxLatency: '1m' } } };
    writeFileSync(inLab('short.yaml'), JSON.stringify({ steps: { only: step } }));
    // Without this, the hosts would share /var/lib with the machine that runs the tests.
    change('h1', 'mount -t tmpfs -o mode=755 tmpfs /var/lib', 'umount -R /var/lib; chmod 1777 /mnt/b');
  });

  it("runs etcd on the disk of a member's data, and leaves that data as it was", async () => {
    mountData();
    change('h1', `mkdir ${data}/member; echo keys >${data}/member/db`, `rm -r /mnt/b/member`);
    const state = () => on('h1', `stat -c %U:%a ${data}; find ${data} -mindepth 1 -printf '%p %u %m %s %C@\\n'`);
    const before = state();
    const { text, stderr, read } = await run('short.yaml --ssh ops@h1');
    expect(text, stderr).toMatch(/^PASS etcd on /);
    const device = on('h1', 'findmnt -no SOURCE /mnt/b');
    expect(read('suite.json').placement!.hosts[0]!.disks).toMatchObject([{ directory: data, device }]);
    expect(state()).toBe(before);
  });

  it('is rejected in one line if the user cannot write to the data directory', async () => {
    mountData();
    const { code, stderr } = await run('short.yaml --ssh h1');
    expect(stderr.match(/^bench: .*/gm)).toEqual([expect.stringContaining(`--dir ${data}/bench`)]);
    expect(code).toBe(2);
  });

  it('says that the data directory does not exist, and does not create it', async () => {
    on('h1', 'mount --bind /mnt/b /var/lib; chmod 755 /var/lib');
    try {
      const { text, stderr } = await run('short.yaml --ssh ops@h1');
      for (const output of [text, stderr]) expect(output).toContain(`${data} does not exist on`);
      expect(on('h1', 'ls -A /var/lib')).toBe('');
    } finally {
      on('h1', 'umount /var/lib');
    }
  });

  it('is rejected, and suggests --dir, if another disk is mounted at /mnt/etcd', async () => {
    change('h1', 'mkdir /mnt/etcd; mount --bind /mnt/a /mnt/etcd', 'umount /mnt/etcd; rmdir /mnt/etcd');
    mountData();
    const { code, stderr } = await run('short.yaml --ssh ops@h1');
    expect(stderr.match(/^bench: .*/gm)).toEqual([expect.stringContaining('--dir /mnt/etcd')]);
    expect(code).toBe(2);
  });

  it('asks for a version if no host has etcd', async () => {
    change('laptop', 'mount --bind /dev/null /usr/bin/etcd', 'umount /usr/bin/etcd');
    const { code, stderr } = await run('short.yaml --ssh ops@h1', { env: { PATH: '/usr/sbin:/usr/bin' } });
    expect(stderr.match(/^bench: .*/gm)).toEqual([expect.stringContaining('--target etcd@')]);
    expect(code).toBe(6);
  });
});
