/**
 * Replaces members of real clusters by following `bench fix replace` and `bench check` literally. Afterwards the
 * cluster must be healthy, and have every key that it has acknowledged.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { CheckVerdict } from '../../../src/checks/check-verdict.ts';
import { bench, type Ended, start } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { TestCa } from '../../tools/certificates.ts';
import { Patient, patientOf } from '../../tools/patient.ts';
import { etcd34, etcd35, etcd35Late, etcd36, etcd37, type Release } from '../../tools/releases.ts';

function cluster(
  name: string,
  release: Release,
  size: number,
  tests: (of: () => Patient) => void,
  ownWal = false,
): void {
  describe.concurrent(name, () => {
    tests(
      patientOf(async () => {
        const patient = await Patient.start(release, [], size, ownWal);
        await patient.put('planted-key', 'planted-value');
        return patient;
      }),
    );
  });
}

/**
 * Runs `bench fix replace`, and does on the machines what it says. It is killed as soon as it prints `until`. `settings` are
 * more flags that the member always has.
 */
async function replace(patient: Patient, words: readonly string[], until?: RegExp, settings = ''): Promise<Ended> {
  const run = start(['fix', 'replace', ...words, '--yes'], { cwd: patient.folder });
  let shown = '';
  let hasEnded = false;
  run.child.stdout!.on('data', (chunk: Buffer) => {
    shown += chunk.toString();
    if (until?.test(shown) === true) run.child.kill('SIGKILL');
  });
  void run.ended.then(() => (hasEnded = true));
  const obeyed = new Set<string>();
  while (!hasEnded) {
    for (const [, step, where, line] of shown.matchAll(/^(\d+)\. By hand, (on \S+):\n {3}# (.*)$/gm)) {
      // Its turn comes after the step before.
      const before = new RegExp(`^${Number(step) - 1}\\. (removed|added|promoted|do it now|\\S+ has caught up)`, 'm');
      if (obeyed.has(step!) || (step !== '1' && !before.test(shown))) continue;
      obeyed.add(step!);
      await patient.run([`# ${where!}: ${line!} ${settings}`]);
    }
    await pause(100);
  }
  return run.ended;
}

function endpointsOf(patient: Patient, ...names: readonly string[]): readonly string[] {
  return ['--endpoints', names.map((name) => patient.member(name).url).join()];
}

cluster('in a cluster of five members of etcd 3.4', etcd34, 5, (of) => {
  it.sequential(
    'two dead members are replaced together and before any other, also after interrupts',
    { timeout: 240_000 },
    async () => {
      const patient = of();
      const endpoints = ['--endpoints', patient.member('infra0').url];
      await Promise.all(['infra3', 'infra4'].map((name) => patient.member(name).kill()));
      // One of them may have been the leader. The refusal then has another reason until the election is over.
      const early = await bench('fix', 'replace', 'infra1', ...endpoints, '--yes');
      expect(early.stderr).toMatch(/\[(no-leader|voters-down)\]/);
      expect(early.code).not.toBe(0);
      // A linearizable read succeeds only after the election.
      await expect.poll(() => patient.etcdctl('infra0', 'get key'), { timeout: 60_000 }).toBeDefined();
      for (const name of ['infra1', 'infra3']) {
        const alone = await bench('fix', 'replace', name, ...endpoints, '--yes');
        expect(alone.code).toBe(2);
        expect(alone.stderr).toMatch(/ add infra.* to this command.*\[voters-down\]/);
      }
      let words = ['infra3', 'infra4', 'infra1'];
      for (const until of [/^1\. removed/m, /^\d\. added/m]) {
        const { stdout } = await replace(patient, [...words, ...endpoints], until);
        const again = /bench fix replace\s(.*?)\s--endpoints/s.exec(stdout)![1]!;
        words = again.split(/\s+/);
      }
      expect(words[0]).toBe(`infra3=${patient.member('infra3').peerUrl}`);
      const ended = await replace(patient, [...words, ...endpoints]);
      expect(ended, ended.stderr).toMatchObject({ code: 0 });
      await patient.expectHealthy();
    },
  );
});

describe.concurrent.each(cases([etcd37], [etcd34, etcd35Late, etcd36, etcd37]))(
  'authentication on etcd $version',
  (release) => {
    cluster(`with password authentication in a ${release.version} cluster`, release, 3, (of) => {
      it.sequential('an ordinary user can check the cluster, but only root can replace a member', async () => {
        const patient = of();
        const urls = ['infra0', 'infra1', 'infra2'].map((each) => patient.member(each).url).join();
        for (const words of [
          'user add root:secret',
          'user grant-role root root',
          'user add poor:secret',
          'auth enable',
        ])
          await patient.etcdctl('infra0', words);
        const check = await bench(
          'check',
          '--json',
          '--endpoints',
          patient.member('infra0').url,
          '--user',
          'root:secret',
        );
        const { findings } = JSON.parse(check.stdout) as CheckVerdict;
        const troubles = findings.filter(({ status }) => status === 'fail' || status === 'warn');
        expect(troubles.filter(({ id }) => ['members', 'leader', 'quorum-margin'].includes(id))).toEqual([]);
        for (const procedure of [['space'], ['defrag'], ['replace', 'infra2']]) {
          const refused = await bench('fix', ...procedure, '--endpoints', urls, '--user', 'poor:secret', '--yes');
          expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('[root-only]') as string });
        }
        const ended = await replace(patient, ['infra2', '--endpoints', urls, '--user', 'root:secret']);
        expect(ended, ended.stderr).toMatchObject({ code: 0 });
        await patient
          .member(
            (await patient.etcdctl('infra1', 'endpoint status --user=root:secret')).includes(', true,')
              ? 'infra2'
              : 'infra1',
          )
          .stop();
        const down = await bench('check', '--json', '--endpoints', urls, '--user', 'root:secret');
        const { commands } = (JSON.parse(down.stdout) as CheckVerdict).findings.find(({ id }) => id === 'members')!;
        await patient.run(commands.map((line) => line.replaceAll('USER=root ', 'USER=root:secret ')));
        await patient.etcdctl('infra0', 'auth disable --user=root:secret');
        await patient.expectHealthy();
      });
    });
  },
);

