import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Failure } from '../../../src/base/failure.ts';
import { ChildServer, findProgram } from '../../../src/bench/targets/child-server.ts';
import { candidatePorts, ephemeralRange, freePorts } from '../../../src/bench/targets/ports.ts';
import { cleanEnvironment } from '../../../src/bench/targets/server-process.ts';
import { memberArguments, memberNames } from '../../../src/bench/targets/member-arguments.ts';
import { chooseTargets, isOnThisHost } from '../../../src/bench/targets/targets.ts';
import { fileNameOf } from '../../../src/bench/result/run-directory.ts';
import { parseEndpoint, parseEndpoints } from '../../../src/client/endpoint.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'qb-targets-'));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

describe('the ports for servers that bench starts', () => {
  for (const { ephemeral, ranges } of [
    { ephemeral: { low: 32_768, high: 60_999 }, ranges: '10000-29999 61000-65535' },
    { ephemeral: { low: 49_152, high: 65_535 }, ranges: '10000-29999 32768-49151' },
    { ephemeral: { low: 1_024, high: 60_999 }, ranges: '61000-65535' },
    { ephemeral: { low: 20_000, high: 65_535 }, ranges: '10000-19999' },
    { ephemeral: { low: 1_024, high: 65_535 }, ranges: '10000-29999 32768-65535' },
  ]) {
    it(`are taken from ${ranges}, to avoid NodePorts and, if possible, the ephemeral range ${ephemeral.low}-${ephemeral.high}`, () => {
      const ports = candidatePorts(ephemeral);
      const starts = ports.filter((port, i) => ports[i - 1] !== port - 1);
      const ends = ports.filter((port, i) => ports[i + 1] !== port + 1);
      expect(starts.map((start, i) => `${start}-${ends[i]}`).join(' ')).toBe(ranges);
    });
  }

  it('are free and distinct', async () => {
    const [taken, one, other] = [await listening(), await listening(), await listening()];
    await Promise.all([one.close(), other.close()]);
    const draws = [taken.draw, one.draw, one.draw, other.draw];
    expect(await freePorts(2, () => draws.shift()!)).toEqual([one.port, other.port].sort((a, b) => a - b));
    await taken.close();
  });

  it('cannot be found if all are taken', async () => {
    const taken = await listening();
    await expect(freePorts(1, () => taken.draw)).rejects.toThrow(Failure);
    await taken.close();
  });

  /** Listens on a random candidate, because other tests use these ports too. `draw` makes `freePorts` try that port. */
  async function listening() {
    const candidates = candidatePorts(await ephemeralRange());
    for (;;) {
      const draw = Math.random();
      const port = candidates[Math.floor(draw * candidates.length)]!;
      const server = createServer().listen(port, '127.0.0.1');
      const isOurs = await new Promise((resolve) => {
        server.once('listening', () => resolve(true)).once('error', () => resolve(false));
      });
      if (isOurs) return { draw, port, close: () => new Promise((resolve) => server.close(resolve)) };
    }
  }
});

describe('executables', () => {
  it('are looked up in PATH order, and only if they have execute permission', async () => {
    await writeFile(join(folder, 'tool'), '#!/bin/sh\n');
    vi.stubEnv('PATH', ['/nonexistent', folder, '', '/usr/bin'].join(delimiter));
    expect(await findProgram('tool')).toBeNull();
    await chmod(join(folder, 'tool'), 0o755);
    expect(await findProgram('tool')).toBe(join(folder, 'tool'));
    expect(await findProgram(join(folder, 'tool'))).toBe(join(folder, 'tool'));
    expect(await findProgram(folder)).toBeNull();
    expect(await findProgram('../no/such')).toBeNull();
  });
});

describe('choosing benchmark targets', () => {
  const choose = (targets: readonly string[], endpoints: readonly string[] = []) =>
    chooseTargets({
      targets,
      variants: [],
      isDrill: false,
      clusters: endpoints.map((text) => parseEndpoints(text)),
      random: () => 0,
    });

  it.each([
    { targets: [], endpoints: [], names: ['embedded'] },
    { targets: ['etcd'], endpoints: [], names: ['etcd'] },
    { targets: ['etcd@/a/b', 'embedded', 'etcd'], endpoints: [], names: ['etcd@/a/b', 'embedded', 'etcd'] },
    { targets: ['etcd', 'etcd', 'etcd'], endpoints: [], names: ['etcd', 'etcd#2', 'etcd#3'] },
    { targets: ['embedded:3', 'etcd:5@/a'], endpoints: [], names: ['embedded:3', 'etcd:5@/a'] },
    { targets: [], endpoints: ['a:1,b'], names: ['http://a:1,http://b:2379'] },
    { targets: [], endpoints: ['a:1', 'b:1', 'a:1'], names: ['http://a:1', 'http://b:1', 'http://a:1#2'] },
    { targets: ['etcd:3'], endpoints: ['a:1'], names: ['http://a:1', 'etcd:3'] },
  ])(
    'the --target values $targets and --endpoints values $endpoints give targets named $names',
    ({ targets, endpoints, names }) => expect(choose(targets, endpoints).map((target) => target.name)).toEqual(names),
  );

  it.each([
    { targets: ['etcd@'], endpoints: [], line: /--target "etcd@" is unknown/ },
    { targets: ['embedded@/a'], endpoints: [], line: /--target "embedded@\/a" is unknown/ },
    { targets: ['etcd:3:3'], endpoints: [], line: /--target "etcd:3:3" is unknown/ },
    ...['etcd:0', 'embedded:4', 'embedded:99'].map((text) => {
      return { targets: [text], endpoints: [], line: `--target "${text}": a cluster must have 3, 5, 7 or 9 members` };
    }),
    { targets: ['Etcd'], endpoints: [], line: /--target "Etcd" is unknown/ },
    { targets: Array.from({ length: 17 }, () => 'etcd'), endpoints: [], line: /at most 16/ },
  ])('the --target values $targets are rejected with the error $line', ({ targets, endpoints, line }) =>
    expect(() => choose(targets, endpoints)).toThrow(line),
  );

  for (const { targets, outcome } of [
    { targets: [], outcome: 'embedded:3' },
    { targets: ['etcd:5'], outcome: 'etcd:5' },
    { targets: ['etcd@/a'], outcome: 'use --target etcd:3@/a' },
    { targets: ['etcd:1'], outcome: 'use --target etcd:3' },
  ]) {
    it(`a failure drill with ${targets.length === 0 ? 'no --target' : `--target ${targets.join(' ')}`} ${outcome.startsWith('use ') ? `is rejected with the advice "${outcome}"` : `runs on the cluster ${outcome}`}`, () => {
      const choice = { targets, clusters: [], variants: [], isDrill: true, random: () => 0 };
      const said = (): string => {
        try {
          return chooseTargets(choice)[0]!.name;
        } catch (thrown) {
          return (thrown as Failure).remedy ?? '';
        }
      };
      expect(said()).toBe(outcome);
    });
  }

  it.each([
    ['etcd@/opt/my etcd', 'etcd-opt-my-etcd'],
    ['http://a:1,http://[::1]:2', 'http-a-1-http-1-2'],
    ['../../..', 'target'],
    ['', 'target'],
  ])('the target name "%s" becomes "%s" in file names', (name, file) => expect(fileNameOf(name)).toBe(file));
});

