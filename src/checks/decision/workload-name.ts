/** Names a workload with its overrides, because a verdict on a changed workload does not apply to the original. */
import type { Workload } from '../../bench/workload/workload.ts';
import { text } from '../../troubles/text/workload-name.gen.ts';

/** These change neither the intensity of the load nor its thresholds. */
const neutral =
  /^--(?:duration|seed) |^--set (?:name|description|seed|rounds|shorten|flags|phases\[\d+\]\.duration)[.=]/;
const fixedRate = /^--rate (\d+)$/;
const changesLengthMax = 30;

/** `m`, `m at 500/s`, `m with values.size=4KiB` or `m (modified)`. */
export function workloadName({ name }: Workload, overrides: readonly string[]): string {
  const [rate] = overrides.flatMap((flag) => fixedRate.exec(flag)?.[1] ?? []);
  const changes = overrides
    .filter((flag) => !neutral.test(flag) && !fixedRate.test(flag))
    .map((flag) => flag.replace(/^--set /, ''))
    .join(', ');
  // In a headline, a colon introduces the cause.
  if (changes.length > changesLengthMax || changes.includes(':')) return text.modified({ name });
  return text.changed({ name, ratePerSec: rate === undefined ? null : Number(rate), changes: changes || null });
}
