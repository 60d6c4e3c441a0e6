/** Runs around every test of the suite (`setupFiles` in vitest.config.ts). */
import { beforeEach } from 'vitest';
import { dumpLogs, killRunningScripts, waitUntilHealthy } from './lab.ts';

beforeEach(async ({ onTestFailed, onTestFinished }) => {
  // Fails early and with the real reason, instead of a timeout somewhere in the test.
  await waitUntilHealthy(30_000).catch((cause: unknown) => {
    throw new Error('the lab was unhealthy before this test started; see the previous test', { cause });
  });
  onTestFinished(killRunningScripts);
  onTestFailed(async () => console.error(await dumpLogs()));
});
