/** The next step of a check over ssh, after a lost quorum or an unfinished repair. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { withHostNames } from '../../src/checks/advice/over-ssh.ts';
import { assessCluster } from '../../src/checks/assess/cluster.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { forOthers } from '../../src/checks/evidence/redaction.ts';
import type { Evidence } from '../../src/collect/evidence.ts';
import type { HostGap, LocalMemberEvidence } from '../../src/collect/member-artifacts.ts';
import { readBundle } from '../../src/library/read-bundle.ts';
import { summarizeCheck } from '../../src/report/check-summary.ts';

const recorded = (name: string): Evidence => readBundle(readFileSync(`test/golden/faults/ssh-${name}.tgz`), name);
const summaryOf = (evidence: Evidence) => summarizeCheck(judgeEvidence(evidence));

function withMember(evidence: Evidence, name: string, changes: Partial<LocalMemberEvidence>): Evidence {
  const members = evidence.local!.members.map((each) => (each.name === name ? { ...each, ...changes } : each));
  return { ...evidence, local: { ...evidence.local!, members } };
}

describe('after a loss of quorum, bench check --ssh', () => {
  const lost = recorded('missing-directory-h2-h3');
  const restore = 'bench fix restore --ssh h1,h2,h3';

  it('advises a restore if the data directories are gone, even if no log says so', () => {
    expect(summaryOf(lost).commands).toEqual([restore]);
  });

  it.for([
    [
      'advises comparing the data directories first if a misspelled flag stopped all three members',
      'unknown-flag-cp1-cp2-cp3',
      true,
    ],
    [
      'does not advise comparing the data directories if a misspelled flag stopped only one member',
      'unknown-flag-cp2',
      false,
    ],
  ] as const)('%s', ([, name, expected]) => {
    expect(summaryOf(recorded(name)).advice.join().includes('bench fix restore --ssh cp1,cp2,cp3')).toBe(expected);
  });

  it('advises a restore even if a crash loop has just restarted a member', () => {
    expect(summaryOf(withMember(lost, 'h2', { startedAt: lost.cluster!.checkedAt })).commands).toEqual([restore]);
  });

  it.for([
    ['advises a restore if a member with a database is down for no known reason', [], 1e6, true],
    ['advises a restore if a member with a database has crashed', ['crash'], 1e6, true],
    ['advises a restore if a member has a corrupt WAL', ['damaged-log'], 1e6, true],
    ['advises a restore if a member was stopped and no database size is known', ['stopped-once'], null, true],
    ['advises no restore if a member was only stopped and still has its database', ['stopped-once'], 1e6, false],
    ['advises no restore if a member is down because its disk is full', ['disk-full'], 0, false],
    ['advises no restore if a member is down because of a certificate file', ['certificate-file'], 1e6, false],
  ] as const)('%s', ([, ids, databaseBytes, expected]) => {
    const evidence = withMember(lost, 'h2', { exit: { kills: null, podKills: 0, limit: null, databaseBytes } });
    const cluster = lost.cluster!;
    const answer = assessCluster(cluster);
    const reasons = ids.map((id) => ({ member: 'h2', from: 'log', id, words: '', proof: null, remedy: null }) as const);
    const { findings } = withHostNames(
      { ...answer, causes: [{ ...answer.causes[0]!, reasons }] },
      { ...evidence, cluster },
    );
    expect(findings.some(({ commands }) => commands.includes(restore))).toBe(expected);
  });

  it('advises keeping a member without data stopped, but not stopping one that still runs', () => {
    const evidence = withMember(lost, 'h2', { startedAt: '2020-01-01T00:00:00Z' });
    expect(summaryOf(evidence).advice[0]).toContain('stop etcd on h3 and keep it stopped');
  });

  it.for<[string, Evidence]>([
    ['a member runs behind a partition', withMember(lost, 'h2', { startedAt: '2020-01-01T00:00:00Z' })],
    ['a flag is misspelled', recorded('unknown-flag-cp1-cp2-cp3')],
    [
      'a distribution (k0s) manages etcd',
      JSON.parse(JSON.stringify(lost).replaceAll('/mnt/a/', '/var/lib/k0s/')) as Evidence,
    ],
  ])('does not advise a restore if %s', ([, evidence]) => {
    expect(summaryOf(evidence).commands.join()).not.toContain('fix restore');
  });
});

describe('in an outage with unreachable hosts, bench check --ssh', () => {
  const lost = recorded('missing-directory-h2-h3');
  const without = (names: readonly string[], kind: HostGap['kind'], evidence = lost): Evidence => {
    const { local, config, ssh } = evidence as Required<Evidence>;
    const isLeft = (_: unknown, i: number) => !names.includes(local.members[i]!.name);
    return {
      ...evidence,
      local: { ...local, members: local.members.filter(isLeft) },
      config: { ...config, configurations: config.configurations.filter(isLeft) },
      ssh: { ...ssh, hosts: ssh.hosts.filter(isLeft), gaps: names.map((host) => ({ host, kind })) },
    };
  };

  it.for([
    [['h3'], 'bench fix restore --ssh h1,h2'],
    [['h2', 'h3'], 'bench fix restore --ssh h1'],
  ] as const)('advises a restore that leaves out the hosts %j', ([names, command]) => {
    expect(summaryOf(without(names, 'unreachable')).commands).toEqual([command]);
  });

  it('advises no restore if a host only lacks sudo, or if most members still run', () => {
    expect(summaryOf(without(['h3'], 'no-sudo')).commands.join()).not.toContain('fix restore');
    const running = withMember(lost, 'h2', { startedAt: '2020-01-01T00:00:00Z' });
    expect(summaryOf(without(['h3'], 'unreachable', running)).commands.join()).not.toContain('fix restore');
  });
});

describe('when only one host is checked and its member is down', () => {
  const all = recorded('unknown-flag-cp1-cp2-cp3');
  const only = (i: number): Evidence => ({
    ...all,
    ssh: { hosts: [all.ssh!.hosts[i]!], gaps: [], command: ['bench', 'check', '--ssh', all.ssh!.hosts[i]!] },
    local: { members: [all.local!.members[i]!], others: [] },
    config: { ...all.config!, configurations: [all.config!.configurations[i]!] },
  });
  const hint = '--ssh cp1,HOST2,HOST3';

  it('the report says that the member may have peers that its --initial-cluster does not list', () => {
    expect(judgeEvidence(only(0)).impact!.writes).toBe('unknown');
    expect(JSON.stringify(summaryOf(only(0)).problems)).toContain(hint);
    for (const evidence of [only(2), all]) expect(JSON.stringify(summaryOf(evidence))).not.toContain('HOST2');
  });

  it('a restore is advised only on the condition that the member has no peers', () => {
    const { config, ...rest } = withMember(only(0), 'cp1', {
      exit: { kills: null, podKills: 0, limit: null, databaseBytes: null },
    });
    const configurations = config!.configurations.map((each) => ({
      ...each,
      settings: each.settings.filter(({ name }) => name === 'name' || name === 'initial-cluster'),
    }));
    const { advice, commands } = summaryOf({ ...rest, config: { ...config!, configurations } });
    expect(commands).toEqual(['bench fix restore --ssh cp1']);
    expect(advice.join()).toContain(hint);
  });
});

describe('an unfinished repair', () => {
  const unfinishedRepair = 'bench fix restore private.db --ssh cp1,cp2,cp3';
  const interrupted = (name: string, member = 'cp2'): Evidence =>
    withMember(recorded(name), member, { unfinishedRepair });

  it.for([
    ['one member is CPU-throttled', 'cpu-quota-cp2', 'WARNING'],
    ['one member is down with a misspelled flag', 'unknown-flag-cp2', 'FAIL'],
    ['all members are down with a misspelled flag', 'unknown-flag-cp1-cp2-cp3', 'FAIL'],
  ] as const)('is the suggested next step, even if %s', ([, name, word]) => {
    const summary = summaryOf(interrupted(name));
    expect(summary).toMatchObject({ word, commands: [unfinishedRepair] });
    expect(summary.advice.join()).toContain('bench fix undo --ssh cp1,cp2,cp3');
  });

  it.for([
    [
      'a plain bench fix replace command is offered as the next command',
      'bench fix replace cp2=https://10.0.0.4:2380 --ssh cp1,cp2',
      true,
    ],
    [
      'a plain bench fix undo command is offered as the next command',
      'bench fix undo --from cp1 --ssh cp1,cp2,cp3',
      true,
    ],
    [
      'a command with --yes is not offered as the next command',
      'bench fix restore old.db --yes --ssh cp1,cp2,cp3',
      false,
    ],
    [
      'a command with --confirm=data-loss is not offered as the next command',
      'bench fix restore --confirm=data-loss --ssh cp1',
      false,
    ],
    [
      'a command with a shell substitution is not offered as the next command',
      'bench fix restore $(id) --ssh cp1,cp2,cp3',
      false,
    ],
    [
      'a second shell command appended is not offered as the next command',
      'bench fix restore --ssh cp1,cp2,cp3;id',
      false,
    ],
    [
      'a command for a host that was not checked is not offered as the next command',
      'bench fix restore --ssh cp1,elsewhere',
      false,
    ],
    ['a shell command before bench is not offered as the next command', 'id; bench fix restore --ssh cp1', false],
  ] as const)('whose journal has %s', ([, command, isOffered]) => {
    const evidence = withMember(recorded('unknown-flag-cp2'), 'cp2', { unfinishedRepair: command });
    expect(summaryOf(evidence).commands).toEqual(isOffered ? [command] : []);
  });

  it('stays visible below the failure of another member', () => {
    const { headline, problems } = summaryOf(interrupted('unknown-flag-cp2', 'cp1'));
    expect(headline).not.toContain(unfinishedRepair);
    expect(problems[0]!.evidence).toContain(unfinishedRepair);
  });

  it('appears in a bundle without its command-line arguments', () => {
    const shared = forOthers(interrupted('unknown-flag-cp2'));
    expect(JSON.stringify(shared)).not.toContain('private.db');
    expect(judgeEvidence(shared).causes[0]!.id).toBe('unfinished-repair');
  });
});
