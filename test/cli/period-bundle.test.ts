/** The bundle of `bench check --prometheus`, recorded from a quiet cluster on an overloaded host. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { judgeEvidence } from '../../src/checks/evidence/evidence.ts';
import { readBundle, writeBundle } from '../../src/cli/check-bundle.ts';

it('reads the recorded bundle of a period, and writes the same evidence again', () => {
  const evidence = readBundle(readFileSync(new URL('../golden/bundles-7/period.tgz', import.meta.url)), 'x');
  const answer = judgeEvidence(evidence);
  expect([evidence.kind, answer.verdict]).toEqual(['period', 'PASS']);
  expect(readBundle(writeBundle(evidence, answer), 'x')).toEqual(evidence);
});
