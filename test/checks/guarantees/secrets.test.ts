/** A secret in the input appears in no output. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { usage } from '../../../src/base/failure.ts';
import { redact } from '../../../src/base/secrets.ts';
import { FailureRecorder } from '../../../src/bench/load/outage-records.ts';
import { Source } from '../../../src/bench/workload/yaml-source.ts';
import { explain } from '../../../src/checks/advice/explain.ts';
import { withoutSecrets } from '../../../src/checks/evidence/redaction.ts';
import { repeatingCommand } from '../../../src/cli/repeating-command.ts';
import type { Evidence } from '../../../src/collect/evidence.ts';
import { readBundle } from '../../../src/library/read-bundle.ts';
import { abridged } from '../../../src/troubles/tell.ts';
import { cases } from '../../tools/cases.ts';
import { filesOf } from '../../tools/recorded-cases.ts';
import { configCases } from '../config-cases.ts';
import { canary, check, encodings, inputs, outputsOf, positions, secretAt, words } from './secret-cases.ts';

const secret = fc.tuple(fc.constantFrom(...positions), fc.constantFrom(...words)).map((each) => secretAt(...each));
/** Moves the secret across the places where long texts are cut. */
const padding = fc.oneof(fc.constant(0), fc.nat(60)).map((count) => 'again '.repeat(count));
const padded = fc.tuple(padding, secret, padding).map(([before, text, after]) => `${before}${text} ${after}`.trim());
const encoding = fc.constantFrom(...Object.values(encodings));

/** Only the surroundings of a leak, because a report is long. */
function leakIn(output: string): string | null {
  const at = output.search(canary);
  return at === -1 ? null : output.slice(Math.max(0, at - 100), at + 100);
}

const evidenceOnly = (evidence: Evidence): Promise<string> => Promise.resolve(JSON.stringify(evidence));

it.each(positions)(
  'redaction removes a secret from text of the form %j, and a second redaction changes nothing',
  (position) => {
    for (const word of words) {
      const shown = redact(`before ${secretAt(position, word)}\nafter`);
      expect(shown).not.toMatch(canary);
      expect(shown).toMatch(/^before .*\nafter$/s);
      expect(redact(shown)).toBe(shown);
    }
  },
);

/** A parser splits the first of these at its spaces, and the second from its name. */
const examples = ['"ETCD_ROOT_PASSWORD=qzj1 qzj 8041793265"', 'Authorization: Bearer qzj'];

it.each(Object.entries(inputs))(
  'a secret planted in the sample input "%s" appears in no output of bench check',
  async (name, input) => {
    for (const [i, text] of examples.entries())
      expect(leakIn(await check(name, Buffer.from(input(text)), [], i === 0 ? outputsOf : evidenceOnly))).toBeNull();
    const flag = fc.constantFrom([], [/\.(?:log|txt)$/.test(name) ? '--log' : '--config']);
    const property = fc.asyncProperty(padded, encoding, flag, async (text, encode, given) => {
      expect(leakIn(await check(name, encode(input(text)), given, evidenceOnly))).toBeNull();
    });
    await fc.assert(property, { numRuns: cases(5, 100) });
  },
);

it.each([
  '- name: ETCD_ROOT_PASSWORD # rotated in May\n  value: qzjsecret',
  '- name: ETCD_ROOT_PASSWORD # was password=qzj1\n  value: qzjsecret',
  '- name: "ETCD_ROOT_PASSWORD"\n  # rotated in May\n\n  value: "qzj qzj"',
  '- name: ETCD_ROOT_PASSWORD\n  value: qzjsecret',
  '- --debug # temporary\n- --password # rotated in May\n- qzjsecret',
  '- --user\n# the backup job\n- root:qzjsecret',
])('a secret on a later line than its name is redacted in every encoding: %j', async (text) => {
  for (const encode of Object.values(encodings))
    expect(leakIn(await check('line.env', encode(inputs['line.env']!(text)), [], evidenceOnly))).toBeNull();
  expect(redact(redact(text))).toBe(redact(text));
});

