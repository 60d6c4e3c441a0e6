/** `bench fix restore`: of a snapshot, or of the data directories that are left. */
import { ExitCode } from '../base/failure.ts';
import { isBareDirectory } from '../collect/backup.ts';
import { writeCopy } from '../fix/forced-copy.ts';
import { restoreInstructions } from '../fix/restore.ts';
import { wayBack } from '../fix/restore-directories.ts';
import { printable } from '../report/text.ts';
import { isAgreed, print } from './fix-dialog.ts';
import type { TypedFlags } from './flags.ts';
import type { Interrupts } from './interrupts.ts';

/** Returns the exit code. */
export async function fixRestore(paths: readonly string[], flags: TypedFlags, interrupts: Interrupts): Promise<number> {
  const request = { members: flags.text('initial-cluster'), now: new Date() };
  const { words, copy, steps } =
    paths.length > 1 || (await isBareDirectory(paths[0]!))
      ? await wayBack(paths, request)
      : { words: [], copy: null, steps: await restoreInstructions({ ...request, path: paths[0]! }) };
  for (const paragraph of words) print('', paragraph);
  if (copy !== null) {
    if (!(await isAgreed(flags))) return ExitCode.pass;
    interrupts.watch();
    if (!(await writeCopy(copy, interrupts.stop).finally(() => interrupts.release()))) {
      print('', 'Interrupted. Nothing was changed.');
      return ExitCode.interrupted;
    }
  }
  process.stdout.write(printable(words.length > 0 ? `\n${steps}` : steps));
  return ExitCode.pass;
}
