import { describe, expect, it } from 'vitest';
import { verdictOn } from '../config-cases.ts';
import { type Files, launchesOf, startsIn } from '../../config/launches.ts';

const unit = (...lines: readonly string[]): string =>
  ['[Unit]', 'Description=kv', '', '[Service]', ...lines].join('\n');
const folder = '/etc/systemd/system';

describe('a systemd unit', () => {
  it.each<[string, string, string, Files?]>([
    ['a plain ExecStart', 'ExecStart=/usr/bin/etcd --name a', '--name a'],
    ['the ExecStart prefixes - and @', 'ExecStart=-@/usr/bin/etcd kv --name a', '--name a'],
    [
      'continuation lines, a comment and a quoted value',
      'ExecStart=/usr/bin/etcd \\\n  --name a \\\n  # comment\n  --data-dir "/d d"',
      '--name a --data-dir /d d',
    ],
    [
      'an ExecStart that is reset, and then runs etcd through env',
      'ExecStart=/bin/true\nExecStart=\nExecStart=/usr/bin/env ETCD_A=1 etcd --name a',
      '--name a ETCD_A=1',
    ],
    [
      'several variables in one Environment line',
      'Environment=ETCD_A=1 "ETCD_B=2 2"\nExecStart=/usr/bin/etcd',
      'ETCD_A=1 ETCD_B=2 2',
    ],
    [
      'variables in its command, with and without braces',
      'Environment="O=--name a" N=b\nExecStart=/usr/bin/etcd $O --x=${N}$$',
      '--name a --x=b$',
    ],
    [
      'systemd specifiers for the unit name',
      'Environment=ETCD_NAME=%p-%%\nExecStart=/usr/bin/etcd --data-dir /%n',
      '--data-dir /kv.service ETCD_NAME=kv-%',
    ],
    [
      'a command that runs etcd through sh -c',
      'ExecStart=/bin/sh -c "GOMAXPROCS=$(nproc) exec /usr/bin/etcd --name=\\"a\\""',
      '--name=a',
    ],
    [
      'unset variables in its command, which expand to nothing',
      'ExecStart=/usr/bin/etcd --name $N $MORE --data-dir /d',
      '--name --data-dir /d',
    ],
    [
      'a wildcard in EnvironmentFile',
      'EnvironmentFile=/e*.env\nExecStart=/usr/bin/etcd',
      'ETCD_A=2',
      { '/e1.env': 'ETCD_A=1', '/e2.env': 'ETCD_A=2' },
    ],
    [
      'UnsetEnvironment',
      'Environment=ETCD_A=1 ETCD_B=2 ETCD_C=3\nUnsetEnvironment=ETCD_A ETCD_B=2 ETCD_C=4\nExecStart=/usr/bin/etcd',
      'ETCD_C=3',
    ],
    ['an optional EnvironmentFile that is missing', 'EnvironmentFile=-/gone\nExecStart=/usr/bin/etcd', ''],
    [
      'a start script that runs etcd',
      'ExecStart=/opt/start-kv.sh a',
      '--name a',
      { '/opt/start-kv.sh': '#!/bin/sh\nexec etcd --name "$1"' },
    ],
  ])('is parsed into the flags and variables of etcd when it has %s', async (_, lines, found, files) => {
    expect(await startsIn(`${folder}/kv.service`, unit(lines), files)).toEqual([found]);
  });

  it.each([
    ['docker run -it --rm -e ETCD_A=1 -v /a:/b quay.io/coreos/etcd:v3.5.9 etcd --name a', '--name a ETCD_A=1'],
    ['docker run --name etcd --entrypoint /usr/bin/etcd rhel7/base:8 --name a', '--name a'],
    ['podman run -dp 2379:2379 --env=ETCD_A=1 --replace etcd --name a', '--name a ETCD_A=1'],
    ['sudo nerdctl --namespace x run -eETCD_A=1 etcd sh -c "etcd --name a"', '--name a ETCD_A=1'],
    ['docker run --env-file /v.env -e ETCD_B etcd', 'ETCD_A="1" ETCD_B=2'],
    ['docker run --mount type=bind,src=/a,dst=/b --network host kv:1 -listen-client-urls x', '-listen-client-urls x'],
  ])('that runs the container command "%s" yields these etcd flags and variables: %s', async (command, found) => {
    const text = unit('Environment=ETCD_B=2 ETCD_C=3', `ExecStart=/usr/bin/${command}`);
    expect(await startsIn('kv.service', text, { '/v.env': '# v\nETCD_A="1"' })).toEqual([found]);
  });

  it.each([
    ['create', 'start -a'],
    ['run -d', 'logs -f'],
  ])('is read when ExecStartPre creates the container with %s and ExecStart uses %s', async (made, followed) => {
    const text = unit(
      `ExecStartPre=/bin/docker ${made} --name kv etcd:v3.4.1 --name a`,
      `ExecStart=/bin/docker ${followed} kv`,
    );
    expect(await launchesOf('kv.service', text)).toMatchObject([{ version: 'v3.4.1', args: [{}, { text: 'a' }] }]);
  });

  const machine = { '/bin/sh': '', '/usr/bin/etcd': '' };
  it.each([
    {
      what: 'passes if the unit is installed and its binary exists',
      path: `${folder}/kv.service`,
      program: '/usr/bin/etcd',
      files: machine,
      says: null,
    },
    {
      what: 'fails if the unit is installed and its binary is missing',
      path: `${folder}/kv.service`,
      program: '/opt/etcd',
      files: machine,
      says: '/opt/etcd: systemd expects an executable',
    },
    // A copy of its settings, and a unit for another machine.
    {
      what: 'passes if the binary is missing from a mere copy of the configuration files',
      path: `${folder}/kv.service`,
      program: '/opt/etcd',
      files: {},
      says: null,
    },
    {
      what: 'passes if the binary is missing, but the unit is not installed on this host',
      path: 'kv.service',
      program: '/opt/etcd',
      files: machine,
      says: null,
    },
    { what: 'passes if ExecStart has a bare binary name', path: 'kv.service', program: 'etcd', files: {}, says: null },
    {
      what: 'fails if ExecStart has a relative path',
      path: 'kv.service',
      program: './etcd',
      files: {},
      says: './etcd: systemd expects an absolute path',
    },
    {
      what: 'fails if ExecStart begins with a variable assignment',
      path: 'kv.service',
      program: 'GOMAXPROCS=2 /bin/etcd',
      files: {},
      says: 'GOMAXPROCS=2: systemd expects an absolute path',
    },
    {
      what: 'passes if ExecStart has a relative path, but the unit is a Jinja template',
      path: 'kv.service.j2',
      program: './etcd',
      files: {},
      says: null,
    },
    {
      what: 'fails if ExecStart has an unclosed quote',
      path: 'kv.service',
      program: '/bin/sh -c "exec etcd',
      files: {},
      says: 'systemd expects balanced quotes',
    },
    {
      what: 'passes if ExecStart has nested and escaped quotes',
      path: 'kv.service',
      program: `/usr/bin/env A="it's \\"a\\"" etcd`,
      files: {},
      says: null,
    },
  ])('gets a startup check that $what', async ({ path, program, files, says }) => {
    const { findings } = await verdictOn(unit(`ExecStart=${program} --name a`), path, files);
    const { status, evidence } = findings.find(({ id }) => id === 'start')!;
    expect(status).toBe(says === null ? 'pass' : 'fail');
    expect(evidence).toContain(says ?? 'accepts every value');
  });

  it('that runs a missing script is rejected with advice to pass that script', async () => {
    const remedy = expect.stringContaining('pass the script that it runs') as string;
    await expect(launchesOf('kv.service', unit('ExecStart=/opt/start-kv'))).rejects.toMatchObject({ remedy });
  });

  it('is completed by its drop-ins, sorted by name', async () => {
    const files = {
      '/lib/systemd/system/kv.service.d/10-a.conf': '[Service]\nEnvironment=ETCD_A=hidden',
      '/etc/systemd/system/kv.service.d/10-a.conf': '[Service]\nEnvironment=ETCD_A=1',
      '/run/systemd/system/kv.service.d/20-b.conf': '[Service]\nEnvironment=ETCD_A=2 ETCD_B=2',
    };
    const text = unit('ExecStart=/usr/bin/etcd');
    expect(await startsIn('/lib/systemd/system/kv.service', text, files)).toEqual(['ETCD_A=2 ETCD_B=2']);
  });

  it('has its hostname and instance specifiers expanded only if it is installed on this host', async () => {
    const text = unit('ExecStart=/usr/bin/etcd --name %H-%i');
    expect(await startsIn(`${folder}/kv@1.service`, text, { '/etc/hostname': 'infra1\n' })).toEqual([
      '--name infra1-1',
    ]);
    expect(await startsIn('kv@.service', text, { '/etc/hostname': 'laptop\n' })).toEqual(['--name %H-%i']);
  });

  it('that is not installed is read with the variables of its environment file left unknown', async () => {
    const text = unit('EnvironmentFile=-/etc/kv', 'ExecStart=/usr/bin/etcd --name ${N} --x $X $MORE');
    expect(await startsIn('kv.service', text)).toEqual(['--name ${N} --x $X']);
    expect((await launchesOf('kv.service', text))[0]).toMatchObject({ partOf: '/etc/kv' });
  });

  it('is reported with the lines that systemd ignores', async () => {
    const text = unit('ExecStart=/usr/bin/etcd --name a \\ ', '  --data-dir /d', '  --debug', 'User=kv', '  --x');
    expect((await launchesOf('kv.service', text))[0]?.dropped).toEqual([
      {
        file: 'kv.service',
        line: 6,
        text: '--data-dir --debug: the command ends at the previous line, which has a space after its backslash',
      },
      {
        file: 'kv.service',
        line: 9,
        text: '--x: systemd ignores this line, because the previous line does not end in a backslash',
      },
    ]);
  });

  it('gets a single finding for a command whose lines end in two backslashes', async () => {
    const text = unit('ExecStart=/usr/bin/etcd \\\\', '  --name a \\\\', '  --data-dir /d');
    expect((await launchesOf('kv.service', text))[0]?.dropped).toMatchObject([
      {
        text: '--name --data-dir: the previous line ends in two backslashes, but a line continuation needs exactly one',
      },
    ]);
  });

  it('is reported with all flags that a missing backslash drops, but not with template lines', async () => {
    const text = unit('${more}', 'ExecStart=/usr/bin/etcd --name a', '  --data-dir /d \\', '  --debug');
    const dropped = (await launchesOf('kv.service', text))[0]?.dropped;
    expect(dropped).toMatchObject([{ line: 7, text: expect.stringMatching(/^--data-dir --debug: /) as string }]);
  });

  it.each([
    ['/usr/bin/etcd --name=${ETCD_NAME}', '--name=${ETCD_NAME} ETCD_NAME=${ETCD_NAME}'],
    ['/usr/bin/docker run etcd etcd --name=${ETCD_NAME}', '--name=${ETCD_NAME}'],
  ])(
    'passes the variables of a missing environment file to etcd, but not into a container: %s',
    async (command, found) => {
      expect(await startsIn('kv.service', unit('EnvironmentFile=/etc/kv', `ExecStart=${command}`))).toEqual([found]);
    },
  );

  it('that is only a drop-in is read as a partial configuration', async () => {
    const text = '[Service]\nEnvironment=ETCD_A=1';
    expect(await launchesOf('/etc/systemd/system/kv.service.d/a.conf', text)).toMatchObject([
      { format: 'a partial systemd unit', partOf: 'the main unit file' },
    ]);
  });

  it("may pass flags in ETCD_OPTS, as a drop-in for Container Linux's etcd-member.service does", async () => {
    const text = '[Service]\nEnvironment="ETCD_OPTS=--name a \\\n  --data-dir /d"';
    expect((await startsIn('/etc/systemd/system/etcd-member.service.d/a.conf', text))[0]).toMatch(
      /^--name a --data-dir \/d /,
    );
  });

  it('yields the etcd version from the path of the binary', async () => {
    const [launch] = await launchesOf('kv.service', unit('ExecStart=/opt/etcd-v3.5.12-linux-amd64/etcd'));
    expect(launch?.version).toBe('v3.5.12');
  });
});

describe('a Podman quadlet', () => {
  it('yields the flags, variables and configuration file of its etcd container', async () => {
    const text = `[Container]\nImage=quay.io/coreos/etcd:v3.6.0\nEnvironment=ETCD_A=1 "ETCD_B=2 2"\nEnvironmentFile=./e.env\nVolume=./c:/c:Z\nExec=etcd --name a \\\n  --config-file /c/e.yml\n`;
    const files = { './e.env': 'ETCD_C=3', './c/e.yml': 'name: a' };
    expect(await startsIn('kv.container', text, files)).toEqual([
      '--name a --config-file /c/e.yml ETCD_A=1 ETCD_B=2 2 ETCD_C=3',
    ]);
    expect(await launchesOf('kv.container', text, files)).toMatchObject([
      { version: 'v3.6.0', configFile: { text: 'name: a' }, partOf: null },
    ]);
  });
});