it.each(['| qzj qzj', '>qzj', '*qzj', '!qzj!', '!qzj!qzj', '!<qzj', '"qzj" qzj', String.raw`"a\Uqzj"`, ']qzj'])(
  'the error about invalid YAML does not quote the password %s',
  async (password) => {
    const files = {
      'etcd.yaml': inputs['etcd.yaml']!(`discovery-password: ${password}`),
      'compose.yml': `services:\n  etcd:\n    image: etcd\n    environment:\n      DB_PASSWORD: ${password}\n`,
    };
    for (const [name, text] of Object.entries(files))
      expect(leakIn(await check(name, Buffer.from(text), ['--config'], evidenceOnly))).toBeNull();
    const readWorkload = () => new Source(`flags:\n  discovery-password: ${password}\n`, 'workload.yaml').data();
    expect(readWorkload).toThrow(/^workload\.yaml/);
    expect(readWorkload).not.toThrow(canary);
  },
);

it('keeps a secret in any line of a recorded file out of the evidence', async () => {
  const recorded = [...filesOf('golden/released/logs'), ...filesOf('outputs/etcdctl/recorded')];
  const files = [...recorded.map(([, content]) => content.toString()), ...configCases.map(({ text }) => text)];
  const logLine = /^\d{4}-|^Error|health/; // other lines get the secret on a line of its own
  const file = fc.constantFrom(...files.map((text) => text.split('\n').slice(-60)));
  // In the output of etcdctl, a word and a number are an endpoint and its hash.
  const unlikeRow = secret.filter((text) => !/ \d+$/.test(text));
  const property = fc.asyncProperty(file, fc.nat(), unlikeRow, async (lines, at, text) => {
    const inserted = text.replaceAll('\n', ' ');
    const line = lines[at % lines.length]!;
    const changed = line.startsWith('{"')
      ? line.replace(/"(?:error|msg)":"/g, (field) => `${field}${JSON.stringify(inserted).slice(1, -1)} `)
      : `${line}${logLine.test(line) ? ' ' : `\n${/^ */.exec(line)![0]}`}${inserted}`;
    const content = Buffer.from(lines.with(at % lines.length, changed).join('\n'));
    expect(leakIn(await check('input', content, [], evidenceOnly))).toBeNull();
  });
  await fc.assert(property, { numRuns: cases(40, 1_500) });
});

it('redacts every text of recorded live evidence, so that no check can quote a secret', async () => {
  const bundles = new Map(['golden/faults', 'golden/bundles', 'golden/bundles-8'].flatMap(filesOf));
  const property = fc.asyncProperty(fc.constantFrom(...bundles.keys()), secret, async (name, text) => {
    const evidence = readBundle(bundles.get(name)!, name);
    const plantedIn = (isField: (key: string) => boolean): Evidence => {
      const json = JSON.stringify(evidence, (key, value: unknown) =>
        key === 'scrapes' ? [] : typeof value === 'string' && isField(key) ? `${value}; ${text}` : value,
      );
      return withoutSecrets(JSON.parse(json) as Evidence);
    };
    expect(leakIn(JSON.stringify(plantedIn(() => true)))).toBeNull();
    expect(leakIn(await outputsOf(plantedIn((key) => /^(?:missing|message|why|error|line)$/.test(key))))).toBeNull();
  });
  await fc.assert(property, { numRuns: cases(4, 100) });
});

it('keeps a secret out of errors, explanations and abridged quotations', () => {
  const property = fc.property(padded, fc.integer({ min: 10, max: 200 }), (text, half) => {
    expect(leakIn(usage(`unexpected ${text}`, 'remove it').message)).toBeNull();
    expect(leakIn(redact(abridged(text, 2 * half)))).toBeNull();
  });
  fc.assert(property, { numRuns: 300 });
  const explained = explain('flag provided but not defined: -password=qzj');
  expect(explained.trouble).not.toBeNull();
  expect(leakIn(JSON.stringify(explained))).toBeNull();
});

it('does not save a token that a server returns during a run', () => {
  const recorder = new FailureRecorder();
  recorder.failed(null, 16, 'rejected token=qzj', 0);
  expect(recorder.report()).toMatchObject([{ message: 'rejected token=xxxxx' }]);
});

it.each([
  ['--user', 'root:qzj qzj'],
  ['--set', 'flags.discovery-password=qzj'],
  ['--target', 'etcd@https://me:qzj@mirror/etcd'],
  ['--prometheus-header', 'Authorization: Bearer qzj'],
])('the command line that is saved with a result omits the secret "qzj" in %s %s', (...given) => {
  expect(leakIn(repeatingCommand(['run', 's', ...given], undefined).join(' '))).toBeNull();
});
