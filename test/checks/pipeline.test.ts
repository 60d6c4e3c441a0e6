/** Properties of the diagnosis and its report that hold for every recorded case, whichever inputs it came from. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { z } from 'zod';
import type { Answer } from '../../src/checks/answer.ts';
import { documentOf } from '../../src/checks/evidence/document.ts';
import { joinEvidence } from '../../src/collect/evidence.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { summarizeCheck } from '../../src/report/check-summary.ts';
import { renderCheck } from '../../src/report/check-text.ts';
import { checkJunit } from '../../src/report/junit.ts';
import { bundleCases, collectFrom, filesOf, incidentCases, periodCases } from '../tools/recorded-cases.ts';

const released = join(import.meta.dirname, '../golden/released');
const logs = filesOf('golden/released/logs').map(([name]) => join(released, 'logs', name));
const cases = [...bundleCases(), ...periodCases(), ...incidentCases()].map(([name, evidence]) => ({
  name,
  evidence,
  answer: judgeEvidence(evidence),
}));
const failures = cases.filter(({ answer }) => answer.verdict === 'FAIL');

const problemsOf = ({ causes }: Answer) => [...new Set(causes.map(({ id, trouble }) => trouble ?? id))].sort();
const outcomeOf = (answer: Answer) => [answer.exitCode, problemsOf(answer)];
const check = async (...words: string[]) => judgeEvidence(await collectFrom(...words));

it('gives a log the same exit code and problems through --log and as a file', async () => {
  for (const log of logs) expect.soft(outcomeOf(await check(log)), log).toEqual(outcomeOf(await check('--log', log)));
});

it('keeps the problems of a log when a configuration is added, through any input and in any order', async () => {
  const config = join(released, 'etcd.yaml');
  for (const log of logs) {
    const both = await check('--log', log, '--config', config);
    expect.soft(problemsOf(both), log).toEqual(expect.arrayContaining(problemsOf(await check('--log', log))));
    for (const words of [
      [log, config],
      [config, log],
    ])
      expect.soft(outcomeOf(await check(...words)), log).toEqual(outcomeOf(both));
  }
});

it('keeps every problem and failure when an unrelated snapshot is added', () => {
  const backup = cases.find(({ evidence }) => evidence.backup)!.evidence.backup!;
  for (const { name, evidence, answer } of failures) {
    const joined = judgeEvidence(joinEvidence(evidence, { backup }));
    expect.soft(outcomeOf(joined), name).toEqual([answer.exitCode, expect.arrayContaining(problemsOf(answer))]);
  }
});

it('never passes a failed check because an artifact is missing', () => {
  for (const { name, evidence, answer } of failures.filter((each) => each.evidence.cluster ?? each.evidence.kube)) {
    const failed = answer.findings.filter(({ status }) => status === 'fail').map(({ id }) => id);
    for (const artifact of (['story', 'config', 'local', 'host'] as const).filter((each) => evidence[each])) {
      const { findings } = judgeEvidence({ ...evidence, [artifact]: undefined });
      expect
        .soft(
          findings.filter(({ id, status }) => status === 'pass' && failed.includes(id)),
          `${name} without ${artifact}`,
        )
        .toEqual([]);
    }
  }
});

it('advises no restore while a quorum has equal data', () => {
  const intact = cases.filter(({ answer: { findings } }) =>
    ['leader', 'corruption'].every((id) => findings.some((each) => each.id === id && each.status === 'pass')),
  );
  expect(intact.length).toBeGreaterThan(20);
  for (const { name, answer } of intact)
    expect.soft(renderCheck(answer, { width: 10_000, all: true }), name).not.toMatch(/fix restore|snapshot restore/);
});

it('has a JUnit failure for every FAIL', () => {
  expect(failures.filter(({ answer }) => !checkJunit(answer).includes('<failure')).map(({ name }) => name)).toEqual([]);
});

it('prints JSON that matches the published schema', () => {
  const schema = z.fromJSONSchema(JSON.parse(readFileSync('schemas/check.schema.json', 'utf8')) as never);
  expect(schema.safeParse({ verdict: 'PASS' }).success).toBe(false);
  for (const { name, evidence, answer } of cases)
    expect
      .soft(schema.safeParse(JSON.parse(JSON.stringify(documentOf(evidence, answer)))).error?.message, name)
      .toBeUndefined();
});

it('begins every FAIL with one of its causes, and gives a next step', () => {
  for (const { name, answer } of failures) {
    const { headline, advice } = summarizeCheck(answer);
    expect.soft(answer.causes.map(({ words }) => words).join(), name).toContain(headline.slice(0, 20));
    expect.soft(advice, name).not.toEqual([]);
  }
});

it('fits nine of ten failures into 25 lines', () => {
  const lines = failures.map(({ answer }) => renderCheck(answer, { width: 100, all: false }).split('\n').length - 1);
  expect(lines.filter((count) => count <= 25).length / failures.length).toBeGreaterThanOrEqual(0.9);
});

it('names bench fix for a full quota, and not for a member that is merely down', () => {
  const commandsOf = (part: string) => summarizeCheck(cases.find(({ name }) => name.includes(part))!.answer).commands;
  expect(commandsOf('check-full-quota')).toEqual(['bench fix space --endpoints http://10.0.0.5:2379']);
  expect(commandsOf('live, a member that was stopped for good')).toEqual([]);
});
