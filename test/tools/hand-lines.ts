/** What a comment of a printed repair tells somebody to do on the machine of a member. */
export interface HandLine {
  /** A command to run there. */
  readonly tool: string | null;
  readonly copiesData: boolean;
  readonly movesData: boolean;
  /** Those to start etcd with; null if it is not to be started. */
  readonly flags: readonly string[] | null;
}

export function readHandLine(words: string): HandLine {
  const [, start] = /\bstart (?:etcd|it)\b(.*)$/.exec(words) ?? [];
  const flags = start === undefined ? null : (start.split(' without ')[0]!.match(/--[\w-]+(=[^\s']+)?/g) ?? []);
  return {
    tool: /\brun (.*)$/.exec(words)?.[1] ?? null,
    copiesData: /\bcopy its data\b/.test(words),
    movesData: /\bmove (away its data|its data directory away)\b/.test(words),
    flags,
  };
}