cluster('on etcd 3.7', etcd37, 3, (of) => {
  it.sequential(
    'another learner blocks a replacement before the removal, and a resumed replacement promotes its own learner',
    async () => {
      const patient = of();
      const [leader, lost] = await patient.roles();
      const words = [lost!, ...endpointsOf(patient, leader)];
      const added = await patient.etcdctl(leader, 'member add other --learner --peer-urls=http://127.0.0.1:9');
      await patient.member(lost!).stop();
      expect(await replace(patient, words)).toMatchObject({ code: 2, stdout: '' });
      await patient.etcdctl(leader, `member remove ${/Member +(\w+)/.exec(added)![1]!}`);

      await replace(patient, words, /^\d\. \S+ has caught up/m);
      expect(await patient.etcdctl(leader, 'member list')).toMatch(/, true$/m);
      const ended = await replace(patient, words);
      expect(ended, ended.stderr).toMatchObject({ code: 0, stdout: expect.stringMatching(/^1\. promoted/m) as string });
      await patient.expectHealthy();
    },
  );
});

cluster('on etcd 3.5', etcd35, 3, (of) => {
  it.sequential('a learner that gets a new address stays a learner until it is promoted', async () => {
    const patient = of();
    const { peerUrl } = patient.member('infra2');
    const oldUrl = peerUrl.replace('127.0.0.1', '127.0.0.2');
    const list = ['infra0', 'infra1'].map((name) => `${name}=${patient.member(name).peerUrl}`).join();
    await patient.etcdctl('infra0', `member remove ${await patient.idOf('infra2')}`);
    await patient.run(['# on infra2: move away its data directory']);
    await patient.etcdctl('infra0', `member add infra2 --learner --peer-urls=${oldUrl}`);
    await patient.restart('infra2', [
      ...[`--listen-peer-urls=${oldUrl}`, `--initial-advertise-peer-urls=${oldUrl}`],
      ...['--initial-cluster-state=existing', `--initial-cluster=${list},infra2=${oldUrl}`],
    ]);
    await patient.member('infra2').stop(true);
    await patient.restart('infra2');
    const { troubles } = await patient.check();
    await patient.follow(troubles['peer-connections']);
    const members = await patient.etcdctl('infra0', 'member list');
    expect(members.split('\n').find((line) => line.includes('infra2'))).toMatch(new RegExp(`${peerUrl}, .*, true$`));
    const isReady = (): Promise<boolean> =>
      patient.check().then(({ troubles: { membership } }) => (membership?.commands.length ?? 0) > 0);
    while (!(await isReady())) await pause(500);
    await patient.follow((await patient.check()).troubles['membership']);
    await patient.expectHealthy();
  });

  it.sequential(
    'a member whose peer port uses TLS is reached once its peers have certificates and its peer URL is https',
    async () => {
      const patient = of();
      const folder = await mkdtemp(join(tmpdir(), 'qb-replace-'));
      const ca = await TestCa.create();
      const { certPem, keyPem } = await ca.issue({ validToDays: 90 });
      const files = { CERT: certPem, KEY: keyPem, CA: ca.certPem };
      for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
      const flags = '--peer-cert-file=CERT --peer-key-file=KEY --peer-trusted-ca-file=CA';
      const placed = (words: string): string => words.replaceAll(/=(CERT|KEY|CA)\b/g, `=${folder}/$1`);
      const url = patient.member('infra1').peerUrl.replace('http:', 'https:');
      await patient.member('infra1').stop(true);
      await patient.restart('infra1', [
        ...placed(flags).split(' '),
        ...[`--listen-peer-urls=${url}`, `--initial-advertise-peer-urls=${url}`, `--initial-cluster=infra1=${url}`],
      ]);
      const { first, troubles } = await patient.check();
      expect(first).toMatch(/the peer port of infra1 uses TLS, but the member list has an http URL/);
      await patient.run(troubles['peer-connections']!.commands.map(placed));
      await patient.expectHealthy();
      await rm(folder, { recursive: true });
    },
  );
});

