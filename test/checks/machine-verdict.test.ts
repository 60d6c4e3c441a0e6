import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { machineChecks } from '../../src/checks/machine/machine-checks.ts';
import { profiles } from '../../src/checks/profiles.ts';
import { testDisk } from '../../src/collect/disk-test.ts';
import { hostFacts } from '../../src/collect/host-facts.ts';
import { createHostSampler } from '../../src/metrics/host-sampler.ts';
import { judgeMachine } from '../tools/judges.ts';
import { machineCases, ready } from './machine-cases.ts';

describe('the readiness check of a host', () => {
  it('is READY when the host sustains the load', () => {
    expect(judgeMachine(ready)).toMatchObject({ verdict: 'READY', exitCode: 0, causes: [] });
  });

  it.each(machineCases)(
    'gives the verdict $verdict for the simulated host that $what',
    ({ verdict, says, evidence }) => {
      const judged = judgeMachine(evidence);
      expect(judged.verdict).toBe(verdict);
      expect(judged.causes.flatMap(({ explains }) => explains).sort()).toEqual([...says].sort());
    },
  );

  it('is tested with at least one failing case for every check', () => {
    const failed = new Set(machineCases.flatMap(({ says }) => says));
    expect(
      machineChecks(profiles.etcd)
        .map(({ id }) => id)
        .filter((id) => !failed.has(id)),
    ).toEqual([]);
  });

  it('measures the disk with sequential appends and fsyncs', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'qb-disk-'));
    try {
      const path = join(folder, 'file');
      const seen: number[] = [];
      const windows = await testDisk({
        path,
        windows: 2,
        windowMs: 20,
        sampler: await createHostSampler(null),
        signal: new AbortController().signal,
        onWindow: (nth) => seen.push(nth),
      });
      expect(seen).toEqual([1, 2]);
      expect((await stat(path)).size).toBe(64 * 1024 * 1024);
      for (const { syncsPerSec, p99Ms, maxMs } of windows) {
        expect(syncsPerSec).toBeGreaterThan(0);
        expect(p99Ms).toBeGreaterThan(0);
        expect(maxMs).toBeGreaterThanOrEqual(p99Ms);
      }
      expect((await hostFacts(folder)).freeBytes).toBeGreaterThan(0);
    } finally {
      await rm(folder, { recursive: true });
    }
  });
});
