/** The schema of `watchers` in a workload file, its rules and its value. */
import { z } from 'zod';
import { called, durationFrom, fields, mustBe, orNull, type SizeSpec, whole } from './schema-values.ts';
import type { OperationKind } from './mix-schema.ts';
import { leastBytes } from './workload.ts';
import type { WorkloadFile } from './workload-schema.ts';

const watchesMax = 100_000;
/** Each has a connection of its own. */
const streamsMax = 10_000;
/** In `Watchers`: each value begins with its time. */
export const stampBytes = 8;
const watchesPerStream = 10;
export const writes: ReadonlySet<OperationKind> = new Set(['put', 'create', 'txn', 'update'] as const);

export const watchers = fields({
  count: whole(1, watchesMax).describe('Number of watches on each watched prefix.'),
  streams: whole(1, streamsMax)
    .optional()
    .describe('Number of watch streams, each with its own connection. Defaults to one stream per ten watches.'),
  idleStreams: whole(0, streamsMax)
    .optional()
    .describe('Number of additional streams, each with its own connection and one watch that never receives an event.'),
  prefixes: orNull(
    z
      .array(z.string(mustBe('the name of a prefix')), mustBe('a list of names, such as [pods, nodes]'))
      .min(1, mustBe('a list of at least one name')),
  ).describe('The entries of "prefixes" to watch. Defaults to all keys of the run.'),
  prevKv: z
    .boolean(mustBe('true or false'))
    .default(false)
    .describe('Include the previous value of the key in each event, as Kubernetes does.'),
  progress: called(
    'progressMs',
    orNull(durationFrom(10, '10ms')).describe(
      'Interval between progress requests on each stream. The Kubernetes API server sends such requests to serve consistent reads from its cache.',
    ),
  ),
}).describe('Clients that watch keys during the load, to measure event latency and detect lost events.');

type WatchersFile = z.output<typeof watchers>;
type Path = readonly (string | number)[];
type Report = (path: Path, message: string) => void;

/** Reports what is wrong between `watchers` and the other fields. */
export function checkWatchers(file: WorkloadFile, report: Report): void {
  const { watchers, phases, thresholds } = file;
  if (watchers === undefined) {
    if (thresholds.maxEventP99Ms !== undefined)
      report(['thresholds', 'maxEventP99'], 'requires watchers, because it limits the latency of watch events');
    return;
  }
  const { streams = 1, count, prefixes } = watchers;
  const watches = count * (prefixes?.length ?? 1);
  if (watches > watchesMax)
    report(['watchers', 'count'], `must be at most ${watchesMax}, summed over all watched prefixes`);
  if (streams > watches) report(['watchers', 'streams'], `must be at most the number of watches (${watches})`);
  if (!phases.some(({ warmUp, mix }) => !warmUp && mix.some(({ op }) => writes.has(op))))
    report(['watchers'], 'requires an operation that writes keys, or there are no events to watch');
  const known = Object.keys(file.prefixes);
  prefixes?.forEach((name, i) => {
    const allowed = known.length === 0 ? 'defined under "prefixes"' : `one of ${known.join(', ')}`;
    if (!known.includes(name)) report(['watchers', 'prefixes', i], `must be ${allowed}`);
    if (prefixes.indexOf(name) < i)
      report(['watchers', 'prefixes', i], 'is listed twice: raise watchers.count instead');
  });
  checkValues(file.values, ['values', 'size'], report);
  for (const name of known) checkValues(file.prefixes[name]!.values, ['prefixes', name, 'values', 'size'], report);
}

function checkValues(size: SizeSpec, path: Path, report: Report): void {
  if (leastBytes(size) >= stampBytes) return;
  report(path, `must be at least ${stampBytes}B with watchers, because each value starts with a timestamp`);
}

/** Ten watches on a stream, unless the file says how many streams there are. */
export function streamsFor({ count, prefixes }: Pick<WatchersFile, 'count' | 'prefixes'>): number {
  return Math.min(streamsMax, Math.ceil((count * (prefixes?.length ?? 1)) / watchesPerStream));
}
