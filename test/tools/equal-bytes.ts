/** A shortcut for equal byte arrays, which vitest would compare element by element (`setupFiles` in vitest.config.ts). */
import { expect } from 'vitest';

// Everything else falls through to vitest's own comparison.
expect.addEqualityTesters([
  (a: unknown, b: unknown) =>
    (a instanceof Uint8Array &&
      b instanceof Uint8Array &&
      a.constructor === b.constructor &&
      Buffer.compare(a, b) === 0) ||
    undefined,
]);
