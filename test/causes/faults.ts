/**
 * Faults of many kinds, done to real servers while a real load runs, and the cause that the verdict must name. A busy machine
 * adds faults of its own, so each may be tried again.
 */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import type { TargetDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { parseCpuTimes } from '../../src/metrics/proc-texts.ts';
import { skipAsTooBusy } from '../tools/too-busy.ts';

/** What is broken, and can be mended again. */
interface Broken {
  mend(): Promise<void>;
  close(): Promise<void>;
}

export interface Fault<Subject> {
  readonly what: string;
  /** Ids that are right. `members` is a warning: the load went on without the member that is named. */
  readonly cause: readonly string[];
  readonly run: (subject: Subject) => Promise<TargetDocument>;
}

/** For what is wrong from the start. */
export const short = ['--duration', '1s'];

/** So that the load also has some time in which all is well. */
export const later = 700;

const retry = 2;

/** With more CPU steal over a whole run, the hypervisor is a true cause of delays, whatever the test has injected. */
const stealShareMax = 0.05;

const cpuTimes = () => parseCpuTimes(readFileSync('/proc/stat', 'utf8'))!;

/** One fault after the other, each of which finds all mended. What a failed one leaves behind is closed. */
export function table<Subject extends Broken>(
  name: string,
  open: () => Promise<Subject>,
  faults: readonly Fault<Subject>[],
): void {
  describe(name, () => {
    let subject: Subject | null = null;
    const close = async (): Promise<void> => {
      await subject?.close();
      subject = null;
    };
    afterEach(({ task }) => (task.result?.state === 'fail' ? close() : undefined));
    afterAll(close);
    it.for(faults)('$what: $cause', { retry }, async ({ what, cause, run }, context) => {
      await subject?.mend();
      subject ??= await open();
      if (process.env['KEEP_ALL'] !== undefined)
        process.env['KEEP'] = `${process.env['KEEP_ALL']}/${what.replaceAll(' ', '-')}`;
      const before = cpuTimes();
      const { named, said } = namedBy(await run(subject));
      const after = cpuTimes();
      const stealShare = (after.steal - before.steal) / (after.total - before.total);
      if (named === 'cpu-steal' && stealShare > stealShareMax)
        skipAsTooBusy(context, `${Math.round(stealShare * 100)} % CPU steal`);
      expect(cause, said).toContain(named);
    });
  });
}

function namedBy({ verdict, causes, parts, findings }: TargetDocument): {
  readonly named: string | undefined;
  readonly said: string;
} {
  const warningOf = (wanted: string) => findings.find(({ id, status }) => id === wanted && status === 'warn');
  // Where these excuse a failure, the answer names them, and no cause.
  const told = { PASS: 'members', INCONCLUSIVE: 'other-programs' }[verdict as string] ?? '';
  const warned = causes.length === 0 || verdict === 'PASS' ? warningOf(told) : undefined;
  const said = `${verdict}: ${parts.what}, ${parts.why ?? warned?.evidence ?? 'no cause'}`;
  return { named: warned?.id ?? causes[0]?.id, said };
}
