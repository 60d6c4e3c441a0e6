/** Tests the files that `npm run troubles` generates, and the errors that it reports for invalid source files. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { files } from '../../troubles/src/files.ts';

const folder = new URL('../../troubles/', import.meta.url);
const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.yaml'));
const sources = new Map(names.sort().map((name) => [name, readFileSync(new URL(name, folder), 'utf8')]));

const manual = readFileSync(new URL('../../docs/reference/checks.md', import.meta.url), 'utf8');

it.each([...files(sources, manual)])(
  'the generated file %s is up to date with its sources in troubles/ (run npm run troubles)',
  (path, text) => {
    expect(readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')).toBe(text);
  },
);

const good = `told: its disk sleeps
why: Somebody sent it to sleep.
remedy: Wake it.
effect: ends
log:
  last-words:
    - disk sleeps
examples:
  - 'panic: disk sleeps'
`;

it.each([
  { what: 'a missing field', text: good.replace(/^remedy.*\n/m, ''), says: /disk\.yaml:1: remedy is missing: add it/ },
  { what: 'a mistyped field', text: good.replace('why', 'wy'), says: /disk\.yaml:1: wy: no such field/ },
  {
    what: 'an unknown effect',
    text: good.replace('ends', 'bad'),
    says: /disk\.yaml:4: effect must be one of: wrong-data,/,
  },
  {
    what: 'an example that matches no pattern',
    text: good.replace('panic: disk', 'panic: a disk that'),
    says: /disk\.yaml:9: no pattern of disk matches this example/,
  },
  {
    what: 'an example that matches another problem',
    text: good.replace("'panic: disk sleeps'", "'panic: disk sleeps deeply in its case'"),
    says: /disk\.yaml:9: this example matches the problem other: add a longer pattern/,
  },
  {
    what: 'a pattern that another problem also has',
    text: good.replace('- disk sleeps', '- disk sleeps deeply'),
    says: /other\.yaml:7: "disk sleeps deeply" also appears at troubles\/disk\.yaml:7/,
  },
  { what: 'invalid YAML', text: `${good}  x: [`, says: /disk\.yaml:1\d: / },
])(
  'a problem definition in troubles/ with $what is rejected with a message that locates the mistake',
  ({ text, says }) => {
    const other = good.replaceAll('disk sleeps', 'disk sleeps deeply');
    const read = () =>
      files(
        new Map([
          ['disk.yaml', text],
          ['other.yaml', other],
        ]),
      );
    expect(read).toThrow(says);
  },
);

it('the longer of two overlapping patterns wins, whatever the order of the files', () => {
  const long = good.replaceAll('disk sleeps', 'disk sleeps deeply');
  const both = [
    ['a.yaml', good],
    ['b.yaml', long],
  ] as const;
  expect(() => files(new Map(both))).not.toThrow();
  expect(() => files(new Map(both.toReversed()))).not.toThrow();
});

const rule = `sleep:
  title: The disk is awake
  threshold: '{sleptShare} of the time'
  limits: { sleptShare: 0.2 }
  trouble: disk
`;

function withRule(text: string, page = ''): ReadonlyMap<string, string> {
  const other = rule.replace('0.2', 'bed.sleep.sleptShare');
  return files(
    new Map(Object.entries({ 'disk.yaml': good, 'checks/bed.yaml': text, 'checks/sofa.yaml': other })),
    page,
  );
}

it('a check inherits its text from its problem and its limit from another check, and gets a row in the manual', () => {
  const other = '<!-- generated: other -->\n\n| kept |\n\n<!-- end generated -->\n';
  const made = withRule(rule, `<!-- generated: checks sofa -->\n\n| old |\n\n<!-- end generated -->\n${other}`);
  expect(made.get('src/troubles/rules.gen.ts')).toContain('"remedy": "Wake it."');
  expect(made.get('docs/reference/checks.md')).toMatch(
    /\n\| `sleep` \| 20 % of the time +\| quorumbench +\|\n\n<!-- end generated -->\n/,
  );
  expect(made.get('docs/reference/checks.md')).not.toContain('| old |');
  expect(made.get('docs/reference/checks.md')).toContain(other);
});

it.each([
  {
    what: 'an unknown problem',
    text: rule.replace('e: disk', 'e: disc'),
    says: /bed\.yaml:1: sleep: there is no troubles\/disc/,
  },
  { what: 'no "why" field', text: rule.replace(/ +trouble.*\n/, ''), says: /bed\.yaml:1: sleep: why is missing/ },
  {
    what: 'an unknown limit',
    text: rule.replace('{sleptShare}', '{slept}'),
    says: /slept is not defined: add it to "limits"/,
  },
  {
    what: 'a limit that refers to an unknown check',
    text: rule.replace('0.2', 'bed.nap.ms'),
    says: /bed\.nap\.ms is neither a number/,
  },
  {
    what: 'a mistyped field',
    text: rule.replace('title', 'titel'),
    says: /titel: no such field; src\/troubles\/rule\.ts/,
  },
])(
  'a check definition in troubles/ with $what is rejected with a message that explains the mistake',
  ({ text, says }) => {
    expect(() => withRule(text)).toThrow(says);
  },
);
