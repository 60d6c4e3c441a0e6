/** `bench check --log`: what happened to a cluster, by its logs. */
import type { Unreadable } from '../archive/entry.ts';
import { readLogs } from '../collect/read-logs.ts';
import type { LogStory } from '../logs/story.ts';
import type { TypedFlags } from './flags.ts';
import { printLine, tellWaiting } from './output.ts';
import { withReadProgress } from './progress.ts';

/** What the files of `--log` tell. */
export function storyOf(flags: TypedFlags): Promise<LogStory> {
  if (flags.all('log').includes('-')) tellWaiting('the log');
  return withReadProgress((onBytes) => readLogs(flags.all('log'), onBytes, warnIncomplete));
}

export function warnIncomplete({ path, why }: Unreadable): void {
  printLine(`some logs may be missing, because ${path} cannot be read completely: ${why}`);
}
