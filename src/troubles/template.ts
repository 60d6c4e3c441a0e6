/**
 * Renders the templates of `troubles/text`, which hold the sentences of checks and repairs.
 *
 * | Syntax             | Result                                                                                            |
 * | ------------------ | ------------------------------------------------------------------------------------------------- |
 * | `{name}`           | The value. A list becomes `a, b and c`, and an object its `name`.                                 |
 * | `{tookMs}`         | A number is formatted by the end of its name: `ms`, `bytes`, `share`, `perSec`, or else as 1,234. |
 * | `{keys\|key\|keys}` | The first form for 1, `true` or a list of one, and the second form otherwise.                     |
 * | `[ ({why})]`       | Omitted if a value inside is null, undefined, empty text or an empty list.                        |
 */
import { formatDurationMs } from '../base/duration.ts';
import { formatBytes, formatList, formatNumber, formatPerSecond, formatShare } from '../base/figures.ts';

type Named = string | { readonly name: string };
export type Value = Named | readonly Named[] | number | boolean;

type Values<Required extends string, Optional extends string> = Readonly<
  Record<Required, Value> & Partial<Record<Optional, Value | null | undefined>>
>;

export const placeholder = /\{(\w+)(?:\|([^|{}]*)\|([^|{}]*))?\}/g;
export const optionalPart = /\[([^[\]]*\{\w[^[\]]*)\]/g;

/** `npm run troubles` derives the type arguments from the text, so that a missing value is a type error. */
export function template<Required extends string, Optional extends string = never>(
  text: string,
): (values: Values<Required, Optional>) => string {
  return (values: Readonly<Record<string, Value | null | undefined>>) => {
    const isComplete = (part: string): boolean =>
      [...part.matchAll(placeholder)].every(([, name]) => !isEmpty(values[name!]));
    // Values are inserted last and in one pass, so that brackets and braces in a user's text stay text.
    return text
      .replace(optionalPart, (_, part: string) => (isComplete(part) ? part : ''))
      .replace(placeholder, (_, name: string, one: string | undefined, other: string) => {
        const value = values[name]!;
        return one === undefined ? format(name, value) : isSingular(value) ? one : other;
      });
  };
}

function isList(value: Value): value is readonly Named[] {
  return Array.isArray(value);
}

function isEmpty(value: Value | null | undefined): boolean {
  return value === null || value === undefined || value === '' || (isList(value) && value.length === 0);
}

function isSingular(value: Value): boolean {
  return isList(value) ? value.length === 1 : typeof value === 'number' ? value === 1 : value !== false;
}

const units = [
  [/(^m|M)s$/, formatDurationMs],
  [/(^b|B)ytes$/, formatBytes],
  [/(^s|S)hare$/, formatShare],
  [/(^p|P)erSec$/, formatPerSecond],
] as const;

function format(name: string, value: Value): string {
  if (isList(value)) return formatList(value.map((item) => format(name, item)));
  if (typeof value === 'number') return (units.find(([unit]) => unit.test(name))?.[1] ?? formatNumber)(value);
  return typeof value === 'object' ? value.name : String(value);
}
