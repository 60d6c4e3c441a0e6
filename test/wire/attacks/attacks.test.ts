/**
 * Runs the attacks in scripts.ts against a server in a separate process. Each attack must get the expected response,
 * and must neither make the server hold much memory nor disturb a well-behaved client on another connection.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { HonestClient } from './honest-client.ts';
import { type Attack, quickAttacks, slowAttacks } from './scripts.ts';
import { type Report, Victim } from './victim.ts';

const mebibyte = 1024 * 1024;
const budgetBytes = 32 * mebibyte; // victim.mjs
/** Shorter and smaller than the defaults, so that the test is short. The limits of rates are the defaults. */
const limits = {
  connectionBytesMax: 8 * mebibyte,
  prefaceMs: 2_000,
  slowFrameMs: 1_500,
  slowRequestMs: 2_000,
  stalledReaderMs: 1_500,
};

let victim: Victim;
let before: Report;

beforeAll(async () => {
  victim = await Victim.start(limits);
  const warm = new HonestClient(victim.port);
  warm.start();
  await warm.stop();
  before = await victim.report();
});

afterAll(() => victim.stop());

/** All at once. */
async function withstand(attacks: readonly Attack[]): Promise<void> {
  const honest = new HonestClient(victim.port);
  honest.start();
  const answers = await Promise.all(attacks.map((attack) => attack.run(victim.port)));
  await honest.stop();
  expect(answers).toEqual(attacks.map((attack) => attack.answer));
  expect(honest.failures).toEqual([]);
  expect(honest.served).toBeGreaterThanOrEqual(3);
  const report = await victim.report();
  expect(victim.exitCode).toBeNull();
  expect(report.peak.budgetBytes).toBeLessThan(limits.connectionBytesMax + 8 * mebibyte);
  expect(report.peak.rssBytes - before.rssBytes).toBeLessThan(96 * mebibyte);
  expect(report.heldBytes - before.heldBytes).toBeLessThan(16 * mebibyte);
}

describe('our HTTP/2 server under attack', () => {
  it.each(
    quickAttacks.map(
      (attack) => [`"${attack.name}" (${attack.against.replace(/^(?=\d{4} )/, 'RFC ')})`, attack] as const,
    ),
  )('keeps serving other clients within bounded memory during the attack %s', (_, attack) => withstand([attack]));

  it(`withstands the slow attacks: ${slowAttacks.map((attack) => attack.name).join(', ')}`, () =>
    withstand(slowAttacks));

  it('has released all resources after the attacks', async () => {
    expect(budgetBytes).toBeGreaterThan(limits.connectionBytesMax);
    await expect.poll(async () => (await victim.report()).connectionsOpen).toBe(0);
    const report = await victim.report();
    expect(report.budgetBytes).toBe(0);
    expect(report.heldBytes - before.heldBytes).toBeLessThan(8 * mebibyte);
  });
});