describe.concurrent.each(cases([etcd37], [etcd34, etcd37]))('members of etcd $version', (release) => {
  cluster(
    `that have a --wal-dir on ${release.version}`,
    release,
    3,
    (of) => {
      it.sequential('are replaced both by bench fix replace and by the printed steps', async () => {
        const patient = of();
        const [leader, lost, other] = await patient.roles();
        const ended = await replace(patient, [leader, ...endpointsOf(patient, 'infra0', 'infra1', 'infra2')]);
        expect(ended, ended.stderr).toMatchObject({ code: 0 });
        await patient.expectHealthy();
        await patient.member(lost!).stop();
        const { troubles } = await patient.check(other);
        await patient.follow(troubles['members']);
        await patient.expectHealthy();
      });
    },
    true,
  );
});

cluster('on etcd 3.6', etcd36, 3, (of) => {
  /** It lacks the newest write. */
  async function forceAlone(patient: Patient, ...args: readonly string[]): Promise<void> {
    await patient.member('infra2').stop(true);
    await patient.put(`newest-${args.length}`, 'x');
    await patient.restart('infra2', ['--force-new-cluster', ...args]);
  }

  it.sequential(
    'members that exited because another one ran with --force-new-cluster return with their writes',
    async ({ expect }) => {
      const patient = of();
      await forceAlone(patient);
      const others = endpointsOf(patient, 'infra0', 'infra1');
      const end = /has been removed|permanently removed/;
      for (const name of ['infra0', 'infra1']) await expect.poll(() => patient.member(name).log()).toMatch(end);
      const { troubles } = await patient.check('infra2', others[1]);
      const { commands } = troubles['members']!;
      await patient.run(
        commands.filter((line) => line.startsWith('# on infra2')).map((line) => line.split(', and do')[0]!),
      );
      expect(commands.join('\n')).toMatch(/\n# at http\S+ and http\S+: start etcd without --force-new-cluster\n/);
      await Promise.all(['infra0', 'infra1'].map((name) => patient.restart(name)));
      expect(commands.at(-1)).toContain(`bench fix replace infra2 ${others.join(' ')}`);
      // It may have accepted writes while it was alone.
      expect(await replace(patient, ['infra2', ...others])).toMatchObject({ code: 2 });
      const ended = await replace(patient, ['infra2', ...others, '--confirm', 'no-newer-data']);
      expect(ended, ended.stderr).toMatchObject({ code: 0 });
      await patient.expectHealthy();
    },
  );

  it.sequential('a member that ran with --force-new-cluster rejoins, although another member is down', async () => {
    const patient = of();
    // The others cannot connect to it, and live.
    await forceAlone(patient, `--listen-peer-urls=${patient.member('infra2').peerUrl.replace('0.0.1', '0.0.2')}`);
    await patient.member('infra1').kill();
    const { troubles } = await patient.check();
    const { commands } = troubles['outsiders']!;
    expect(commands.filter((line) => line.startsWith('# on infra1:'))).toHaveLength(1);
    await patient.run(commands);
    await patient.expectHealthy();
  });

  it.sequential('two members with the same name are distinguished, and one can rejoin at a new address', async () => {
    const patient = of();
    const all = endpointsOf(patient, 'infra0', 'infra1', 'infra2');
    await patient.member('infra2').stop(true);
    await patient.restart('infra2', ['--name=infra1']);
    const { peerUrl } = patient.member('infra2');
    expect((await bench('fix', 'replace', 'infra1', ...all)).stderr).toContain('[ambiguous-member]');
    const plan = await bench('fix', 'replace', await patient.idOf('infra2'), ...all);
    expect(plan.stdout).toContain(`By hand, on infra1@${new URL(peerUrl).host}:`);
    await patient.member('infra2').stop(true);
    await patient.restart('infra2');

    const newUrl = peerUrl.replace('127.0.0.1', '127.0.0.2');
    const wanted = ['replace', `infra2=${newUrl}`, ...all];
    expect(await bench('fix', ...wanted)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(peerUrl) as string,
    });
    await patient.member('infra2').stop(true);
    const settings = `--listen-peer-urls=${newUrl} --initial-advertise-peer-urls=${newUrl}`;
    // The tests before this one have restarted the other members.
    const ended = await replace(patient, [...wanted.slice(1), '--confirm', 'no-newer-data'], undefined, settings);
    expect(ended, ended.stderr).toMatchObject({ code: 0 });
    await patient.expectHealthy();
  });
});
