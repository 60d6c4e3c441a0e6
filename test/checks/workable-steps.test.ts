/** Tests the filter that removes or rewrites the steps of a remedy that cannot work on the checked cluster. */
import { expect, it } from 'vitest';
import { withWorkableSteps } from '../../src/checks/advice/workable-steps.ts';
import { findingOf } from '../../src/checks/check.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import type { Evidence } from '../../src/collect/evidence.ts';
import { clusterRules } from '../../src/troubles/rules.gen.ts';
import { troubles } from '../../src/troubles/table.gen.ts';
import { text } from '../../src/troubles/text/advice.gen.ts';
import { healthy, newStatus, withAll, withDown } from './cluster-cases.ts';

const { quorumFirst, missingFlag, nothingLeft } = text.unworkable;
const onHost = { id: 'a1', name: 'infra1', startedAt: null, log: null, certificates: [] };
const local = { members: [onHost], others: [] };

const situations = {
  logs: {},
  remote: { cluster: healthy },
  local: { cluster: healthy, local },
  single: { cluster: { ...healthy, members: healthy.members.slice(0, 1) }, local },
  old: { cluster: withAll(() => newStatus({ version: '3.4.23' })) },
  'old, with one member down': {
    cluster: withDown(
      withAll(() => newStatus({ version: '3.4.23' })),
      0,
    ),
  },
  'without quorum': { cluster: withAll(() => newStatus({ leaderId: null })) },
} satisfies Record<string, Evidence>;

const answer = judgeEvidence({ cluster: healthy });

function filtered(situation: keyof typeof situations, remedy: string, member = 'infra1', commands: string[] = []) {
  const members = [{ name: member }];
  const finding = findingOf(clusterRules.members, { status: 'warn', evidence: '', remedy, commands, members });
  return withWorkableSteps({ ...answer, findings: [finding] }, situations[situation]).findings[0]!;
}

const onItsHost = 'Check the disk: run "bench check --endpoints local" on its host. Then retry.';
const newFlag = 'Set --listen-client-http-urls.';

it.each<[keyof typeof situations, string, string]>([
  ['remote', 'Run "bench check --endpoints ..." to find the cause.', nothingLeft],
  ['remote', 'Wait. Run "bench check --endpoints ..." to find the cause. Retry.', 'Wait. Retry.'],
  ['local', onItsHost, 'Check the disk. Then retry.'],
  ['old', newFlag, missingFlag({ flag: '--listen-client-http-urls', versions: ['3.4.23'] })],
  ['single', 'Check the network between the members. Retry.', 'Retry.'],
  ['single', 'Check the clocks on both hosts.', 'Check the clocks on this host.'],
  ['without quorum', troubles['alarm-left'].remedy, `${quorumFirst} ${troubles['alarm-left'].remedy}`],
])('in the situation "%s", withWorkableSteps changes the remedy "%s"', (situation, remedy, expected) => {
  expect(filtered(situation, remedy).remedy).toBe(expected);
});

it.each<[keyof typeof situations, string, string?]>([
  ['logs', 'Run "bench check --endpoints ..." to find the cause.'],
  ['remote', 'Run "bench check --endpoints ..." against the other members.'],
  ['remote', 'Run "bench check --endpoints ... --traffic" to find the client.'],
  ['remote', onItsHost],
  ['local', onItsHost, 'infra2'],
  ['remote', newFlag],
  ['remote', 'Remove the flag. "bench check --config FILE" lists all such flags.'],
  ['old', 'Run "other-tool --listen-client-http-urls".'],
  ['local', 'Check the network between the members.'],
  ['remote', troubles['alarm-left'].remedy],
])('in the situation "%s", withWorkableSteps keeps the remedy "%s"', (situation, remedy, member) => {
  expect(filtered(situation, remedy, member).remedy).toBe(remedy);
});

it('withWorkableSteps does not assume that a member which is down has the same version as the others', () => {
  expect(filtered('old, with one member down', newFlag, 'infra1').remedy).toBe(newFlag);
  expect(filtered('old, with one member down', newFlag, 'infra2').remedy).not.toBe(newFlag);
});

it('without quorum, withWorkableSteps drops a procedure whose first command needs quorum', () => {
  const commands = ['etcdctl --endpoints https://infra1:2379 member remove a2'];
  expect(filtered('remote', 'Remove it.', 'infra2', commands).commands).toEqual(commands);
  expect(filtered('without quorum', 'Remove it.', 'infra2', commands).commands).toEqual([]);
  const recovery = ['# on infra1: start etcd', ...commands];
  expect(filtered('without quorum', 'Recover.', 'infra2', recovery).commands).toEqual(recovery);
});

it("withWorkableSteps keeps every warning in the catalogue's remedies", () => {
  const warnings = Object.values(troubles).flatMap(({ remedy }) =>
    (remedy.match(/(Do not|Never|Delete no|Keep) [^.]*/g) ?? []).map((warning) => ({ remedy, warning })),
  );
  expect(warnings.length).toBeGreaterThan(0);
  for (const situation of Object.keys(situations) as (keyof typeof situations)[])
    for (const { remedy, warning } of warnings) expect(filtered(situation, remedy).remedy).toContain(warning);
});
