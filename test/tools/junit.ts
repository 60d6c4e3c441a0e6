/** Reads what `--junit` writes. */

/** `pass`, `failure`, `error` or `skipped`, by the name of each test case. */
export function junitCases(xml: string): Record<string, string> {
  const cases = [...xml.matchAll(/<testcase classname="[^"]*" name="([^"]*)"><([\w-]+)/g)];
  return Object.fromEntries(cases.map(([, name, element]) => [name!, element === 'system-out' ? 'pass' : element!]));
}
