/** The command blocks in the output of `bench fix restore`, found by what they run. */
export class RestoreSteps {
  readonly #blocks: readonly string[];

  constructor(printed: string) {
    const paragraphs = printed.split('\n\n').filter((paragraph) => paragraph.startsWith('   '));
    this.#blocks = paragraphs.map((paragraph) => paragraph.replace(/^ {3}/gm, '').trimEnd());
  }

  /** The members of the new cluster. */
  get members(): readonly string[] {
    return this.#blocks.flatMap((block) => /snapshot restore .* --name=(\S+)/.exec(block)?.[1] ?? []);
  }

  restoreOf(name: string): string {
    return this.block(new RegExp(`snapshot restore .* --name=${name} `));
  }

  get forcedSnapshot(): string {
    return this.block(/--force-new-cluster/);
  }

  get places(): string {
    return this.block(/^WAL=/m);
  }

  get recreate(): string {
    return this.block(/^mkdir -p "\$DATA\/member"/);
  }

  get swap(): string {
    return this.block(/^ls -d /);
  }

  /** The block may ask about this host, and about the members that are left out. */
  swapAnswering(answer: string): string {
    return `printf '${answer}\\n${answer}\\n' | { ${this.swap}; }`;
  }

  get rejoin(): string {
    return this.block(/^bench fix replace /);
  }

  block(pattern: RegExp): string {
    const block = this.#blocks.find((each) => pattern.test(each));
    if (block === undefined) throw new Error(`no block matches ${pattern}:\n${this.#blocks.join('\n\n')}`);
    return block;
  }
}
