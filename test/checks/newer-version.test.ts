/** Versions that are newer than bench knows, most of them invented. test/peers/cli/newer-version.test.ts runs a real one. */
import { describe, expect, it } from 'vitest';
import { planAdvice } from '../../src/checks/advice/plan.ts';
import type { Answer } from '../../src/checks/answer.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { describeNewer } from '../../src/checks/newer-version.ts';
import { survivesFullDisk } from '../../src/checks/repairs/preconditions.ts';
import { isAt, targetOf } from '../../src/collect/upgrade-route.ts';
import { judgeRoute } from '../../src/checks/upgrade/step-checks.ts';
import { withNewerVersions } from '../../src/checks/advice/newer-version.ts';
import { judgeRun } from '../../src/checks/verdicts/run-verdict.ts';
import { type ClusterEvidence, statusOf } from '../../src/collect/cluster-evidence.ts';
import { digestOf } from '../../src/collect/metrics-digest.ts';
import { found } from '../../src/collect/seen.ts';
import { Exposition } from '../../src/metrics/exposition.ts';
import { type TroubleId, troubles } from '../../src/troubles/table.gen.ts';
import { sampleResult } from '../tools/sample-result.ts';
import { clusterCases, healthy } from './cluster-cases.ts';
import { verdictOn } from './config-cases.ts';

const versions = ['3.8.0-alpha.0', '3.9.0', '4.0.0'];

function running(version: string, evidence: ClusterEvidence = healthy): ClusterEvidence {
  const members = evidence.members.map((member) => {
    const status = statusOf(member);
    return status === null
      ? member
      : { ...member, status: found({ ...status, version }), later: { ...status, version } };
  });
  return { ...evidence, members };
}

const judge = (evidence: ClusterEvidence): Answer => judgeEvidence({ cluster: evidence, host: null });
const newerNotes = ({ notes }: Answer): readonly string[] => notes.filter((note) => note.includes('newer than 3.7'));

it.each([
  ['is omitted for 3.7.99, older versions and unparsable ones', ['3.7.99', '3.3.1', 'latest', null], null],
  [
    'names 3.8.0-alpha.0 once, however it is spelled',
    ['3.8', 'v3.8.0-alpha.0', '3.7.1', '3.8.0-alpha.0 (new)'],
    'etcd 3.8.0-alpha.0 is newer',
  ],
  [
    'lists several newer versions in numeric order',
    ['4.0.0', '3.10.0', '3.9.0'],
    'etcd 3.9.0, 3.10.0 and 4.0.0 are newer',
  ],
])('the note about etcd versions newer than bench knows %s', (_, all, words) =>
  expect(describeNewer(all)?.split(' than ')[0] ?? null).toBe(words),
);

describe.each(versions)('etcd %s, which is newer than bench knows,', (version) => {
  it('passes the cluster check with one note about its version, even without any known metric', () => {
    const metrics = found(digestOf([new Exposition(new Map(), new Map())], []));
    const bare = { ...healthy, members: healthy.members.map((member) => ({ ...member, metrics })) };
    for (const answer of [healthy, bare].map((evidence) => judge(running(version, evidence)))) {
      expect(answer.verdict).toBe('PASS');
      expect(newerNotes(answer)).toHaveLength(1);
    }
  });

  it('adds a note about its version to the verdict of a run, and does not change that verdict', () => {
    const result = sampleResult('two-targets');
    const rounds = result.rounds.map((round) => ({ ...round, server: { ...round.server, version } }));
    const verdict = judgeRun({ ...result, rounds });
    expect(verdict.verdict).toBe(judgeRun(result).verdict);
    expect(newerNotes(verdict)).toHaveLength(1);
  });

  it('is ordered after the known versions', () => {
    expect(survivesFullDisk(running(version).members[0]!)).toBe(true);
    expect(judgeRoute([{ name: 'a', version }], '3.7').evidence).toContain('is a downgrade');
    expect(targetOf(version)).toBeNull();
  });
});

it('a pre-release sorts before its final version', () => {
  expect(['3.7', '3.7.0-rc.1', '3.7.0'].map((to) => isAt('3.7.0-rc.1', to))).toEqual([true, true, false]);
});

