/** Quoting and indentation mistakes that put quotes, a comment or further settings into a value. */
import { text } from '../../troubles/text/config.gen.ts';

/** Describes the mistake without repeating the value; null if there is none. */
export function quotingMistake(value: string): string | null {
  const next = /\s(--[a-z][a-z-]+|ETCD_[A-Z_]+(?==))/.exec(value)?.[1];
  if (next !== undefined) return text.quoting.merged({ next });
  if (/\s#/.test(value)) return text.quoting.comment;
  return /^(["']).*\1$/.test(value) ? text.quoting.quotes : null;
}
