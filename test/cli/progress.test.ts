import { describe, expect, it } from 'vitest';
import type { LoadProgress } from '../../src/bench/load/progress-report.ts';
import { describe as words, Progress } from '../../src/cli/progress.ts';

const progress: LoadProgress = {
  phase: 'load',
  warmUp: false,
  fraction: 0.426,
  completed: 1_000,
  errors: 0,
  ratePerSec: 14_998.4,
  latencyP99Ms: 3.14159,
};

function sink(redraws: boolean) {
  const written: string[] = [];
  const clock = { ms: 0 };
  const subject = new Progress({ redraws, columns: 200, write: (text) => void written.push(text) }, () => clock.ms);
  return { written, clock, subject };
}

describe('the progress display', () => {
  it.each([
    { label: 'a running load', changed: {}, text: ' 43 %  load  14,998/s  p99 3.14 ms' },
    {
      label: 'a load with a known remaining time',
      changed: { leftMs: 31_000 },
      text: ' 43 %  load  14,998/s  p99 3.14 ms  40 s left',
    },
    { label: 'a load with one error', changed: { errors: 1 }, text: ' 43 %  load  14,998/s  p99 3.14 ms  1 error' },
    {
      label: 'a finished warm-up',
      changed: { warmUp: true, fraction: 1 },
      text: '100 %  load (warm-up)  14,998/s  p99 3.14 ms',
    },
    {
      label: 'a load without any response yet',
      changed: { latencyP99Ms: null, ratePerSec: 0, fraction: 0 },
      text: '  0 %  load  0/s  p99 -',
    },
  ])('formats $label as $text', ({ changed, text }) => expect(words({ ...progress, ...changed })).toBe(text));

  it('prints a line every five seconds when the output is not a terminal', () => {
    const { written, clock, subject } = sink(false);
    for (clock.ms = 0; clock.ms <= 11_000; clock.ms += 250) subject.update('etcd', progress);
    expect(written).toEqual(Array.from({ length: 3 }, () => 'etcd   43 %  load  14,998/s  p99 3.14 ms\n'));
    subject.status('removing');
    subject.clear();
    expect(written).toHaveLength(3);
  });

  it('redraws its status line on a terminal, and clears it before it prints a permanent line', () => {
    const { written, subject } = sink(true);
    subject.status('connecting');
    subject.line('a note');
    expect(written.slice(1)).toEqual(['\r\x1b[K', 'a note\n']);
    subject.clear();
    expect(written).toHaveLength(3);
    subject.status('removing keys');
    subject.clear();
    expect(written.slice(3)).toEqual(['\rremoving keys\x1b[K', '\r\x1b[K']);
  });
});
