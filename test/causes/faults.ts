/**
 * Faults of many kinds, done to real servers while a real load runs, and the cause that the verdict must name. A busy machine
 * adds faults of its own, so each may be tried again.
 */
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import type { TargetDocument } from '../../src/checks/verdicts/verdict-document.ts';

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
    it.each(faults)('$what: $cause', { retry }, async ({ what, cause, run }) => {
      await subject?.mend();
      subject ??= await open();
      if (process.env['KEEP_ALL'] !== undefined)
        process.env['KEEP'] = `${process.env['KEEP_ALL']}/${what.replaceAll(' ', '-')}`;
      const { named, said } = namedBy(await run(subject));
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
