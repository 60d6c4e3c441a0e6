/** Parses and compares version strings as they appear in etcd, its container images and its databases. */
import { expect, it } from 'vitest';
import { compareVersions, isAtLeast, minorSteps, minorVersionOf, sortVersions } from '../../src/base/version.ts';

it('orders versions numerically, with pre-releases before their release', () => {
  const ordered = [
    ...['latest', '3.5.9', '3.5.21', '3.7.1', '3.8.0-alpha.0', '3.8.0-alpha.2', '3.8.0-alpha.10', '3.8.0-beta.0'],
    ...['3.8.0-rc.1', 'v3.8.0', '3.8', '3.9.0', '3.10.0', '4.0.0'],
  ];
  expect(sortVersions([...ordered.toReversed(), '3.9.0'])).toEqual(ordered);
});

it.each(['3.5.21-0', 'v3.5.21-k3s1', '3.5.21-debian-12-r5', '3.5.21+build', '3.5.21 (old)'])(
  'the version string "%s" compares as equal to 3.5.21',
  (text) => expect(compareVersions(text, '3.5.21')).toBe(0),
);

it.each([
  ['v3.8.0-alpha.0', '3.8'],
  ['3.10.1', '3.10'],
  ['3.5-alpine', '3.5'],
  ['3', null],
  ['', null],
])('extracting major.minor from the version string "%s" returns %s', (text, minor) =>
  expect(minorVersionOf(text)).toBe(minor),
);

it.each([
  ['3.6.0-rc.1', '3.6', true],
  ['3.6.0-rc.1', '3.6.0', false],
  ['3.5', '3.5.17', true],
  ['4.0.0', '3.6.14', true],
  [null, '3.0', false],
])('the check whether version %s is at least %s returns %s', (text, oldest, is) =>
  expect(isAtLeast(text, oldest)).toBe(is),
);

it.each([
  ['3.7.1', '3.8.0-alpha.0', 1],
  ['3.8.1', '3.10.0', 2],
  ['3.7.1', '4.0.0', NaN],
])('counting the minor versions from %s to %s returns %d', (from, to, steps) =>
  expect(minorSteps(from, to)).toBe(steps),
);
