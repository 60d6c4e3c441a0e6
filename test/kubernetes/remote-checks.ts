/**
 * Runs `bench check` on the laptop while a fault lasts.
 * With RECORD=1, the bundles replace those that test/diagnoses.test.ts replays.
 */
import { writeFile } from 'node:fs/promises';
import { expect } from 'vitest';
import type { CheckVerdict } from '../../src/checks/check-verdict.ts';
import type { Fault } from './faults.ts';
import { eventually, mustRun, on, waitUntilHealthy } from './lab.ts';

export const kube = '--kube';
export const ssh = '--ssh cp1,cp2,cp3';

type Cause = CheckVerdict['causes'][number];

export async function check(args: string): Promise<CheckVerdict> {
  const { stdout, stderr } = await on('laptop', `bench check ${args} --json`);
  expect(stderr).toBe('');
  return JSON.parse(stdout) as CheckVerdict;
}

/** The reasons say why a member is down. A misspelled flag has one id in the log, and another in the manifest. */
export function problemsOf({ trouble = null, reasons = [] }: Cause): readonly (string | null)[] {
  return [trouble, ...reasons.map(({ id }) => (id === 'known-flags' ? 'unknown-flag' : id))];
}

/** Expects the first cause, in the live check and in its bundle. A null member means the whole cluster. */
export function expectFirstCause(source: string, problem: string, members: readonly string[] | null): Promise<void> {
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
export async function during(fault: Fault, checks: () => readonly Promise<void>[]): Promise<void> {
  await fault(async () => {
    for (const result of await Promise.allSettled(checks()))
      expect.soft(result.status === 'rejected' ? String(result.reason) : null).toBeNull();
  });
  await waitUntilHealthy();
}
