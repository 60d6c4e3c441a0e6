/** True in `npm run verify`. `if (isFullRun) it(...)` leaves a test out of `npm test` and `.ci/run` without skipping it. */
export const isFullRun = process.env['CASES'] === 'full';

/** The cases of a test that finds more with more of them, as a count or a list: `all` in a full run, and otherwise `few`. */
export function cases<Cases>(few: Cases, all: Cases): Cases {
  return isFullRun ? all : few;
}

/** Fresh in a full run. Otherwise it is fixed, so that a green run predicts the next one. */
export const seed = cases(1, Date.now() % 1e9);
