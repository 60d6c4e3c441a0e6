/**
 * A result must claim no more than was measured: a symptom is not presented as a cause, and a PASS names what was not
 * checked.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { blockOf } from '../../src/checks/answer.ts';
import { Changes } from '../../src/checks/changes.ts';
import { checkDocument } from '../../src/checks/check-verdict.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { unseen } from '../../src/collect/seen.ts';
import { readBundle } from '../../src/library/read-bundle.ts';
import { renderAnswer } from '../../src/report/answer-text.ts';
import { troubles } from '../../src/troubles/table.gen.ts';
import { judgeCluster } from '../tools/judges.ts';
import { clientCases } from './client-cases.ts';
import { clusterCases, healthy, newMetrics, withAll, withLately, withMember } from './cluster-cases.ts';
import { quorumCases } from './quorum-cases.ts';

const bundle = (name: string) =>
  judgeEvidence(readBundle(readFileSync(new URL(`../golden/bundles-5/${name}.tgz`, import.meta.url)), name));

it('slow applies are found in a diagnostic bundle that was saved before the slow-applies check existed, and the causes that were ruled out are listed', () => {
  const { exitCode, causes } = checkDocument(bundle('slow-applies'));
  expect(exitCode).toBe(0);
  expect(causes).toMatchObject([
    { id: 'slow-applies', members: ['infra0', 'infra1', 'infra2'], confidence: 'unknown' },
  ]);
  expect(causes[0]!.ruledOut!.map(({ trouble }) => trouble)).toEqual(['slow-disk', 'large-reads']);
  expect(causes[0]!.suspects!.map(({ trouble }) => trouble)).toContain('cpu-quota');
  expect(bundle('cluster').findings.find(({ id }) => id === 'slow-applies')).toMatchObject({ status: 'pass' });
});

it('a symptom alone is never a confirmed cause, and gets no repair commands', () => {
  const symptoms = [...clusterCases, ...quorumCases, ...clientCases].flatMap(({ evidence }) => {
    // An endpoint that is missing from the member list is a state, which has steps.
    const { causes, findings } = judgeCluster({ ...evidence, strangers: [] });
    return causes
      .filter(({ trouble }) => trouble && troubles[trouble].symptom)
      .map(({ id, confidence }) => ({ confidence, commands: findings.find((each) => each.id === id)!.commands }));
  });
  expect(symptoms.length).toBeGreaterThan(5);
  expect(symptoms.filter(({ confidence, commands }) => confidence === 'confirmed' || commands.length > 0)).toEqual([]);
});

it.each([
  { what: 'any metrics', evidence: withAll(() => ({ metrics: unseen('HTTP 404') })), names: /disk latency, quota/ },
  {
    what: "one member's metrics",
    evidence: withMember(2, () => ({ metrics: unseen('HTTP 404') })),
    names: /on infra3/,
  },
  { what: 'alarms', evidence: { ...healthy, alarms: unseen('HTTP 404') }, names: /alarms/ },
  { what: 'hashes', evidence: withAll(() => ({ hash: unseen('HTTP 404') })), names: /data consistency/ },
])(
  'if the check of a healthy cluster cannot read $what, the verdict is PASS, and the headline names what was not checked',
  ({ evidence, names }) => {
    const answer = judgeCluster(evidence);
    const { verdict, exitCode, meaning } = answer;
    expect([verdict, exitCode]).toEqual(['PASS', 0]);
    expect(meaning).toMatch(names);
    expect(meaning).not.toContain('healthy');
    expect(blockOf(answer, 'remarks')!.lines).toEqual([expect.stringContaining('HTTP 404')]);
  },
);

it('a disk that was slow only in the past is a warning, but starts no alert', () => {
  const fastNow = withLately([[6, 3]], [[6, 3]], [[6, 3]]);
  const [first, ...others] = fastNow.members;
  const slowBefore = { ...first!, ...newMetrics({ walFsync: { count: 500_000, p99Ms: 900 } })(first!) };
  const answer = judgeCluster({ ...fastNow, members: [slowBefore, ...others] });
  expect(answer).toMatchObject({ verdict: 'WARNING', exitCode: 0, causes: [] });
  expect(renderAnswer(answer, { width: 200, all: false })).toMatch(/warn {2}slow-disk-history: .*infra1.* 900 ms/);
  expect(new Changes().next(answer, 0).began).toEqual([]);
});
