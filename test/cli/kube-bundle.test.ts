/** The bundle of `bench check --kube`. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { Evidence, EvidenceWith } from '../../src/collect/evidence.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { documentOf } from '../../src/checks/evidence/document.ts';
import { forOthers, withoutHotKeys, withoutSecrets } from '../../src/checks/evidence/redaction.ts';
import { readBundle } from '../../src/library/read-bundle.ts';
import { writeBundle } from '../../src/library/write-bundle.ts';
import { healthy } from '../checks/cluster-cases.ts';
import { checkedAt, onAll, probedPods } from '../checks/kube/probed-pods.ts';

function withMessage(message: string): EvidenceWith<'kube' | 'checkedAt'> {
  const events = [{ reason: 'Unhealthy', message, count: 1, at: checkedAt, ageMs: null }];
  const probe = { health: { isHealthy: false, reason: message } };
  return probedPods({ cp1: { pod: { events }, probe } }, [
    { evidence: 'log', pod: null, reason: 'failed', right: null, message },
  ]);
}

function bundleOf(evidence: Evidence): Buffer {
  const shared = forOthers(withoutSecrets(evidence));
  return writeBundle(shared, judgeEvidence(shared));
}

it('bench check --kube hides credentials from every report, and key names from HTML reports', () => {
  expect(JSON.stringify(withoutSecrets(withMessage('etcdctl --user root:canary get')))).not.toContain('canary');
  expect(JSON.stringify(withoutHotKeys(withMessage('get /registry/secrets/default/canary')))).not.toContain('canary');
});

it("bench check --kube writes a bundle of format 7 without the user's name, context, file paths or text that is not allow-listed", () => {
  const pods = withMessage('User "canary" cannot get resource');
  const kubectl = ['kubectl', '--context=canary', '--kubeconfig=/srv/canary'];
  const kube = { ...pods.kube, kubectl, note: 'canary' };
  const live = { ...healthy, command: ['bench', 'check', '--kube', '--context', 'canary', '--kubeconfig=/srv/canary'] };
  for (const evidence of [{ ...pods, kube }, { cluster: live, host: null, kube } as const]) {
    const unpacked = gunzipSync(bundleOf(evidence)).toString();
    expect(unpacked).toContain('"benchCheck": 8');
    expect(unpacked).not.toContain('canary');
  }
});

it.each([
  ['ALARM NOSPACE', 'quota', 2 ** 31],
  ['ALARM CORRUPT', 'unequal-data', 4e6],
])(
  "a bundle of bench check --kube keeps the reason %s of a pod's failed health check, so the cause is still diagnosed",
  (reason, trouble, bytes) => {
    const series = { etcd_mvcc_db_total_size_in_bytes: bytes };
    const evidence = probedPods(onAll({ probe: { health: { isHealthy: false, reason } }, series }));
    expect(judgeEvidence(readBundle(bundleOf(evidence), 'x')).causes[0]).toMatchObject({ trouble });
  },
);

it('bench check reads the recorded bundle of a misspelled flag on a kubeadm cluster', () => {
  const evidence = readBundle(readFileSync(new URL('../golden/bundles-7/pods.tgz', import.meta.url)), 'x');
  const answer = judgeEvidence(evidence);
  expect(answer.causes[0]).toMatchObject({ trouble: 'member-down', members: ['cp2'], reasons: [{ member: 'cp2' }] });
  expect(Object.keys(documentOf(evidence, answer))).toEqual(expect.arrayContaining(['kube', 'log', 'settings']));
});
