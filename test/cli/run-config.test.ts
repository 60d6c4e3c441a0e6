/**
 * Tests `bench run --config`: which settings are taken from a file, how they reach the plan, and how a recommended
 * change is printed.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { RunResult } from '../../src/bench/result/result.ts';
import { parseSuite } from '../../src/bench/workload/suite-file.ts';
import { readWorkloadText } from '../../src/bench/workload/workload-file.ts';
import { noOverrides } from '../../src/bench/workload/workload-overrides.ts';
import { changedSettings } from '../../src/checks/cause/load-suspects.ts';
import { serverNotes } from '../../src/checks/decision/server-notes.ts';
import { applySteps } from '../../src/checks/tuning/apply-steps.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { readConfig } from '../../src/collect/sources/config.ts';
import { etcdFlags } from '../../src/flags/flag-table.ts';
import { isTuningFlag, overrideFlags } from '../../src/flags/tuning-flags.ts';
import { planRun } from '../../src/library/run/plan.ts';
import { readServerConfig } from '../../src/library/run/read-config.ts';
import { defaultOptions, type RunOptions } from '../../src/library/run/request.ts';
import { checkSamePlan } from '../../src/library/run/resume.ts';
import { planSuite } from '../../src/library/run/suite-plan.ts';
import { edited, forms } from '../tools/config-forms.ts';
import { sampleResult } from '../tools/sample-result.ts';
import { openSavedSuite } from '../tools/saved-suites.ts';

const root = mkdtempSync(join(tmpdir(), 'qb-run-config-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes the files into a new directory, and returns the path of the first. */
function write(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(join(root, 'case-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return join(directory, Object.keys(files)[0]!);
}

const read = (files: Readonly<Record<string, string>>) => readServerConfig(write(files));
const unit = (flags: Readonly<Record<string, string>>) => ({ 'etcd.service': forms['etcd.service'](flags) });
const quota = { 'quota-backend-bytes': '2147483648' };
const compose = (...counts: readonly number[]): string =>
  `services:\n${counts
    .map(
      (count, i) =>
        `  etcd${i}:\n    image: quay.io/coreos/etcd:v3.6.4\n    command: etcd --name=e${i} --snapshot-count=${count}\n`,
    )
    .join('')}`;
const kubeadm = 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.1\n';

describe('reading the --config file', () => {
  it.each(Object.entries(forms))('takes only tuning settings from %s', async (name, form) => {
    const own = { name: 'private', 'data-dir': '/private', 'auth-token': 'jwt,priv-key=/private' };
    const risky = { 'force-new-cluster': 'true', 'unsafe-no-fsync': 'true' };
    const config = await read({ [name]: form({ ...own, ...risky, 'snapshot-count': '5000' }) });
    expect(config.flags).toEqual({ ...quota, 'snapshot-count': '5000' });
    expect(config.env).toEqual(name === 'etcd.conf.yml' ? {} : { GOGC: '100' });
    expect(config.warnings.join()).toContain('--unsafe-no-fsync');
    expect(JSON.stringify(config).replaceAll(root, '')).not.toContain('private');
  });

  it('allows no flag whose value can be an address, a path or a credential', () => {
    const texts = [...etcdFlags.values()].filter(
      ({ name, kind }) => isTuningFlag(name) && !/int|bool|duration|gates/.test(kind),
    );
    expect(texts.map(({ name }) => name).sort()).toEqual([
      ...['auto-compaction-mode', 'auto-compaction-retention', 'backend-bbolt-freelist-type'],
      ...['experimental-backend-bbolt-freelist-type', 'metrics'],
    ]);
  });

  it('keeps Go variables out of the evidence of a check', async () => {
    expect(JSON.stringify(await readConfig(write(unit({ name: 'a' }))))).not.toContain('GOGC');
  });

  it('finds the version and the memory limit', async () => {
    const pod = await read({ 'etcd.yaml': forms['etcd.yaml']({ name: 'a' }, '3.5.21') });
    expect(pod).toMatchObject({ version: '3.5.21', memoryBytes: 16 * 2 ** 30 });
    const service = await read({ 'etcd.service': '[Service]\nMemoryMax=2G\nExecStart=/usr/bin/etcd --name=a\n' });
    expect(service).toMatchObject({ version: null, memoryBytes: 2 ** 31 });
    expect(await read({ 'kubeadm.yaml': kubeadm })).toMatchObject({
      version: '3.6',
      flags: { 'snapshot-count': '10000' },
    });
  });

  it.each([
    ['a size with a unit', unit({ 'quota-backend-bytes': '8GB' }), '8GB'],
    [
      'a heartbeat interval that is too long for the election timeout',
      unit({ 'heartbeat-interval': '900' }),
      'heartbeat-interval',
    ],
    ['a duration as text', { 'etcd.conf.yml': 'name: a\ndata-dir: /a\nbackend-batch-interval: 10ms\n' }, '10ms'],
    [
      'a setting given both as a flag and as a variable',
      { 'etcd.service': '[Service]\nEnvironment=ETCD_SNAPSHOT_COUNT=1\nExecStart=/usr/bin/etcd --snapshot-count=2\n' },
      'SNAPSHOT_COUNT',
    ],
    ['an invalid Go variable', { 'etcd.env': 'ETCD_NAME=a\nGOMEMLIMIT=4G\n' }, 'GOMEMLIMIT=4G'],
    ['members whose settings differ', { 'compose.yaml': compose(1000, 2000) }, 'snapshot-count'],
    ['a --config-file that cannot be read', unit({ 'config-file': '/nowhere/etcd.yml' }), '/nowhere/etcd.yml'],
  ])('rejects %s', async (_, files, named) => {
    const reading = read(files);
    await expect(reading).rejects.toThrow(named);
    await expect(reading).rejects.toMatchObject({ exitCode: 2 });
  });

  it.each([
    [
      'a placeholder',
      { 'etcd.service.j2': forms['etcd.service']({ 'snapshot-count': '{{ count }}' }) },
      'snapshot-count',
    ],
    [
      'an environment file that cannot be read',
      { 'etcd.service': '[Service]\nEnvironmentFile=/nowhere/env\nExecStart=/usr/bin/etcd --name=a\n' },
      '/nowhere/env',
    ],
    ['a partial configuration', { 'etcd.env': 'ETCD_NAME=a\n' }, 'unit'],
    ['a misspelled variable', { 'etcd.env': 'ETCD_NAME=a\nETCD_SNAPSHOT_CONT=5\n' }, 'ETCD_SNAPSHOT_CONT'],
    ['a misspelled flag', unit({ 'snapshot-cont': '5' }), 'etcd.service:4'],
  ])('warns about %s', async (_, files, named) => {
    const { flags, warnings } = await read(files);
    expect(flags).toEqual(quota);
    expect(warnings.join()).toContain(named);
  });

  it('accepts several members if their settings are identical', async () => {
    expect((await read({ 'compose.yaml': compose(1000, 1000) })).flags['snapshot-count']).toBe('1000');
  });
});

describe('planning a run with --config', () => {
  const old = { 'experimental-initial-corrupt-check': 'true', 'experimental-compaction-batch-limit': '500' };

  async function requestOf(workloadFile: string, flags: Record<string, string>, more: Partial<RunOptions> = {}) {
    const options = { ...defaultOptions, workloadFile, config: await read(unit(flags)), ...more };
    return { options, placement: null, source: await readWorkloadText(workloadFile), command: ['bench', 'run'] };
  }

  it.each([
    { targets: ['etcd@3.5.21'], flags: old },
    { targets: ['etcd@3.6.4'], flags: old },
    {
      targets: ['etcd@3.7.4'],
      flags: { 'feature-gates': 'InitialCorruptCheck=true', 'compaction-batch-limit': '500' },
    },
    { targets: ['etcd@3.5.21', 'etcd@3.7.4'], flags: {} },
  ])('translates old flag names for the targets $targets', async ({ targets, flags }) => {
    const { workload, config } = await planRun(await requestOf('s', old, { targets }));
    expect(workload.flags).toEqual({ ...quota, ...flags });
    expect(config!.warnings).toHaveLength(flags === old ? 0 : 1);
  });

  it("lets the workload and --set take precedence, under a flag's old or new name", async () => {
    const overrides = { ...noOverrides, set: ['flags.compaction-batch-limit=7', 'env.GOGC=300'] };
    const plan = await planRun(await requestOf('s', old, { targets: ['etcd@3.6.4'], overrides }));
    const flags = { ...quota, 'experimental-initial-corrupt-check': 'true', 'compaction-batch-limit': '7' };
    for (const workload of [plan.workload, plan.workloadWith(['seed=3'])])
      expect([workload.flags, workload.env]).toEqual([flags, { GOGC: '300' }]);
  });

  it('merges feature gates', () => {
    const base = { 'feature-gates': 'CompactHashCheck=true', 'experimental-initial-corrupt-check': 'true' };
    const merged = overrideFlags(base, { 'feature-gates': 'InitialCorruptCheck=false' });
    expect(merged).toEqual({ 'feature-gates': 'CompactHashCheck=true,InitialCorruptCheck=false' });
    expect(overrideFlags(base, merged)).toEqual(merged);
  });

  it('applies the settings to every variant, and starts etcd by default', async () => {
    const { targets, options } = await planRun(await requestOf('timeouts', { 'election-timeout': '5000' }));
    expect(options.targets).toEqual(['etcd:3']);
    expect(targets.map(({ variant }) => variant!.flags['election-timeout'])).toEqual(['200', '500', '1000', '2000']);
    for (const { variant } of targets)
      for (const each of [variant, variant!.workload])
        expect(each).toMatchObject({ flags: quota, env: { GOGC: '100' } });
  });

  it('applies the settings to every step of a suite, which cannot be resumed with other settings', async () => {
    const overrides = { ...noOverrides, set: ['env.GOMAXPROCS=2'] };
    const request = await requestOf(
      'preproduction',
      { 'max-txn-ops': '256' },
      { targets: ['etcd:3@3.6.4'], overrides },
    );
    const plan = await planSuite(parseSuite(request.source, overrides), { ...request, testbedFlags: [] });
    for (const { workload } of plan.steps.flatMap(({ run }) => run ?? []))
      expect(workload).toMatchObject({ flags: { 'max-txn-ops': '256' }, env: { GOGC: '100', GOMAXPROCS: '2' } });
    const saved = await openSavedSuite(root, 'fail');
    expect(() => checkSamePlan(saved, plan)).toThrow('--config');
  });

  it("does not list etcd's default quota as a changed setting", async () => {
    expect(changedSettings((await planRun(await requestOf('s', { name: 'a' }))).workload)).toEqual(['GOGC=100']);
  });
});

describe('the notes on server settings', () => {
  function resultWith(bytes: number, kind: string, workload: object = {}): RunResult {
    const sample = sampleResult('pass');
    const json = JSON.stringify(sample).replaceAll(/"dbSizeBytes":\d+/g, `"dbSizeBytes":${bytes}`);
    const result = JSON.parse(json) as RunResult;
    const targets = result.targets.map((target) => ({ ...target, kind: kind as typeof target.kind }));
    return { ...result, targets, workload: { ...result.workload, ...workload } };
  }

  it.each([
    { label: 'warn if 3 GiB of data exceed the default quota of etcd', gib: 3, kind: 'etcd', workload: {}, count: 1 },
    { label: 'are omitted for 1 GiB of data on etcd', gib: 1, kind: 'etcd', workload: {}, count: 0 },
    {
      label: 'are omitted for 3 GiB of data on an existing cluster',
      gib: 3,
      kind: 'endpoints',
      workload: {},
      count: 0,
    },
    {
      label: 'are omitted for 3 GiB of data if the quota is disabled',
      gib: 3,
      kind: 'etcd',
      workload: { flags: { 'quota-backend-bytes': '-1' } },
      count: 0,
    },
    {
      label: 'warn that GOGC does not apply to the built-in server',
      gib: 1,
      kind: 'embedded',
      workload: { env: { GOGC: '200' } },
      count: 1,
    },
    {
      label: 'are omitted if GOGC is set for etcd',
      gib: 1,
      kind: 'etcd',
      workload: { env: { GOGC: '200' } },
      count: 0,
    },
  ])('after a run $label', ({ gib, kind, workload, count }) => {
    const result = resultWith(gib * 2 ** 30, kind, workload);
    expect(serverNotes([result, result])).toHaveLength(count);
    expect(judgeRun(result).notes).toEqual(expect.arrayContaining([...serverNotes([result])]));
  });
});

describe('the guide to applying tuned settings', () => {
  const change = { flags: { 'snapshot-count': '5000', 'backend-batch-interval': '10ms' }, env: { GOGC: '400' } };
  const count = { name: 'a', 'data-dir': '/a', 'snapshot-count': '77' };
  const extraArgs = ['- {name: snapshot-count, value: "5000"}', '- {name: backend-batch-interval, value: "10ms"}'];

  it.each([
    {
      form: 'a unit with an environment file',
      files: {
        'etcd.service': '[Service]\nEnvironmentFile=/etc/default/etcd.env\nExecStart=/usr/bin/etcd\n',
        'etcd.env': 'ETCD_SNAPSHOT_COUNT=77\n',
      },
      edits: {
        'replace-variable': ['ETCD_SNAPSHOT_COUNT from 77 to 5000 (line 1)'],
        'add-variable': ['ETCD_BACKEND_BATCH_INTERVAL=10ms', 'GOGC=400'],
      },
    },
    {
      form: 'a unit with a YAML file',
      files: {
        'etcd.service': '[Service]\nExecStart=/usr/bin/etcd --config-file=/etc/etcd/etcd.yml --snapshot-count=1\n',
        'etcd.yml': forms['etcd.conf.yml'](count),
      },
      edits: {
        'replace-file': ['snapshot-count from 77 to 5000 (line 3)'],
        'add-file': ['backend-batch-interval: 10000000'],
        'add-variable': ['Environment=GOGC=400'],
      },
    },
    {
      form: 'a static pod',
      files: { 'etcd.yaml': forms['etcd.yaml'](count) },
      edits: {
        'replace-flag': ['--snapshot-count from 77 to 5000 (line 16)'],
        'add-flag': ['- --backend-batch-interval=10ms'],
        'replace-variable': ['GOGC from 100 to 400 (line 18)'],
        'kubeadm-config': ['extraArgs:', ...extraArgs, 'extraEnvs:', '- {name: GOGC, value: "400"}'],
      },
    },
    {
      form: 'a ClusterConfiguration',
      files: { 'kubeadm.yaml': kubeadm },
      edits: { 'add-flag': extraArgs, 'add-variable': ['- {name: GOGC, value: "400"}'], 'kubeadm-config': [] },
    },
    {
      form: 'a Compose file',
      files: { 'compose.yaml': compose(77) },
      edits: {
        'replace-flag': ['--snapshot-count from 77 to 5000 (line 4)'],
        'add-flag': ['--backend-batch-interval=10ms'],
        'add-variable': ['GOGC: "400"'],
      },
    },
  ])('lists the exact lines to add and replace in $form', async ({ files, edits }) => {
    const steps = applySteps(change, await read(files));
    if (process.env['SHOW']) console.log(steps.flatMap(({ text, lines }) => [text, ...lines]).join('\n'));
    expect(Object.fromEntries(steps.map(({ id, lines }) => [id, lines]))).toEqual({
      ...edits,
      'roll-out': [],
      restart: [],
      'roll-back': [],
    });
  });

  it('changes the value of a flag under its old name', async () => {
    const config = await read(unit({ 'experimental-compaction-batch-limit': '9' }));
    const [first, step] = applySteps({ flags: { 'compaction-batch-limit': '500' }, env: {} }, config);
    expect([first!.id, step!.id]).toEqual(['roll-out', 'replace-flag']);
    expect(step!.lines[0]).toMatch(/^--experimental-compaction-batch-limit from 9 to 500/);
  });

  it.each([
    ['etcd.service', '[Service]\nEnvironment="GOGC=5" "GOMAXPROCS=5"\nExecStart=/usr/bin/etcd\n'],
    [
      'etcd.yaml',
      forms['etcd.yaml']({ name: 'a' }).replace(
        '- {name: GOGC, value: "100"}',
        '- name: GOMAXPROCS\n      value: "5"\n    - name: GOGC\n      value: "5"',
      ),
    ],
  ])('keeps the neighbouring settings when it changes a value in %s', async (name, content) => {
    const steps = applySteps({ flags: {}, env: { GOGC: '400' } }, await read({ [name]: content }));
    expect((await read({ [name]: edited(content, steps) })).env).toEqual({ GOGC: '400', GOMAXPROCS: '5' });
  });

  it('prints plain settings when there is no file, and nothing when there is no change', () => {
    expect(applySteps(change, undefined)[1]!.lines).toEqual([
      '--snapshot-count=5000',
      '--backend-batch-interval=10ms',
      'GOGC=400',
    ]);
    expect(applySteps({ flags: {}, env: {} }, undefined)).toEqual([]);
  });
});
