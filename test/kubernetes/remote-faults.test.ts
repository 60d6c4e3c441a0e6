/** Faults of the control plane, diagnosed from the laptop. Each is injected once, for both `--kube` and `--ssh`. */
import { expect, it } from 'vitest';
import { expiredServerCertificate, type Fault, fullQuota, misspelledFlag, throttled } from './faults.ts';
import { nodes, on } from './lab.ts';
import { during, expectFirstCause, kube, ssh } from './remote-checks.ts';

it.for<[name: string, fault: Fault, problem: string, members: readonly string[] | null]>([
  ['an expired certificate', expiredServerCertificate('cp2'), 'certificate-time', ['cp2']],
  ['a throttled member', throttled('cp2'), 'cpu-quota', ['cp2']],
  ['a full quota', fullQuota(), 'quota', null],
])('names %s first', ([, fault, problem, members]) =>
  during(fault, () => [kube, ssh].map((source) => expectFirstCause(source, problem, members))),
);

it('names the cause with --ssh when every member is down, while --kube prints one line', () => {
  async function expectOneLine(): Promise<void> {
    const { code, stdout, stderr } = await on('laptop', `bench check ${kube}`);
    expect({ code, stdout }).toEqual({ code: 6, stdout: '' });
    expect(stderr).toMatch(/^bench: .*--ssh.*\n$/);
  }
  return during(misspelledFlag(...nodes), () => [expectFirstCause(ssh, 'unknown-flag', nodes), expectOneLine()]);
});
