/**
 * Faults of the control plane, diagnosed from the laptop. Each is injected once, for both `--kube` and `--ssh`.
 * With RECORD=1, the bundles replace those that test/diagnoses.test.ts replays.
 */
import { writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import { expiredServerCertificate, type Fault, fullQuota, misspelledFlag, oomKilled, throttled } from './faults.ts';
import { eventually, mustRun, nodes, on, waitUntilHealthy } from './lab.ts';

const kube = '--kube';
const ssh = '--ssh cp1,cp2,cp3';
/** By then the node's API server is down, so its kubelet may be unable to authorize a request for the pod's log. */
const lateMs = 180_000;

type Cause = CheckVerdict['causes'][number];

async function check(args: string): Promise<CheckVerdict> {
  const { stdout, stderr } = await on('laptop', `bench check ${args} --json`);
  expect(stderr).toBe('');
  return JSON.parse(stdout) as CheckVerdict;
}

/** The reasons say why a member is down. A misspelled flag has one id in the log, and another in the manifest. */
function problemsOf({ trouble = null, reasons = [] }: Cause): readonly (string | null)[] {
  return [trouble, ...reasons.map(({ id }) => (id === 'known-flags' ? 'unknown-flag' : id))];
}

/** Expects the first cause, in the live check and in its bundle. A null member means the whole cluster. */
function expectFirstCause(source: string, problem: string, members: readonly string[] | null): Promise<void> {
  const bundle = `/tmp/${problem}${source.split(' ')[0]}.tgz`;
  return eventually(async () => {
    const { causes } = await check(`${source} --bundle ${bundle}`);
    const context = `${source}: ${JSON.stringify(causes)}`;
    expect(causes.slice(0, 1).flatMap(problemsOf), context).toContain(problem);
    if (members !== null) expect([...causes[0]!.members].sort(), context).toEqual(members);
    expect((await check(bundle)).causes.map(problemsOf), context).toEqual(causes.map(problemsOf));
    if (process.env['RECORD'] === '1')
      await record(bundle, [source === kube ? 'kube' : 'ssh', problem, ...(members ?? [])].join('-'));
  }, 120_000); // a throttled member takes long to start
}

async function record(bundle: string, name: string): Promise<void> {
  const content = await mustRun('laptop', `base64 ${bundle}`);
  await writeFile(new URL(`../golden/faults/${name}.tgz`, import.meta.url), content, 'base64');
}

/** Lets every check finish before the fault is undone, and waits for the recovery even after a failure. */
async function during(fault: Fault, checks: () => readonly Promise<void>[]): Promise<void> {
  await fault(async () => {
    for (const result of await Promise.allSettled(checks()))
      expect.soft(result.status === 'rejected' ? String(result.reason) : null).toBeNull();
  });
  await waitUntilHealthy();
}

it.for<[name: string, fault: Fault, problem: string, members: readonly string[] | null]>([
  ['an expired certificate', expiredServerCertificate('cp2'), 'certificate-time', ['cp2']],
  ['a throttled member', throttled('cp2'), 'cpu-quota', ['cp2']],
  ['a full quota', fullQuota(), 'quota', null],
])('names %s first', ([, fault, problem, members]) =>
  during(fault, () => [kube, ssh].map((source) => expectFirstCause(source, problem, members))),
);

it.for<[name: string, fault: Fault, problem: string, member: string]>([
  ['a crash loop after a typo', misspelledFlag('cp2'), 'unknown-flag', 'cp2'],
  ['an OOM kill', oomKilled('cp3'), 'out-of-memory', 'cp3'],
])('names %s first, and later names it or the missing evidence', ([, fault, problem, member]) => {
  async function expectLateResult(): Promise<void> {
    await sleep(lateMs);
    const result = await check(`${kube} --bundle /tmp/${problem}-late.tgz`);
    const first = result.causes[0]!;
    expect(first.members, first.words).toEqual([member]);
    if (problemsOf(first).includes(problem)) return;
    expect(problemsOf(first), first.words).toEqual(['member-down']);
    expect(JSON.stringify(result)).toContain(`bench check --ssh ${member}`);
  }
  return during(fault, () => [
    ...[kube, ssh].map((source) => expectFirstCause(source, problem, [member])),
    expectLateResult(),
  ]);
});

it('names the cause with --ssh when every member is down, while --kube prints one line', () => {
  async function expectOneLine(): Promise<void> {
    const { code, stdout, stderr } = await on('laptop', `bench check ${kube}`);
    expect({ code, stdout }).toEqual({ code: 6, stdout: '' });
    expect(stderr).toMatch(/^bench: .*--ssh.*\n$/);
  }
  return during(misspelledFlag(...nodes), () => [expectFirstCause(ssh, 'unknown-flag', nodes), expectOneLine()]);
});
