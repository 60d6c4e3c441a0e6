/** Real etcd gets the settings of `--config` and of `env`, and starts with each printed change. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import type { RunResult } from '../../../src/bench/result/result.ts';
import { assessConfig } from '../../../src/checks/config/assess-config.ts';
import { applySteps } from '../../../src/checks/tuning/apply-steps.ts';
import { readConfig } from '../../../src/collect/sources/config.ts';
import { readServerConfig } from '../../../src/library/run/read-config.ts';
import { bench, onlyRun, serversBelow, start } from '../../tools/bench.ts';
import { cases } from '../../tools/cases.ts';
import { followSteps, forms } from '../../tools/config-forms.ts';
import { freePort } from '../../tools/ports.ts';
import { etcd35Late, etcd36, etcd37 } from '../../tools/releases.ts';
import { cleanEnvironment, ServerProcess } from '../../tools/server-process.ts';

const root = mkdtempSync(join(tmpdir(), 'qb-run-config-'));
afterAll(() => rmSync(root, { recursive: true }));
const newDirectory = (): string => mkdtempSync(join(root, 'case-'));

interface Container {
  readonly command: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
}

/** What systemd or the kubelet would start. It does not use the parsers of bench. */
function launchOf(name: string, path: string): { args: readonly string[]; env: Record<string, string> } {
  const content = readFileSync(path, 'utf8');
  const variables = (pattern: RegExp) => Object.fromEntries([...content.matchAll(pattern)].map(([, a, b]) => [a!, b!]));
  if (name === 'etcd.service') return { args: content.match(/--\S+/g)!, env: variables(/^Environment=(\w+)=(.*)$/gm) };
  if (name === 'etcd.env') return { args: [], env: variables(/^(\w+)=(.*)$/gm) };
  if (name === 'etcd.conf.yml') return { args: [`--config-file=${path}`], env: {} };
  const { command, env } = (parse(content) as { spec: { containers: [Container] } }).spec.containers[0];
  return { args: command.slice(1), env: Object.fromEntries(env.map((each) => [each.name, each.value])) };
}

async function problemsIn(path: string): Promise<readonly string[]> {
  const { findings } = assessConfig(await readConfig(path));
  return findings.filter(({ status }) => status !== 'pass' && status !== 'skip').map(({ id }) => id);
}

function goVariablesOf(pid: number): string {
  const all = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  return all
    .filter((each) => /^GO(GC|MEMLIMIT)=/.test(each))
    .sort()
    .join();
}

const releases = cases([etcd36], [etcd35Late, etcd36, etcd37]);
const matrix = releases.flatMap((release) => Object.entries(forms).map(([name, form]) => ({ ...release, name, form })));

