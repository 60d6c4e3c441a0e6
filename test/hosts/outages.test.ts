/** Common outages, repaired with only the commands that the messages print on a line of their own. */
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import { members, on, startBench, useLab } from './lab.ts';
import { data, etcdctl, fix, install, refused, run, untilServing, url, values } from './systemd-cluster.ts';

useLab({ systemd: true });

beforeEach(async () => {
  run(['h4'], 'kill');
  await install();
  await write('before');
});

async function write(value: string, hosts = members) {
  etcdctl(hosts[0]!, `put key ${value}`);
  await vi.waitFor(() => expect(values(hosts)).toBe(value));
}

/** Returns the function that brings the hosts back, with etcd stopped. */
function lose(hosts: readonly string[]) {
  run(hosts, 'kill');
  for (const host of hosts) on(host, 'ip link set eth0 down');
  const bringBack = () => {
    for (const host of hosts) on(host, 'ip link set eth0 up');
    for (const host of ['laptop', ...members, 'h4']) on(host, 'ip neigh flush all');
  };
  onTestFinished(bringBack);
  return bringBack;
}

async function prepareEmpty(hosts: string[]) {
  await install(hosts);
  run(hosts, 'kill', 'wipe');
}

const commandIn = (output: string) => /^\s*bench (fix .*)$/m.exec(output)?.[1];

async function bench(words: string) {
  const { code, stdout, stderr } = await startBench(words.startsWith('fix') ? `${words} --yes` : words).ended;
  if (process.env['SHOW']) console.log(`$ bench ${words}\n${stdout}${stderr}`);
  return { code, output: stdout + stderr };
}

/** Runs `first`, and then each printed command until a repair succeeds. Returns the commands, and the ids of the refusals. */
async function follow(first: string, fillIn = (words: string) => words) {
  const [commands, refusals] = [[first], [] as string[]];
  for (;;) {
    const words = commands.at(-1)!;
    const { code, output } = await bench(words);
    if (words.startsWith('fix')) {
      if (code === 0) return { commands, refusals };
      expect(code, output).toBe(2);
      refusals.push(/\[([a-z\d-]+)\]/.exec(output)?.[1] ?? expect.fail(output));
    }
    expect(commands.length, output).toBeLessThan(3);
    commands.push(fillIn(commandIn(output) ?? expect.fail(output)));
  }
}

async function causesOn(hosts: readonly string[]) {
  const { stdout } = await startBench(`check --ssh ${hosts.join()} --json`).ended;
  return (JSON.parse(stdout) as CheckVerdict).causes;
}

const voters = (host = 'h1') =>
  etcdctl(host, 'member list')
    .match(/(?<=, started, )\w+(?=.*false$)/gm)
    ?.sort();
const check = 'check --ssh h1,h2,h3';
const move = `fix replace h3=${url('h4', 2380)} --ssh h1,h2,h4`;

it('after two hosts are lost, the printed commands restore the cluster on the remaining host', async () => {
  lose(['h2', 'h3']);
  const refusal = await bench('fix restore --ssh h1,h2,h3');
  expect(refusal.output).toMatch(/h2 and h3 .*\[unreachable-hosts\]/);
  expect(commandIn(refusal.output)).toBe('fix restore --ssh h1');

  const { commands, refusals } = await follow(check);
  expect(commands[1]).toBe('fix restore --ssh h1');
  expect(refusals).toEqual(['omitted-members']);
  expect(values(['h1'])).toBe('before');
});

it('when the old hosts return after a restore, the printed commands keep the restored data', async () => {
  run(['h2', 'h3'], 'kill');
  expect((await bench('fix restore --ssh h1 --confirm data-loss')).code).toBe(0);
  await write('after', ['h1']);
  run(['h2', 'h3'], 'start');
  await untilServing();

  expect((await causesOn(members))[0]).toMatchObject({ id: 'old-members', members: ['h2', 'h3'] });
  const { output } = await bench(`${check} --all`);
  expect(commandIn(output)).toBe('fix replace h2 h3 --ssh h1,h2,h3');
  expect(output.replace(/\s+/g, ' ')).not.toContain('replace h1');
  for (const names of ['h1', 'h2', 'h2 h3'])
    expect.soft(await refused(`replace ${names}`)).toContain('[old-members-returned]');

  run(['h2', 'h3'], 'kill');
  expect((await follow(check)).commands).toEqual([check, 'fix replace h2 h3 --ssh h1,h2,h3']);
  expect([values(), voters()]).toEqual(['after', members]);
  expect((await causesOn(members)).map(({ id }) => id)).not.toContain('old-members');
});