it.each([
  ['http://127.0.0.1:1', true],
  ['http://localhost:1', true],
  ['http://[::1]:1', true],
  ['unix:///tmp/s', true],
  ['http://203.0.113.9:1', false],
  ['http://etcd.example:1', false],
])('the check whether the endpoint %s is on the local host returns %s', (url, here) =>
  expect(isOnThisHost(parseEndpoint(url))).toBe(here),
);

describe('a member that bench starts', () => {
  it('uses default flags except for its name, directory, URLs, cluster and quota', () => {
    const places = memberNames(3).map((name, i) => ({
      name,
      dataDirectory: '/d',
      clientPort: 10 + i,
      peerPort: 20 + i,
    }));
    expect(memberArguments(places[1]!, places)).toEqual([
      '--name=infra2',
      '--data-dir=/d',
      '--listen-client-urls=http://127.0.0.1:11',
      '--advertise-client-urls=http://127.0.0.1:11',
      '--listen-peer-urls=http://127.0.0.1:21',
      '--initial-advertise-peer-urls=http://127.0.0.1:21',
      '--initial-cluster=infra1=http://127.0.0.1:20,infra2=http://127.0.0.1:21,infra3=http://127.0.0.1:22',
      '--quota-backend-bytes=8589934592',
    ]);
  });

  it('inherits no ETCD environment variables', () => {
    const given = { PATH: '/bin', ETCD_NAME: 'x', ETCDCTL_API: '3', etcd_name: 'y', MY_ETCD: 'z' };
    expect(cleanEnvironment(given, 'x64')).toEqual({ PATH: '/bin', MY_ETCD: 'z' });
  });

  it('does not reach its peers through a proxy', () => {
    const given = { HTTPS_PROXY: 'a', https_proxy: 'b', HTTP_PROXY: 'c', http_proxy: 'd' };
    expect(cleanEnvironment(given, 'x64')).toEqual({});
  });

  it('gets ETCD_UNSUPPORTED_ARCH, which etcd 3.4 needs on arm64', () => {
    expect(cleanEnvironment({}, 'arm64')).toEqual({ ETCD_UNSUPPORTED_ARCH: 'arm64' });
  });
});

describe('a server process that bench starts', () => {
  const never = new AbortController().signal;
  const shell = async (script: string) => {
    const logPath = join(folder, 'log');
    return ChildServer.start({
      program: '/bin/sh',
      args: ['-c', script],
      environment: process.env,
      logPath,
      endsWithStdin: false,
    });
  };
  const logHas = (text: string) => async () => (await readFile(join(folder, 'log'), 'utf8')).includes(text);

  // Field 6 of /proc/PID/stat is the session (proc(5)).
  it.runIf(process.platform === 'linux')(
    'writes to its log, runs in its own session, and is stopped with SIGTERM (needs /proc)',
    async () => {
      const child = await shell('cut -d" " -f6 /proc/$$/stat; echo up; exec sleep 60');
      expect(await child.waitUntil(logHas('up'), 30_000, never)).toBe(true);
      expect(child.ended).toBeNull();
      await child.stop();
      expect(child.ended).toBe('signal SIGTERM');
      await child.stop();
      expect((await child.logTail()).map((line) => line.trim())).toEqual([String(child.pid), 'up']);
    },
  );

  it('is noticed if it exits while bench waits for it to become ready', async () => {
    const child = await shell('echo first; echo last words >&2; exit 3');
    expect(await child.waitUntil(() => Promise.resolve(false), 30_000, never)).toBe(false);
    expect(child.ended).toBe('exit code 3');
    expect((await child.logTail()).at(-1)).toBe('last words');
  });

  it('is no longer waited for after a timeout or an interrupt', async () => {
    const child = await shell('exec sleep 60');
    expect(await child.waitUntil(() => Promise.resolve(false), 50, never)).toBe(false);
    expect(await child.waitUntil(() => Promise.resolve(true), 5_000, AbortSignal.abort())).toBe(false);
    await child.stop();
  });
});
