/**
 * Simulates a power loss at any moment. The next startup must recover every acknowledged entry, and no entry that was
 * never appended.
 */
import { describe, expect, it } from 'vitest';
import { createRandom } from '../../../src/base/random.ts';
import { messageOf } from '../../../src/base/failure.ts';
import { openLogStore } from '../../../src/node/disk/wal-log-store.ts';
import { recoverLog } from '../../../src/node/disk/wal-recovery.ts';
import type { RestoredLog } from '../../../src/node/log-store.ts';
import { cases } from '../../tools/cases.ts';
import { LogRun, directories } from './log-run.ts';
import { MemoryFiles, type DiskImage } from './memory-files.ts';
import { PowerLoss } from './power-loss.ts';

const segmentBytes = 4096;
const logger = { debug: () => {}, warn: () => {} };

function recovered(image: DiskImage): RestoredLog | null {
  return recoverLog({ files: new MemoryFiles(image), ...directories, logger })?.restored ?? null;
}

function check(run: LogRun, found: RestoredLog | null, at: number): void {
  const problem = run.problemOf(found, run.markAt(at));
  if (problem !== null) throw new Error(problem);
}

/** Starts on `image`. Lets the power fail at every moment of that start, and starts again. */
async function startAgain(run: LogRun, image: DiskImage, at: number, seed: number): Promise<number> {
  const files = new MemoryFiles(image, seed);
  const { log, restored } = await openLogStore({ ...run.options(segmentBytes), files });
  await log.close();
  check(run, restored, at);
  const random = createRandom(seed);
  const disk = new PowerLoss(image);
  let states = 0;
  for (const event of files.events) {
    disk.happened(event);
    check(run, recovered(disk.image(random)), at);
    states++;
  }
  expect(recovered(files.image())).toEqual({ ...restored, existed: true });
  return states;
}

async function checkRun(seed: number, imagesPerEvent: number): Promise<number> {
  const run = new LogRun(new MemoryFiles(new Map(), seed), seed);
  await run.live(60, segmentBytes, 25, seed % 2 === 0);
  expect([run.failures, run.files.violations]).toEqual([[], []]);
  const random = createRandom(seed);
  const disk = new PowerLoss();
  let states = 0;
  for (const [at, event] of run.files.events.entries()) {
    disk.happened(event);
    for (let i = 0; i < imagesPerEvent; i++, states++) {
      const image = disk.image(random);
      const where = `seed ${seed}, after event ${at} (${event.kind})`;
      try {
        check(run, recovered(image), at + 1);
        if (states % 40 === 0) states += await startAgain(run, image, at + 1, seed);
      } catch (error) {
        throw new Error(`${where}: ${messageOf(error)}`, { cause: error });
      }
    }
  }
  return states;
}

describe('after a power loss, the WAL has every acknowledged entry and none that was never appended', () => {
  const imagesPerEvent = cases(2, 6);

  it.each(Array.from({ length: cases(4, 10) }, (_, i) => i + 1))(
    'in a simulated run with the random seed %i',
    async (seed) => {
      expect(await checkRun(seed, imagesPerEvent)).toBeGreaterThanOrEqual(150 * imagesPerEvent);
    },
  );
});
