/** `bench check --log`: what happened to a cluster, by its logs. */
import type { Unreadable } from '../archive/entry.ts';
import { Failure } from '../base/failure.ts';
import { readLogs } from '../collect/read-logs.ts';
import type { Evidence } from '../checks/evidence/evidence.ts';
import type { LogStory } from '../logs/story.ts';
import type { TypedFlags } from './flags.ts';
import { printLine, tellWaiting } from './output.ts';
import { withReadProgress } from './progress.ts';

const flagsForLogs: ReadonlySet<string> = new Set(['log', 'all', 'json', 'html', 'bundle', 'show-keys']);

export async function gatherLogs(flags: TypedFlags): Promise<Evidence> {
  const other = flags.names.find((name) => !flagsForLogs.has(name));
  if (other !== undefined)
    throw new Failure('USAGE', `--${other} cannot be combined with --log`, { remedy: 'omit one of the two flags' });
  return { kind: 'log', story: await storyOf(flags) };
}

/** What the files of `--log` tell. */
export function storyOf(flags: TypedFlags): Promise<LogStory> {
  if (flags.all('log').includes('-')) tellWaiting('the log');
  return withReadProgress((onBytes) => readLogs(flags.all('log'), onBytes, warnIncomplete));
}

export function warnIncomplete({ path, why }: Unreadable): void {
  printLine(`some logs may be missing, because ${path} cannot be read completely: ${why}`);
}
