import { expect, it } from 'vitest';
import { memberUsage } from '../../../src/bench/result/member-usage.ts';
import { sampleResult } from '../../tools/sample-result.ts';

it.each([10, 11, 12, 13, 14])(
  'the peak write IOPS of a member does not depend on when a 2 s write burst starts (here at %d s)',
  (start) => {
    const round = sampleResult('pass').rounds[0]!;
    const samples = Array.from({ length: 30 }, (_, second) => ({
      ...round.host.samples[0]!,
      atMs: 1e3 * second,
      diskWritesPerSec: [start, start + 1].includes(second) ? 1_000 : 0,
    }));
    const member = { ...round.server.series[0]!, host: { ...round.host, samples } };
    expect(memberUsage(round, member).writeIops?.peak).toBe(400);
  },
);
