import { describe, expect, it } from 'vitest';
import {
  formatBytes,
  formatCount,
  formatNumber,
  formatPerSecond,
  formatShare,
  roundNonZero,
} from '../../src/base/figures.ts';

describe('number formatting', () => {
  it.each([
    ['zero', formatNumber(0), '0'],
    ['0.126', formatNumber(0.126), '0.13'],
    ['12.34', formatNumber(12.34), '12.3'],
    ['14999.7', formatNumber(14_999.7), '15,000'],
    ['a rate of 150 per second', formatPerSecond(150), '150/s'],
    ['a rate of one in 330 seconds', formatPerSecond(1 / 330), '0.003/s'],
    ['-0.00456', formatNumber(-0.00456), '-0.0046'],
    ['1e-9', formatNumber(1e-9), '<0.0001'],
    ['0.25 bytes', formatBytes(0.25), '0.25 B'],
    ['the fraction 0', formatShare(0), '0 %'],
    ['the fraction 0.000001', formatShare(0.000001), '<0.01 %'],
    ['the fraction 0.0004', formatShare(0.0004), '0.04 %'],
    ['the fraction 0.031', formatShare(0.031), '3.1 %'],
    ['the fraction 0.972', formatShare(0.972), '97 %'],
    ['the fraction 0.9998', formatShare(0.9998), '99.98 %'],
    ['the fraction 1', formatShare(1), '100 %'],
    ['0 bytes', formatBytes(0), '0 B'],
    ['1023 bytes', formatBytes(1023), '1,023 B'],
    ['1024 bytes', formatBytes(1024), '1 KiB'],
    ['1.5 * 1024^2 bytes', formatBytes(1.5 * 1024 ** 2), '1.5 MiB'],
    ['8 * 1024^3 bytes', formatBytes(8 * 1024 ** 3), '8 GiB'],
    ['a key count of 1', formatCount(1, 'key'), '1 key'],
    ['a key count of 2000', formatCount(2000, 'key'), '2,000 keys'],
  ])('prints %s as $2', (_, said, expected) => expect(said).toBe(expected));

  for (const { value, step, rounded } of [
    { value: 1249, step: 100, rounded: 1200 },
    { value: 0.29, step: 0.1, rounded: 0.3 },
    { value: 41.7, step: 100, rounded: 42 },
    { value: 1 / 330, step: 0.1, rounded: 0.003 },
    { value: 0, step: 100, rounded: 0 },
  ]) {
    it(`rounds ${value} to ${rounded}, using multiples of ${step} unless that would turn a non-zero value into 0`, () =>
      expect(roundNonZero(value, step)).toBe(rounded));
  }
});