it.for([
  ['check --ssh h1,h2,h4', []],
  ['fix replace h3 --ssh h1,h2,h4', ['new-address-needed']],
] as const)(
  'starting from "%s", the printed commands move a member from a dead host to a new one',
  async ([first, ids]) => {
    await prepareEmpty(['h4']);
    lose(['h3']);
    await untilServing(['h1', 'h2']);
    expect(await follow(first)).toEqual({ commands: [first, move], refusals: ids });
    expect([values(['h1', 'h2', 'h4']), voters()]).toEqual(['before', ['h1', 'h2', 'h4']]);
  },
);

it('replace does not add a dead address again, even with a confirmation', async () => {
  lose(['h3']);
  await untilServing(['h1', 'h2']);
  const { output } = await bench('fix replace h3 --ssh h1,h2,h3 --confirm data-loss');
  expect(output).toContain('[new-address-needed]');
  expect([commandIn(output), voters()]).toEqual([undefined, members]);
  expect((await bench(`${check} --all`)).output).not.toMatch(/member add|fix replace h3 --/);
});

it('replace removes a learner that an earlier attempt has left at the old address', async () => {
  await prepareEmpty(['h4']);
  run(['h3'], 'kill');
  const [id] = /^\w+(?=, started, h3)/m.exec(etcdctl('h1', 'member list'))!;
  await vi.waitFor(() => etcdctl('h1', `member remove ${id}`), 20_000);
  await vi.waitFor(() => etcdctl('h1', `member add h3 --learner --peer-urls ${url('h3', 2380)}`), 20_000);
  expect((await follow('fix replace h3 --ssh h1,h2,h4')).commands.slice(1)).toEqual([move]);
  expect(etcdctl('h1', 'member list')).not.toContain(url('h3', 2380));
  expect([values(['h4']), voters()]).toEqual(['before', ['h1', 'h2', 'h4']]);
});

it('the commands that bench prints resume an interrupted restore', async () => {
  run(['h2', 'h3'], 'kill', 'corrupt');
  await fix('restore --yes').killAt(/^2\. stopped/m);
  expect((await causesOn(members))[0]!.id).toBe('unfinished-repair');
  expect((await follow(check)).commands).toEqual([check, 'fix restore --ssh h1,h2,h3']);
  expect(values()).toBe('before');
});

it.for([1, 3])(
  'the commands that bench prints rebuild the corrupt database of a %i-member cluster from the WAL',
  async (count) => {
    const hosts = members.slice(0, count);
    await install(hosts);
    await write('logged', hosts);
    run(hosts, 'kill');
    for (const host of hosts)
      on(host, `dd if=/dev/zero of=${data}/member/snap/db bs=4k count=8 conv=notrunc status=none`);
    run(hosts, 'start');
    const ssh = `--ssh ${hosts.join()}`;
    await vi.waitFor(() => hosts.map((host) => on(host, 'grep -q "invalid database" /var/log/etcd.log')), 20_000);
    expect((await follow(`check ${ssh}`)).commands).toEqual([`check ${ssh}`, `fix restore ${ssh}`]);
    expect(values(hosts)).toBe('logged');
  },
);

it('the commands that bench prints restore a backup on new hosts', async () => {
  etcdctl('h1', 'snapshot save backup.db');
  lose(members);
  await prepareEmpty(['h4']);
  const { commands } = await follow('check --ssh h4', (words) => words.replace('BACKUP', 'backup.db'));
  expect(commands[1]).toBe('fix restore backup.db --ssh h4');
  expect(values(['h4'])).toBe('before');
});
