import { expect, it } from 'vitest';
import { found, foundExcept, type Seen, unseen } from '../../src/collect/seen.ts';
import { type Check, check, judgeAll, warnIf } from '../../src/checks/check.ts';

const size: Check<Seen<number>> = check({
  id: 'size',
  title: 'It is small',
  threshold: '10',
  why: 'Large ones are slow.',
  effect: 'slow',
  remedy: 'Make it smaller.',
  needs: (seen) => seen,
  judge: (value) => {
    if (value < 0) throw new Error('no size');
    return warnIf(value > 10, `it has ${value}`);
  },
});

const silent = [{ name: 'c', missing: 'HTTP 404' }];

it.each<[what: string, seen: Seen<number>, finding: object]>([
  [
    'that passes yields a finding with its evidence and no remedy',
    found(9),
    { status: 'pass', evidence: 'it has 9', effect: 'later', remedy: null, source: 'own' },
  ],
  [
    'that finds a problem yields a warning with the effect and remedy that the check declares',
    found(11),
    { status: 'warn', effect: 'slow', remedy: 'Make it smaller.' },
  ],
  [
    'whose evidence is unavailable is reported as skipped',
    unseen('not known'),
    { status: 'skip', evidence: 'not known', remedy: null },
  ],
  [
    'that is skipped says how to get the missing evidence',
    { value: null, missing: 'not asked', remedy: 'Ask.' },
    { status: 'skip', evidence: 'not asked', remedy: 'Ask.' },
  ],
  [
    'that lacks the evidence of one member names that member',
    foundExcept(9, silent),
    { evidence: 'it has 9; unknown for c (HTTP 404)' },
  ],
  [
    'that throws is reported with the status "error"',
    found(-1),
    { status: 'error', evidence: expect.stringContaining('no size') as string, remedy: null },
  ],
])('a health check %s', (_, seen, finding) => {
  expect(judgeAll([size], seen)).toMatchObject([finding]);
});
