/** `bench check --ssh`: what `--endpoints local` gives, for the members on several hosts in one diagnosis. */
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { Typed } from './flags.ts';

export function examineOverSsh(_typed: Typed): Promise<Evidence> {
  throw new Error('not implemented');
}
