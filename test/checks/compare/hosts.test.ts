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

const warningsOf = (placement: typeof survey) =>
  compareHosts({ ...result, targets: [{ ...result.targets[0]!, placement }] }, true)!.warnings.join('; ');

it.each([
  ['all links of a host', /h2/, { roundTripMs: 5 }, /^h2 is the weakest host: a network round trip[^;]*$/],
  ['one link', /h[12]>h[12]/, { roundTripMs: 5 }, /^a network round trip between h1 and h2 takes 5 ms/],
  ['one direction', /h1>h2/, { roundTripMs: 5 }, /^$/],
  ['all links alike', /./, { roundTripMs: 5 }, /^$/],
  ['a difference below 1 ms', /h2/, { roundTripMs: 0.9 }, /^$/],
  ['a clock', /h1>h3/, { clockAheadMs: 3_000 }, /^the clock of h3 is 3 s ahead of that of h1/],
  ['a clock within the round trip', /./, { clockAheadMs: 1_200, roundTripMs: 900 }, /^$/],
])('judges %s', (_, pairs, change, expected) => expect(warningsOf(withLinks(pairs, change))).toMatch(expected));

it('waits for a distant host only while that host leads', () => {
  const distant = withLinks(/h2/, { roundTripMs: 20 });
  expect([0, 1, undefined].map((leader) => Math.round(quorumRoundTripMs(distant, leader)))).toEqual([0, 20, 20]);
});
