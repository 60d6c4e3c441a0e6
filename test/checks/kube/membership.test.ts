/** The advice for bundles from test/kubernetes/membership.test.ts. test/golden/diagnoses.txt has their causes. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { judgeEvidence } from '../../../src/checks/evidence/judge.ts';
import { readBundle } from '../../../src/library/read-bundle.ts';

it.each([
  [
    'that was scaled down to one pod is to scale it back to three, not to restore or remove members',
    'scaled-to-one',
    /scale statefulset etcd --replicas=3/,
    /restore|member remove/,
  ],
  [
    'whose removed member returns with its old volume is to add it as a learner, not to remove a member',
    'kept-claim',
    /member add etcd-2 --learner --peer-urls=http:\/\/etcd-2\./,
    /member remove/,
  ],
  [
    'whose pod has a stale member ID names --initial-cluster-state, and neither adds nor removes a member',
    'stale-member-id',
    /--initial-cluster-state/,
    /member (add|remove)/,
  ],
])('the advice for an etcd StatefulSet %s', (_, name, needed, harmful) => {
  const bundle = readFileSync(new URL(`../../golden/faults/kube-${name}.tgz`, import.meta.url));
  const advice = judgeEvidence(readBundle(bundle, name))
    .findings.map(({ remedy }) => remedy)
    .join('\n');
  expect(advice).toMatch(needed);
  expect(advice).not.toMatch(harmful);
});