it.each(matrix)(
  'etcd $version starts after the printed tuning steps are applied to its configuration file $name',
  async ({ etcd, version, name, form }) => {
    const directory = newDirectory();
    const [client, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
    const prefix = version === '3.5' ? 'experimental-' : '';
    const path = join(directory, name);
    const before = {
      ...{ name: 'a', 'data-dir': join(directory, 'data'), 'initial-cluster': `a=${peer}` },
      ...{ 'listen-client-urls': client, 'advertise-client-urls': client },
      ...{ 'listen-peer-urls': peer, 'initial-advertise-peer-urls': peer },
      ...{ 'heartbeat-interval': '20', 'election-timeout': '200', 'snapshot-count': '20000', 'log-level': 'debug' },
      // 3.6 knows both names, and does not start with both.
      [`${version === '3.7' ? '' : 'experimental-'}compaction-batch-limit`]: '1000',
    };
    writeFileSync(path, form(before, /\d+\.\d+\.\d+/.exec(etcd)![0]));
    const known = await problemsIn(path);

    const flags = {
      ...{ 'snapshot-count': '5000', 'backend-batch-limit': '1000', 'backend-batch-interval': '20ms' },
      ...{ [`${prefix}compaction-batch-limit`]: '7', [`${prefix}compaction-sleep-interval`]: '300ms' },
    };
    const env: Record<string, string> = name === 'etcd.conf.yml' ? {} : { GOGC: '400', GOMEMLIMIT: '1GiB' };
    followSteps(path, applySteps({ flags, env }, await readServerConfig(path)));
    expect(known).toEqual(expect.arrayContaining([...(await problemsIn(path))]));

    const launch = launchOf(name, path);
    const server = new ServerProcess([etcd, ...launch.args], { env: { ...cleanEnvironment(), ...launch.env } });
    onTestFinished(async () => void (await server.stop('SIGKILL')));
    await server.ready(/serving client traffic/);
    expect(server.log).toContain('"snapshot-count":5000');
    expect(server.log).toContain('"batch limit":1000');
    expect(server.log).toContain('"batch interval":"20ms"');
    if ('GOGC' in env) expect(goVariablesOf(server.pid)).toBe('GOGC=400,GOMEMLIMIT=1GiB');

    // etcd does not log the compaction settings. 16 revisions make three batches of 7, with two pauses.
    const post = (method: string, body: object) =>
      fetch(`${client}/v3/kv/${method}`, { method: 'POST', body: JSON.stringify(body) }).then((reply) => reply.text());
    for (let i = 0; i < 16; i++) await post('put', { key: 'YQ==' });
    const startMs = performance.now();
    await post('compaction', { revision: 17, physical: true });
    expect(performance.now() - startMs).toBeGreaterThan(550);
  },
);

const brief = ['--duration', '1s', '--rounds', '1', '--no-controls'];
const load =
  'clients: 1\nconnections: 1\nphases: [{ name: load, arrival: { model: open, rate: 20 }, duration: 1s, mix: [{ op: put }] }]\n';

/** Runs a workload from a shell that sets GOGC, and reads the environment of each member while it runs. */
async function run(workload: string, ...args: readonly string[]) {
  const [directory, seen] = [newDirectory(), new Set<string>()];
  const [file, out] = [join(directory, 'load.yaml'), join(directory, 'results')];
  writeFileSync(file, workload);
  const { ended } = start(['run', file, ...brief, '--out', out, ...args], { env: { ...process.env, GOGC: '33' } });
  const timer = setInterval(() => {
    for (const pid of serversBelow(out)) {
      try {
        // An exiting process has an empty environment.
        const variables = goVariablesOf(pid);
        if (serversBelow(out).includes(pid)) seen.add(variables);
      } catch {
        // It has exited.
      }
    }
  }, 200);
  const { stderr } = await ended.finally(() => clearInterval(timer));
  const saved = await onlyRun(out).catch(() => expect.fail(stderr));
  const result = JSON.parse(readFileSync(join(saved, 'result.json'), 'utf8')) as RunResult;
  return { result, stderr, seen: [...seen].sort(), html: readFileSync(join(saved, 'report.html'), 'utf8') };
}

it('--config runs etcd 3.7 with the settings from a 3.5 manifest', async () => {
  const path = join(newDirectory(), 'etcd.yaml');
  const old = { 'experimental-initial-corrupt-check': 'true', 'experimental-watch-progress-notify-interval': '5s' };
  writeFileSync(path, forms['etcd.yaml']({ name: 'cp1', 'force-new-cluster': 'true', ...old }, '3.5.21'));
  const { result, stderr, seen, html } = await run(load, '--config', path, '--target', `etcd@${etcd37.etcd}`);
  const taken = [
    ...['--quota-backend-bytes=2147483648', '--feature-gates=InitialCorruptCheck=true'],
    '--watch-progress-notify-interval=5s',
  ];
  expect(result.targets[0]!.serverCommand!.slice(-3)).toEqual(taken);
  expect(result.targets[0]!.serverCommand!.join()).not.toMatch(/cp1|force-new/);
  expect(result.config).toMatchObject({ file: path, version: '3.5.21', env: { GOGC: '100' } });
  expect(seen).toEqual(['GOGC=100']);
  expect(stderr).toContain(taken.join(' '));
  expect(html).toContain('GOGC=100');
});

it('each variant gets its own Go environment variables, and none from the shell', async () => {
  const variants = 'variants: [{ name: plain }, { name: tuned, env: { GOGC: 400 } }]\n';
  const { result, seen } = await run(load + variants, '--target', `etcd@${etcd36.etcd}`);
  expect(result.targets.map(({ serverEnv }) => serverEnv)).toEqual([{}, { GOGC: '400' }]);
  expect(seen).toEqual(['', 'GOGC=400']);
});

it('bench run rejects --config with --endpoints, and warns about Go variables for the built-in server', async () => {
  const url = `http://127.0.0.1:${await freePort()}`;
  expect((await bench('run', 's', '--config', 'etcd.yaml', '--endpoints', url)).code).toBe(2);
  expect((await bench('run', 's', '--set', 'env.GOGC=200', '--dry-run')).stderr).toMatch(/warning: .*GOGC/);
});
