import { describe, expect, it } from 'vitest';
import { renderAnswerPage } from '../../src/report/answer-html.ts';
import { renderCheck } from '../../src/report/check-text.ts';
import { checkJunit } from '../../src/report/junit.ts';
import { clusterCases, healthy } from '../checks/cluster-cases.ts';
import { judgeCluster } from '../tools/judges.ts';

const full = judgeCluster(
  clusterCases.find(({ what }) => what.startsWith('the database has reached its quota'))!.evidence,
);

describe('the HTML report of a check', () => {
  const page = renderAnswerPage(full, 'quorumbench 1.0.0');

  it('has the same verdict, causes and commands as the terminal output', () => {
    expect(page).toContain('FAIL</p>');
    expect(page).toContain(' the database reached its quota of 2\u00a0GiB');
    const text = page.replace(/<[^>]+>/g, '');
    for (const command of full.findings.flatMap(({ commands }) => commands)) expect(text).toContain(command);
  });

  it('runs no script, and escapes markup in names', () => {
    const named = { ...healthy.members[0]!, name: '<script>alert(1)</script>' };
    const hostile = judgeCluster({ ...healthy, members: [named, ...healthy.members.slice(1)] });
    for (const each of [page, renderAnswerPage(hostile, 'x')]) expect(each).not.toContain('<script');
    expect(page).toContain("script-src 'none'");
    expect(checkJunit(hostile)).not.toContain('<script');
  });
});

it('the name of a member keeps its case at the start of a sentence', () => {
  const [first, ...others] = healthy.members;
  const judged = judgeCluster({ ...healthy, members: [{ ...first!, name: 'master' }, ...others] });
  const words = 'master is cut off from the others';
  const causes = [
    {
      id: 'peer-connections',
      members: ['master'],
      words,
      remedy: null,
      confidence: 'confirmed' as const,
      explains: [],
    },
  ];
  for (const page of [
    ...[false, true].map((all) => renderCheck({ ...judged, causes }, { width: 100, all })),
    renderAnswerPage({ ...judged, causes }, 'x'),
  ]) {
    expect(page).toContain('master is cut off');
  }
});

it('the JUnit XML counts the failures, and has one test case per check', () => {
  const xml = checkJunit(full);
  const { length } = full.findings;
  expect(xml).toContain(`tests="${length}" failures="2" errors="0" skipped="0"`);
  expect(xml.match(/<testcase /g)).toHaveLength(length);
  expect(xml).toContain('<failure message="infra1 raised NOSPACE">');
});
