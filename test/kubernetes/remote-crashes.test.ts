/** Crash loops, diagnosed from the laptop at once, and again when the node's API server has gone down too. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type Fault, misspelledFlag, oomKilled } from './faults.ts';
import { check, during, expectFirstCause, kube, problemsOf, ssh } from './remote-checks.ts';

/** By then the node's API server is down, so its kubelet may be unable to authorize a request for the pod's log. */
const lateMs = 180_000;

it.for<[name: string, fault: Fault, problem: string, member: string]>([
  ['a crash loop after a typo', misspelledFlag('cp2'), 'unknown-flag', 'cp2'],
  ['an OOM kill', oomKilled('cp3'), 'out-of-memory', 'cp3'],
])(
  'the check names %s at once, and a later check either names it too or suggests --ssh',
  ([, fault, problem, member]) => {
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
  },
);