const destructive = /bench fix|member (add|remove|update)|alarm disarm|compact --physical|\bdefrag\b|snapshot restore/;

it('no remedy for a cluster of an unknown newer version contains a destructive command', () => {
  const adviceFor = (version: string): readonly string[] =>
    clusterCases
      .map(({ evidence }) => judge(running(version, evidence)))
      .flatMap(({ findings, causes }) => [
        ...findings.flatMap(({ remedy, commands }) => [remedy ?? '', ...commands]),
        ...causes.map(({ remedy }) => remedy ?? ''),
      ])
      .filter((line) => destructive.test(line));
  expect(adviceFor('3.7.1').length).toBeGreaterThan(10);
  expect(adviceFor('3.9.0')).toEqual([]);
});

it('for a newer version, no catalogue remedy keeps a destructive command or half of a procedure', () => {
  const answer = judge(healthy);
  const remedies = (Object.keys(troubles) as TroubleId[]).map((trouble) => ({ trouble, remedy: planAdvice(trouble) }));
  const findings = remedies
    .filter(({ remedy }) => destructive.test(remedy))
    .map((each) => ({ ...answer.findings[0]!, ...each }));
  const kept = withNewerVersions({ ...answer, findings }, ['4.0.0']).findings.map(({ remedy }) => remedy!);
  expect(kept.length).toBeGreaterThan(10);
  expect(kept.filter((remedy) => destructive.test(remedy) || remedy.includes('(1)'))).toEqual([]);
});

describe('the configuration check for an etcd version newer than bench knows', () => {
  const problemsOf = async (image: string, flag: string, variable = 'TZ=UTC'): Promise<readonly string[]> => {
    const service = { image, command: ['etcd', flag], environment: [variable] };
    const { findings } = await verdictOn(`services:\n  etcd: ${JSON.stringify(service)}\n`, 'compose.yaml');
    return findings.flatMap(({ id, status }) =>
      ['start', 'known-flags'].includes(id) && status !== 'pass' ? `${status} ${id}` : [],
    );
  };
  const image = (version: string): string => `quay.io/coreos/etcd:v${version}`;

  it.each([
    {
      what: 'skips an unknown flag, which fails on 3.7',
      flag: '--brand-new=1',
      known: ['fail known-flags'],
      newer: ['skip known-flags'],
    },
    {
      what: 'skips an unknown feature gate, which fails on 3.7',
      flag: '--feature-gates=BrandNew=true',
      known: ['fail start'],
      newer: ['skip known-flags'],
    },
    {
      what: 'skips an unknown ETCD_ variable, which is a warning on 3.7',
      flag: '--name=a',
      variable: 'ETCD_MAX_WALZ=1',
      known: ['warn known-flags'],
      newer: ['skip known-flags'],
    },
    {
      what: 'warns about --max-snapshots, which passes on 3.7',
      flag: '--max-snapshots=3',
      known: [],
      newer: ['warn known-flags'],
    },
    {
      what: 'warns about --v2-deprecation=gone, which passes on 3.7',
      flag: '--v2-deprecation=gone',
      known: [],
      newer: ['warn known-flags'],
    },
    {
      what: 'fails for the removed flag --enable-v2, as on 3.7',
      flag: '--enable-v2',
      known: ['fail known-flags'],
      newer: ['fail known-flags'],
    },
    {
      what: 'fails for a --max-wals that is not a number, as on 3.7',
      flag: '--max-wals=many',
      known: ['fail start'],
      newer: ['fail start'],
    },
  ])('$what', async ({ flag, variable, known, newer }) => {
    expect(await problemsOf(image('3.7.1'), flag, variable)).toEqual(known);
    for (const version of versions) expect(await problemsOf(image(version), flag, variable)).toEqual(newer);
  });

  it("does not mistake the version of an OpenShift image for etcd's version", async () =>
    expect(await problemsOf('quay.io/openshift/origin-etcd:4.16', '--brand-new=1')).toEqual(['fail known-flags']));
});
