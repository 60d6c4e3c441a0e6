/** Skips a test that the host has disturbed. .ci/runner.mjs accepts this reason for a skip, and lists it. */
import type { TestContext } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    whySkipped?: string;
  }
}

export function skipAsTooBusy(context: TestContext, evidence: string): never {
  context.task.meta.whySkipped = `too busy to tell: ${evidence}`;
  return context.skip(context.task.meta.whySkipped);
}
