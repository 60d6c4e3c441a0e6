/**
 * The number of cases for a test that finds more with more of them: `few` by default, and `all` with
 * `CASES=full npm run verify`.
 */
export function cases(few: number, all: number): number {
  return process.env['CASES'] === 'full' ? all : few;
}
