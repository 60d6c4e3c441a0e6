/** Checks the rules for our source code that no linter enforces. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';

const root = join(import.meta.dirname, '../..');
const skipped = new Set(['node_modules', 'build', 'dist', '.git', 'results', 'coverage', 'gen', 'golden', 'corpus']);

function filesUnder(directory: string): string[] {
  return readdirSync(directory).flatMap((name) => {
    if (skipped.has(name)) return [];
    const path = join(directory, name);
    return statSync(path).isDirectory() ? filesUnder(path) : [path];
  });
}

const textFile = /\.(ts|mjs|json|ya?ml|md|proto|sh)$/;
const files = filesUnder(root).filter((path) => textFile.test(path) && !path.endsWith('package-lock.json'));
const sources = files.filter((path) => path.endsWith('.ts') && relative(root, path).startsWith('src/'));
const text = (path: string) => readFileSync(path, 'utf8');
const names = (paths: string[]) => paths.map((path) => relative(root, path));

describe('the source code', () => {
  it('has more than 20 files, so that these checks cannot pass vacuously', () => {
    expect(sources.length).toBeGreaterThan(20);
  });

  it.each([
    { what: 'a to-do', pattern: /\b(TODO|FIXME|XXX)\b/ },
    { what: 'a lint exception', pattern: /(es|ox)lint-disable|@ts-ignore|@ts-expect-error|@ts-nocheck/ },
    { what: 'a cast to any', pattern: /\bas any\b|as unknown as/ },
    { what: 'a console call', pattern: /\bconsole\.(log|error|warn)\(/ },
    { what: 'a default export', pattern: /^export default/m },
    { what: 'a barrel export (export * from)', pattern: /^export \* from/m },
    { what: 'a citation of a private reference', pattern: /\(reference[:/]/ },
  ])('does not contain $what', ({ pattern }) => {
    expect(names(sources.filter((path) => pattern.test(text(path))))).toEqual([]);
  });

  it('takes time and randomness as arguments in the modules that do no I/O', () => {
    const pure = /^src\/(wire|api|report|checks|node\/raft|node\/state)\/(?!.*socket\.ts$)/;
    const impure = /\bMath\.random\(|\bDate\.now\b|\bnew Date\(\)|(?<![.\w])set(Timeout|Interval|Immediate)\((?!ms:)/;
    const checked = sources.filter((path) => pure.test(relative(root, path)));
    expect(checked.length).toBeGreaterThan(100);
    expect(names(checked.filter((path) => impure.test(text(path))))).toEqual([]);
  });

  it('begins every file with a header comment', () => {
    const bare = sources.filter(
      (path) => !/^(#!.*\n)?\/\*\*/.test(text(path)) && !/^\/\*\*/m.test(text(path).slice(0, 1500)),
    );
    expect(names(bare)).toEqual([]);
  });

  it('explains every file of more than 400 lines in its header', () => {
    const long = sources.filter((path) => text(path).split('\n').length > 400);
    expect(
      names(
        long.filter(
          (path) =>
            !/longer than (most|other) files|one file because|one state machine/i.test(text(path).slice(0, 2500)),
        ),
      ),
    ).toEqual([]);
  });

  it('has kebab-case file names, and no catch-all such as utils or helpers', () => {
    const odd = names(sources).filter(
      (path) => !/^[a-z0-9/-]+(\.gen)?\.ts$/.test(path) || /(^|\/)(utils?|helpers?|misc|common)[./]/.test(path),
    );
    expect(odd).toEqual([]);
  });
});

it('no test is skipped or focused', () => {
  const focused = /\b(it|describe|test)\.(only|skip|todo)\(/;
  const tests = files.filter((path) => path.endsWith('.test.ts'));
  expect(names(tests.filter((path) => focused.test(text(path)) && !path.endsWith('source.test.ts')))).toEqual([]);
});

it("no file contains a path of a developer's machine", () => {
  const place = new RegExp(['/wo' + 'rk/', '/ro' + 'ot/', '/home/[a-z]+/'].join('|'));
  expect(names(files.filter((path) => place.test(text(path))))).toEqual([]);
});

it('no file lets npx fetch a package, because `bench` on npm is an unrelated package', () => {
  const fetching = /(?<!npm ci && )npx (quorum)?bench\b/; // after `npm ci`, npx finds the command of the clone
  expect(names(files.filter((path) => fetching.test(text(path))))).toEqual([]);
});

describe('references in text', () => {
  /** Comments as one line, so that a citation may break where a line ends. */
  const prose = (path: string) => text(path).replace(/\n[ \t]*(?:\*|\/\/)?[ \t]*/g, ' ');
  const matches = (path: string, pattern: RegExp) => [...prose(path).matchAll(pattern)].map((match) => match[1]!);
  const facts = join(root, 'docs/development/etcd-facts.md');
  const headings = new Set([...text(facts).matchAll(/^### (.+)$/gm)].map(([, heading]) => heading!));
  const cited = (path: string) => matches(path, /etcd-facts\.md, ([\w -]+)/g);

  it('every cited heading exists in docs/development/etcd-facts.md', () => {
    const citations = files.flatMap((path) => cited(path).map((heading) => ({ path, heading })));
    expect(citations.length).toBeGreaterThan(40);
    const unknown = citations.filter(({ heading }) => !headings.has(heading));
    expect(unknown.map(({ path, heading }) => `${relative(root, path)}: ${heading}`)).toEqual([]);
  });

  it('every heading of docs/development/etcd-facts.md is cited, because an uncited fact is not maintained', () => {
    const used = new Set(files.filter((path) => path !== facts).flatMap(cited));
    expect([...headings].filter((heading) => !used.has(heading))).toEqual([]);
  });

  it('every referenced file exists in this repository, or is a gRPC document', () => {
    const page = /(?<![\w./@-])((?:[\w.-]+\/)*[\w.-]+\.md|(?:src|test|docs)\/[\w./-]+\.(?:ts|mjs))\b(?![/(])/g;
    const missing = (path: string) =>
      matches(path, page).filter(
        (name) =>
          !name.startsWith('grpc/doc/') &&
          ![root, dirname(path), join(root, 'docs'), join(root, 'docs/reference')].some((base) =>
            existsSync(join(base, name)),
          ),
      );
    expect(files.flatMap((path) => missing(path).map((name) => `${relative(root, path)}: ${name}`))).toEqual([]);
  });
});
