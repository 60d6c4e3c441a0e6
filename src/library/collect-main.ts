/** The child process of `collect`. It takes the arguments of `bench check`, and prints the evidence. */
import { nowMs } from '../base/clock.ts';
import { withInputs } from '../cli/check-command.ts';
import { collectEvidence } from '../cli/check-sources.ts';
import { checkFlags } from '../cli/command-flags.ts';
import type { NamedCluster } from '../cli/connection-options.ts';
import { exitWith } from '../cli/exit.ts';
import { parseWords } from '../cli/flags.ts';
import { Interrupts } from '../cli/interrupts.ts';

const interrupts = new Interrupts(nowMs);
const args = process.argv.slice(2);

async function printEvidence(typed: NamedCluster): Promise<number> {
  process.stdout.write(JSON.stringify(await collectEvidence(typed, interrupts)));
  return 0;
}

await exitWith(
  () => withInputs({ ...parseWords(args, checkFlags), words: ['check', ...args] }, interrupts, printEvidence),
  interrupts,
);
