/**
 * The cases of a test that finds more with more of them, as a count or a list: `few` by default, and `all` with
 * `CASES=full npm run verify`.
 */
export function cases<Cases>(few: Cases, all: Cases): Cases {
  return process.env['CASES'] === 'full' ? all : few;
}
