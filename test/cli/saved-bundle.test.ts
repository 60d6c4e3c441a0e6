/** Tests the JSON document and the bundle that `bench check` writes for saved files. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import type { Evidence } from '../../src/collect/evidence.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { documentOf } from '../../src/checks/evidence/document.ts';
import { forOthers, withoutHotKeys, withoutSecrets } from '../../src/checks/evidence/redaction.ts';
import { readBundle } from '../../src/library/read-bundle.ts';
import { writeBundle } from '../../src/library/write-bundle.ts';
import { parseClientErrors } from '../../src/outputs/client-errors.ts';
import { collectedAt, df, hostFiles } from '../checks/saved/host-files.ts';

const path = '/srv/canary/case/host.txt';
const host = hostFiles(df('/dev/sda1 50G 50G 0 100% /var', '/dev/sdb 5G 1G 4G 20% /mnt/canary'), 'cp1', path);

function withError(line: string): Evidence {
  const [error] = parseClientErrors('Error: etcdserver: request timed out', path).items;
  const saved = { ...host.saved, clientErrors: [{ ...error!, file: 0, line, message: line }] };
  return { ...host, saved };
}

function bundleOf(evidence: Evidence): Buffer {
  const shared = forOthers(withoutSecrets(evidence));
  return writeBundle(shared, judgeEvidence(shared));
}

const causesOf = (of: Evidence): unknown =>
  judgeEvidence(of).causes.map(({ id, trouble, members }) => ({ id, trouble, members }));

it('bench check FILE lists the files and the time of collection in the JSON document', () => {
  const evidence: Evidence = { ...host };
  expect(documentOf(evidence, judgeEvidence(evidence))).toMatchObject({
    collectedAt,
    files: [{ path, uses: ['hosts'], problem: null }],
  });
});

it.each([
  'etcdctl --user root:canary get',
  'etcdctl --password canary',
  'ETCD_ROOT_PASSWORD=canary',
  '{"token":"canary"}',
  'https://root:canary@10.0.0.1:2379',
  'Authorization: Bearer canary123',
  'kubeadm join canary.0123456789abcdef',
])('a credential in the saved error line "%s" is hidden from every report', (line) => {
  expect(JSON.stringify(withoutSecrets(withError(line))).replace(/\/(srv|mnt)\/canary/g, '')).not.toContain('canary');
});

it.each(['failed to get /registry/secrets/default/private', 'request key:"private" timed out'])(
  'the key name in the saved error line "%s" is hidden from HTML reports and bundles',
  (line) => {
    for (const reduce of [withoutHotKeys, forOthers])
      expect(JSON.stringify(reduce(withError(line)))).not.toContain('private');
  },
);

it('bench check FILE writes a bundle without directories, labels or text that is not allow-listed, which gives the same causes', () => {
  const text = '# canary\netcd_server_has_leader 1\nrest_client_requests_total{host="canary"} 1\n';
  const unlisted = { note: 'canary', labels: { 'app/canary': 1 } };
  const saved = { ...host.saved, ...unlisted, scrapes: [{ file: 0, atMs: null, text }] };
  const evidence = { ...host, ...unlisted, saved } as Evidence;
  const bundle = bundleOf(evidence);
  expect(gunzipSync(bundle).toString()).toContain('"benchCheck": 8');
  expect(gunzipSync(bundle).toString()).not.toContain('canary');
  expect(causesOf(readBundle(bundle, 'x'))).toEqual(causesOf(evidence));
});

it('bench check reads the recorded bundle of format 6', () => {
  const evidence = readBundle(readFileSync(new URL('../golden/bundles-6/saved.tgz', import.meta.url)), 'x');
  const problems = judgeEvidence(evidence).causes.map(({ trouble }) => trouble);
  expect(problems.toSorted()).toEqual(['disk-full', 'out-of-memory', 'slow-disk']);
});
