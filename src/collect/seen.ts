/** Evidence that may be missing, with the reason. A check that needs it is skipped for that reason. */
import { formatList } from '../base/figures.ts';

/** The value, or why it is unknown. */
export type Seen<T> =
  | {
      readonly value: T;
      readonly missing: null;
      /** Of whom it is not known, if it is known of others. */
      readonly except?: string;
    }
  | {
      readonly value: null;
      readonly missing: string;
      /** How to get it. */
      readonly remedy?: string;
    };

export function found<T>(value: T): Seen<T> {
  return { value, missing: null };
}

/** For what is known of others than these. */
export function foundExcept<T>(
  value: T,
  silent: readonly { readonly name: string; readonly missing: string }[],
): Seen<T> {
  const except = formatList(silent.map(({ name, missing }) => `${name} (${missing})`));
  return silent.length === 0 ? found(value) : { value, missing: null, except };
}

export function unseen(missing: string): { readonly value: null; readonly missing: string } {
  return { value: null, missing };
}

/** For a value that is null if it is unknown. */
export function known<T>(value: T | null | undefined, missing: string): Seen<T> {
  return value === null || value === undefined ? unseen(missing) : found(value);
}
