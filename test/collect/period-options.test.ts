/** `--since`, `--until` and `--match`. */
import { expect, it } from 'vitest';
import { readMatch, readPeriod } from '../../src/collect/prometheus/period-options.ts';

const now = Date.parse('2026-03-10T08:00Z') / 1e3;

function period(given: Record<string, string>): string {
  const { start, end } = readPeriod(given, now);
  return [start, end].map((seconds) => new Date(seconds * 1e3).toISOString().slice(5, 16)).join(' ');
}

it.each<[Record<string, string>, string]>([
  [{}, '03-09T20:00 03-10T08:00'],
  [{ since: '90m' }, '03-10T06:30 03-10T08:00'],
  [{ since: '2d12h', until: '1d' }, '03-07T20:00 03-09T08:00'],
  [{ until: '2026-03-09' }, '03-08T12:00 03-09T00:00'],
  [{ since: '2026-03-09 22:00 UTC', until: '2026-03-10T03:00:00+01:00' }, '03-09T22:00 03-10T02:00'],
  [{ since: String(now - 600), until: '2026-03-11' }, '03-10T07:50 03-10T08:00'],
])('at 08:00 on March 10, the --since/--until values %j select the start and end %s', (flags, expected) => {
  expect(period(flags)).toBe(expected);
});

it.each<[Record<string, string>, string]>([
  [{ since: 'yesterday' }, '--since yesterday is not a duration or a timestamp'],
  [{ since: '12' }, 'is not a duration'],
  [{ since: '2026-02-30' }, 'is not a duration'],
  [{ until: '99999999d' }, 'is not a duration'],
  [{ since: '2026-03-10T09:00' }, 'is not in the past'],
  [{ since: '1h', until: '2h' }, '--since 1h is not before --until 2h'],
  [{ since: '5s' }, 'shorter than 30 s'],
  [{ since: '32d' }, 'longer than 31 days'],
])('the --since/--until values %j are rejected with an error that says "%s"', (flags, message) => {
  expect(() => period(flags)).toThrow(message);
});

const match = (...texts: string[]): object => Object.fromEntries(readMatch({ match: texts }));

it('repeated --match flags collect the values of each label', () => {
  expect(match('job="a"', 'pod=b', 'pod=c=d', 'env=')).toEqual({ job: ['a'], pod: ['b', 'c=d'], env: [''] });
});

it.each(['job', 'job=~a.*', 'job!=a', '=a'])('--match %s is rejected because it is not LABEL=VALUE', (text) => {
  expect(() => match(text)).toThrow('is not LABEL=VALUE');
});
