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

it.each<[string, keyof typeof situations, string, string]>([
  [
    'if its only step is to run the check that just ran, a fallback text replaces it',
    'remote',
    'Run "bench check --endpoints ..." to find the cause.',
    nothingLeft,
  ],
  [
    'the step to run the check that just ran is dropped, and the other steps stay',
    'remote',
    'Wait. Run "bench check --endpoints ..." to find the cause. Retry.',
    'Wait. Retry.',
  ],
  [
    'the step to check on the host is dropped if the check already ran there',
    'local',
    onItsHost,
    'Check the disk. Then retry.',
  ],
  [
    'advice to set a flag that etcd 3.4 lacks is replaced by a note that the flag is missing',
    'old',
    newFlag,
    missingFlag({ flag: '--listen-client-http-urls', versions: ['3.4.23'] }),
  ],
  [
    'advice about the network between members is dropped for a single member',
    'single',
    'Check the network between the members. Retry.',
    'Retry.',
  ],
  [
    '"both hosts" becomes "this host" for a single member',
    'single',
    'Check the clocks on both hosts.',
    'Check the clocks on this host.',
  ],
  [
    'without quorum, advice to disarm an alarm is preceded by advice to restore quorum',
    'without quorum',
    troubles['alarm-left'].remedy,
    `${quorumFirst} ${troubles['alarm-left'].remedy}`,
  ],
])('a remedy is adapted to the cluster: %s', (_, situation, remedy, expected) => {
  expect(filtered(situation, remedy).remedy).toBe(expected);
});

it.each<[string, keyof typeof situations, string, string?]>([
  [
    'the advice to check the live cluster if only logs were read',
    'logs',
    'Run "bench check --endpoints ..." to find the cause.',
  ],
  ['the advice to check the other members', 'remote', 'Run "bench check --endpoints ..." against the other members.'],
  [
    'the advice to repeat the check with --traffic',
    'remote',
    'Run "bench check --endpoints ... --traffic" to find the client.',
  ],
  ['the advice to check on the host if the check ran remotely', 'remote', onItsHost],
  ['the advice to check on the host of another member', 'local', onItsHost, 'infra2'],
  ['the advice to set a flag that the running version has', 'remote', newFlag],
  [
    'the advice to run bench check --config',
    'remote',
    'Remove the flag. "bench check --config FILE" lists all such flags.',
  ],
  ['a flag that etcd 3.4 lacks if it belongs to another program', 'old', 'Run "other-tool --listen-client-http-urls".'],
  ['the advice about the network if there are several members', 'local', 'Check the network between the members.'],
  ['the advice to disarm an alarm if there is a quorum', 'remote', troubles['alarm-left'].remedy],
])('adapting a remedy to the cluster keeps %s', (_, situation, remedy, member) => {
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
