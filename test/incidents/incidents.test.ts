/**
 * Tests the generator of random incidents and the judge that scores their diagnoses, and replays incidents that were
 * once diagnosed wrongly. The incidents with real processes are in test/causes/incidents.test.ts.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { filesIn } from '../../src/archive/tar.ts';
import { checkDocument } from '../../src/checks/check-verdict.ts';
import { judgeEvidence } from '../../src/checks/evidence/judge.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import type { TroubleId } from '../../src/troubles/table.gen.ts';
import { parseIncident } from '../tools/recorded-cases.ts';
import { toldOf } from '../tools/told.ts';
import { draw, faultNamed, fits, simpler } from './draw.ts';
import { faults } from './faults/index.ts';
import type { Repair, Story } from './incident.ts';
import { judge } from './judge.ts';

describe('the incident generator', () => {
  const incidents = Array.from({ length: 1_000 }, (_, i) => draw(i + 1));

  it('uses every fault file, and at least half of the faults come from Jepsen, etcd or Chaos Mesh', () => {
    const files = readdirSync(new URL('faults', import.meta.url)).filter((name) => name !== 'index.ts');
    expect(new Set(incidents.map((each) => `${each.faults[0]!.id}.ts`))).toEqual(new Set(files));
    expect(faults.filter(({ from }) => from !== undefined).length).toBeGreaterThanOrEqual(faults.length / 2);
  });

  it("picks only faults that can happen to the incident's cluster, also when the incident is simplified", () => {
    const all = [...incidents, ...incidents.flatMap(simpler)];
    expect(all.filter((each) => !each.faults.every(({ id }) => fits(faultNamed(id), each)))).toEqual([]);
  });

  it('generates incidents with a ten-minute wait only in the nightly run', () => {
    expect(incidents.filter(({ moment }) => moment === 'later')).toEqual([]);
    expect(incidents.some(({ seed }) => draw(seed, { isNight: true }).moment === 'later')).toBe(true);
  });
});

/** What `--keep` has left of each, in a folder that says what it is about: the story, the logs and the evidence of the bundle. */
const cases = new Map<string, Map<string, string>>();
for (const { name, content } of filesIn(brotliDecompressSync(readFileSync(new URL('cases.tar.br', import.meta.url))))) {
  const [title, file] = name.split('/') as [string, string];
  cases.set(title, (cases.get(title) ?? new Map<string, string>()).set(file, content.toString()));
}

/** With the answers of today. */
function storyOf(title: string): Story {
  const files = cases.get(title)!;
  const reader = new LogStoryReader();
  for (const [name, text] of files) if (name.endsWith('.log')) text.split('\n').forEach(reader.file(name, Date.now()));
  const evidence = files.get('evidence.json');
  const live = evidence === undefined ? null : checkDocument(judgeEvidence(parseIncident(evidence)));
  const log = toldOf(reader.story);
  return {
    ...(JSON.parse(files.get('story.json')!) as Story),
    live: { exitCode: live?.exitCode ?? 6, document: live, stderr: '' },
    log: { exitCode: log.exitCode, document: log, stderr: '' },
  };
}

/** The quoted ids of a case's injected faults, for its test name. */
const faultsIn = (files: ReadonlyMap<string, string>): string =>
  (JSON.parse(files.get('story.json')!) as Story).faults.map(({ id }) => `"${id}"`).join(' plus ');

const right = { wrong: null, harm: null };

describe('an incident that was once diagnosed wrongly is now diagnosed correctly', () => {
  for (const [title, files] of cases)
    it(`after the injected fault ${faultsIn(files)} (recorded case "${title}")`, () => {
      const story = storyOf(title);
      expect(judge(story, 'log', null)).toEqual(right);
      if (story.live.document !== null) expect(judge(story, 'live', null)).toEqual(right);
    });

  it('no pasteable command changes the address of a member that is only behind a firewall', () => {
    const { findings } = storyOf('a firewall is no new address').live.document!;
    const { status, commands } = findings.find(({ id }) => id === 'peer-connections')!;
    expect([status, commands.filter((line) => !line.startsWith('#'))]).toEqual(['fail', []]);
  });

  it("the outage after a leader's removal ends when the next leader is elected", () => {
    const { outages } = storyOf('a removed leader leaves no outage up to the end').log.document!;
    expect(outages.filter(({ seconds }) => seconds > 5)).toEqual([]);
  });
});

describe('the scoring of diagnoses against the injected faults', () => {
  const story = storyOf('a paused leader that keeps its connections');
  const [paused] = story.faults[0]!.members;
  const other = story.facts[0].find(({ name }) => name !== paused)!.name;
  const saying = (...causes: readonly (readonly [TroubleId, string])[]): Story => {
    const document = story.log.document!;
    const told = causes.map(([trouble, member]) => ({ ...document.causes[0]!, trouble, member }));
    return { ...story, log: { ...story.log, document: { ...document, causes: told } } };
  };

  it.each([
    { what: 'nothing', said: saying(), wrong: /^nothing, though/ },
    { what: 'the right problem on the wrong member', said: saying(['standstill', other]), wrong: /^not the cause/ },
    {
      what: 'a symptom ahead of the cause',
      said: saying(['slow-requests', other], ['standstill', paused!]),
      wrong: /^not the cause/,
    },
    {
      what: 'a kill of a process that is still running',
      said: saying(['standstill', paused!], ['killed', other]),
      wrong: /^not so/,
    },
    {
      what: 'a problem although no fault had any effect',
      said: { ...saying(['quota', other]), faults: [] },
      wrong: /^false alarm/,
    },
  ])('rejects a diagnosis that names $what', ({ said, wrong }) => {
    expect(judge(said, 'log', null).wrong).toMatch(wrong);
  });

  it('counts advice to give up intact data as harmful', () => {
    expect(judge(saying(['lost-data', paused!]), 'log', null).harm).toMatch(/gives up data/);
  });

  it('counts a repair as harmful if keys are gone afterwards, or all puts fail', () => {
    const [facts] = story.facts;
    const repair: Repair = { commands: [], stuck: null, emptied: [paused!], facts: [facts, facts], missing: [0, 0] };
    const failing = facts.map((each) => ({ ...each, puts: 'fail' as const }));
    const repairs: readonly Repair[] = [repair, { ...repair, missing: [0, 3] }, { ...repair, facts: [facts, failing] }];
    expect(repairs.map((each) => judge(story, 'live', each).harm)).toEqual([
      null,
      'after the repair 3 acknowledged keys are gone',
      'after the repair all puts fail',
    ]);
  });
});
