/** Checks the plan of the requests that workloads/kubernetes.yaml sends. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { boundOf, checkGuards } from '../../../src/bench/guards/preflight.ts';
import { Plan } from '../../../src/bench/plan/plan.ts';
import { quotaBytes } from '../../../src/bench/targets/member-arguments.ts';
import { withoutCompaction } from '../../../src/bench/workload/compaction.ts';
import { shortened } from '../../../src/bench/workload/shortened.ts';
import { parseExperiment } from '../../../src/bench/workload/workload-file.ts';
import type { Experiment, Workload } from '../../../src/bench/workload/workload.ts';

const text = readFileSync(new URL('../../../workloads/kubernetes.yaml', import.meta.url), 'utf8');
const none = { duration: null, rate: null, clients: null, connections: null, seed: null, quick: false };
const at = (nodes: number): Experiment =>
  parseExperiment(text, 'kubernetes.yaml', { ...none, set: [`nodes=${nodes}`] });
const guards = { parent: null, maxBytes: null };

/** At which seconds of the load the rare operations are due. */
function rareOf(workload: Workload): readonly string[] {
  const phase = workload.phases[1]!;
  const perSec = phase.arrival.model === 'open' ? phase.arrival.toPerSec : 0;
  const plan = new Plan(workload, phase, 1, utf8('/p/'));
  const found: string[] = [];
  for (let i = 0; i < (perSec * phase.durationMs!) / 1e3; i++) {
    const entry = phase.mix[plan.entry(i)]!;
    if (entry.op === 'compact') found.push(`compact at ${Math.round(i / perSec)}`);
    if (entry.op === 'range' && entry.limit > 0)
      found.push(`${entry.pages === true ? 'list' : 'page'} of ${entry.prefix} at ${Math.round(i / perSec)}`);
  }
  return found;
}

const lists = [125, 250].flatMap((second) => [`list of nodes at ${second}`, `list of pods at ${second}`]);

it.each([500, 1_000, 5_000])(
  'the Kubernetes workload for %d nodes has two rounds of lists and one compaction, and fits within the quota',
  (nodes) => {
    const { workload } = at(nodes);
    expect(rareOf(workload)).toEqual([...lists, 'compact at 300']);
    expect(boundOf({ ...guards, workload, disposable: true }, 30, quotaBytes)).toBeNull();
  },
);

it("the Kubernetes workload never compacts a user's existing cluster", () => {
  const whole = at(1_000);
  expect(() => checkGuards({ ...guards, workload: whole.workload, disposable: false })).toThrow(
    'this workload runs compactions',
  );
  const { workload, leftOut } = withoutCompaction(whole);
  checkGuards({ ...guards, workload, disposable: false });
  expect([rareOf(workload), leftOut]).toEqual([lists, [expect.stringContaining('compact')]]);
});

it('a shortened trial of the Kubernetes workload gets a proportional share of the list pages, and one compaction', () => {
  const { workload } = at(12_000);
  expect(rareOf(shortened(workload, 20_000))).toEqual([
    ...[3, 7, 10, 14, 17].map((second) => `page of pods at ${second}`),
    'compact at 18',
  ]);
});
