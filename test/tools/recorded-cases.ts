/** Evidence from real clusters, hosts and files, for tests that must hold for every case. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { filesIn } from '../../src/archive/tar.ts';
import { upgradeEvidence } from '../../src/checks/evidence/migrate.ts';
import { readRequest, resolveFiles } from '../../src/cli/check-options.ts';
import { checkFlags } from '../../src/cli/command-flags.ts';
import { parseWords } from '../../src/cli/flags.ts';
import type { Evidence } from '../../src/collect/evidence.ts';
import { collectEvidence } from '../../src/library/pipeline.ts';
import { readBundle } from '../../src/library/read-bundle.ts';
import { LogStoryReader } from '../../src/logs/story.ts';
import type { Recording } from '../causes/period/record.ts';

export type Files = ReadonlyMap<string, string>;
export type Case = readonly [name: string, evidence: Evidence];

/** Some log formats have no year. */
export const savedMs = Date.UTC(2026, 11, 31);

/** What `bench check WORDS…` collects. */
export async function collectFrom(...words: string[]): Promise<Evidence> {
  const request = readRequest(await resolveFiles({ ...parseWords(words, checkFlags), words }));
  return collectEvidence(request, { status() {}, clear() {}, note() {}, warn() {}, user: () => Promise.resolve(null) });
}

/** The files of an archive below `test`, by directory. */
export function directoriesIn(path: string): readonly [string, Files][] {
  const directories = new Map<string, Map<string, string>>();
  for (const { name, content } of filesIn(brotliDecompressSync(readFileSync(join(import.meta.dirname, '..', path))))) {
    const [, directory = '', file = ''] = /^(.*)\/(.*)$/.exec(name) ?? [];
    directories.set(directory, (directories.get(directory) ?? new Map<string, string>()).set(file, content.toString()));
  }
  return [...directories];
}

export function filesOf(folder: string): readonly (readonly [name: string, content: Buffer])[] {
  const path = join(import.meta.dirname, '..', folder);
  return readdirSync(path).map((name) => [name, readFileSync(join(path, name))]);
}

export function readStory(files: Files) {
  const reader = new LogStoryReader();
  for (const [name, text] of files) if (name.endsWith('.log')) text.split('\n').forEach(reader.file(name, savedMs));
  return reader.story;
}

/** The evidence.json of a recorded incident. */
export function parseIncident(json: string): Evidence {
  const { benchCheck = 7, ...saved } = JSON.parse(json) as { benchCheck?: number };
  return upgradeEvidence(saved, benchCheck);
}

/** test/kubernetes/remote-checks.ts records `golden/faults`, through `--kube` and `--ssh`. */
export function bundleCases(): readonly Case[] {
  return [
    'golden/faults',
    'golden/bundles-6',
    'golden/bundles-7',
    'golden/bundles-8',
    'docs/examples/recorded',
  ].flatMap((folder) =>
    filesOf(folder)
      .filter(([name]) => name.endsWith('.tgz'))
      .map(([name, content]): Case => [`bundle, ${folder}/${name}`, readBundle(content, name)]),
  );
}

export function periodCases(): readonly Case[] {
  return filesOf('causes/period/recordings').flatMap(([name, content]) =>
    (JSON.parse(brotliDecompressSync(content).toString()) as Recording).evidence.map((period, i): Case => [
      `prometheus, ${name} #${i + 1}`,
      { period },
    ]),
  );
}

/** Each incident from its logs, from the live cluster, and from both. */
export function incidentCases(): readonly Case[] {
  return ['logs/recorded/incidents.tar.br', 'incidents/cases.tar.br']
    .flatMap(directoriesIn)
    .flatMap(([title, files]): Case[] => {
      const [story, json] = [readStory(files), files.get('evidence.json')];
      if (json === undefined) return [[`logs, ${title}`, { story }]];
      const live = parseIncident(json);
      return [
        [`logs, ${title}`, { story }],
        [`live, ${title}`, live],
        [`live with logs, ${title}`, { ...live, story }],
      ];
    });
}
