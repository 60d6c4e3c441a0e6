/** Identifies a build of quorumbench. Results and suites save it as `tool`. */
export interface Build {
  readonly name: string;
  readonly version: string;
  /** Abbreviated, and with `-dirty` for uncommitted changes. Absent if it was built outside a Git checkout, or before 1.0.0. */
  readonly commit?: string | undefined;
}

export function describeBuild({ name, version, commit }: Build): string {
  return commit === undefined ? `${name} ${version}` : `${name} ${version} (commit ${commit})`;
}
