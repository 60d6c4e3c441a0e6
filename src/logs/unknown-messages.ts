/** Warnings and errors that no finder looks for: those of which a file of `troubles` tells, and those that nobody knows. */
import { meaningOf } from '../troubles/meanings.ts';
import { troubles } from '../troubles/table.gen.ts';
import { fullDisk } from './disk-errors.ts';
import type { EtcdLine } from './etcd-line.ts';
import type { Facts } from './messages.ts';

/**
 * `trouble`: the name is its id. `sign`: something is wrong with a start, if it does not get on; the name is the id of the trouble, or ''.
 * `unknown-…`: the name is the kind of message. `why` is the error, and for an unknown one the message too.
 */
export type UnknownKind = 'trouble' | 'sign' | 'unknown-warning' | 'unknown-error';

/** Null if the message is harmless, or others tell the same better. */
function kindOf(message: string, level: string): UnknownKind | null {
  if ((level !== 'warn' && level !== 'error') || message === '') return null;
  const meaning = meaningOf(message);
  if (meaning === null) return level === 'warn' ? 'unknown-warning' : 'unknown-error';
  if (meaning.how === 'tells') return 'trouble';
  if (meaning.how === 'by-error') return 'sign';
  return meaning.trouble !== null && troubles[meaning.trouble].effect === 'does-not-start' ? 'sign' : null;
}

/** Whether the fields of such a line are needed. */
export function isUnclear(message: string, level: string): boolean {
  return kindOf(message, level) !== null;
}

/** For lines of which `readMessage` says nothing. */
export function readUnclear(line: EtcdLine): { readonly kind: UnknownKind; readonly facts: Facts } | null {
  const { level, message, fields } = line;
  const kind = kindOf(message, level);
  if (kind === null) return null;
  const error = typeof fields['error'] === 'string' ? fields['error'] : '';
  const quote = (error === '' ? message : `${message}: ${error}`).slice(0, quoteCharsMax);
  // Text logs have no error field: the error is part of the message.
  const why = error || (fullDisk.exec(message)?.[0] ?? '');
  if (kind === 'trouble') return { kind, facts: { name: meaningOf(message)!.trouble!, why } };
  if (kind === 'sign') return { kind, facts: { name: meaningOf(message)!.trouble ?? '', why: quote } };
  return { kind, facts: { name: message.replace(variable, '…'), why: quote } };
}

/** Ids, addresses, times and the like, which differ from line to line. */
const variable = /\S*\d\S*/g;
/** Nobody reads more of it. */
const quoteCharsMax = 300;
