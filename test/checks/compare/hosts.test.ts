/** A recorded run on three equal hosts, with one measurement changed. test/hosts injects real faults. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { type LinkSurvey, quorumRoundTripMs } from '../../../src/bench/result/placement.ts';
import { parseResult } from '../../../src/bench/result/result-file.ts';
import { compareHosts } from '../../../src/checks/compare/hosts.ts';

const file = readFileSync(new URL('../../golden/runs/equal-hosts.json.gz', import.meta.url));
const result = parseResult(gunzipSync(file).toString(), 'equal-hosts');
const survey = result.targets[0]!.placement!;

/** `pairs` matches `h1>h2`. */
function withLinks(pairs: RegExp, change: Partial<LinkSurvey>) {
  return {
    ...survey,
    links: survey.links.map((link) => (pairs.test(`${link.from}>${link.to}`) ? { ...link, ...change } : link)),
  };
}

const withSurvey = (placement: typeof survey) => ({ ...result, targets: [{ ...result.targets[0]!, placement }] });
const warningsOf = (placement: typeof survey) => compareHosts(withSurvey(placement), true)!.warnings.join('; ');

it.each([
  [
    'blames the host whose links are all slow',
    /h2/,
    { roundTripMs: 5 },
    /^h2 is the weakest host: a network round trip[^;]*$/,
  ],
  [
    'names both ends of a single slow link',
    /h[12]>h[12]/,
    { roundTripMs: 5 },
    /^a network round trip between h1 and h2 takes 5 ms/,
  ],
  ['ignores a delay that is measured in only one direction', /h1>h2/, { roundTripMs: 5 }, /^$/],
  ['blames no host if all links are equally slow', /./, { roundTripMs: 5 }, /^$/],
  ['ignores round trips that differ by less than 1 ms', /h2/, { roundTripMs: 0.9 }, /^$/],
  [
    'reports a clock that is 3 s ahead',
    /h1>h3/,
    { clockAheadMs: 3_000 },
    /^the clock of h3 is 3 s ahead of that of h1/,
  ],
  [
    'ignores a clock offset that is within the round-trip uncertainty',
    /./,
    { clockAheadMs: 1_200, roundTripMs: 900 },
    /^$/,
  ],
])('the host comparison %s', (_, pairs, change, expected) =>
  expect(warningsOf(withLinks(pairs, change))).toMatch(expected),
);

it('the host comparison does not blame the disk alone for fsyncs that are slow only under load', () => {
  const slow = structuredClone(result);
  for (const { server } of slow.rounds)
    for (const sample of server.series[1]!.samples)
      Object.assign(sample, { walFsyncSecondsTotal: 20 * sample.walFsyncSecondsTotal! });
  expect(compareHosts(slow, true)).toMatchObject({
    weak: [{ host: 'h2', resource: 'unknown' }],
    warnings: [expect.stringMatching(/^h2 is the weakest host: under load, .*a slow disk or a CPU limit/)],
  });
});

it.each([
  [
    'and blames its network, if the diagnosis found h2 unresponsive and its links are slow',
    'member-silent',
    /h2/,
    'network',
    /^h2 is the weakest host: its network links need[^;]*$/,
  ],
  [
    'with an unknown resource, if the diagnosis found h2 unresponsive and its links are normal',
    'member-silent',
    /none/,
    'unknown',
    /^$/,
  ],
  [
    'and blames its disk, if the diagnosis found slow WAL fsyncs on h2, although its links are slow too',
    'wal-fsync-latency',
    /h2/,
    'disk',
    /^$/,
  ],
])('the host comparison names h2 as the weak host, %s', (_, id, narrowLinks, resource, expected) => {
  const placement = withLinks(narrowLinks, { large: { ...survey.links[0]!.large!, ms: 500 } });
  const { weak, warnings } = compareHosts(withSurvey(placement), false, { id, hosts: ['h2'], words: 'the cause' })!;
  expect(weak).toMatchObject([{ host: 'h2', resource }]);
  expect(warnings.join('; ')).toMatch(expected);
});

it('a distant host raises the quorum round-trip time only while it is, or may be, the leader', () => {
  const distant = withLinks(/h2/, { roundTripMs: 20 });
  expect([0, 1, undefined].map((leader) => Math.round(quorumRoundTripMs(distant, leader)))).toEqual([0, 20, 20]);
});
