/**
 * Lets an interrupted repair resume. The plan stays on the operator's machine, because a host must not decide what runs as root on
 * the others. The hosts only get a marker, which keeps other repairs out until this one has finished.
 */
import { createHash } from 'node:crypto';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { shellLine } from '../../base/shell-line.ts';
import type { RepairStep } from '../../checks/repairs/repair.ts';
import { toolVersion } from '../../base/files.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import { refused } from '../procedure.ts';
import { writeAtomically } from '../saved-copy.ts';
import type { RepairHosts } from './hosts.ts';

const marker = '/var/lib/quorumbench-repair';

interface Saved {
  /** The steps are internal, so only the same version reads them. */
  readonly version: string;
  readonly steps: readonly RepairStep[];
}

export class Journal {
  /** Private, because a restore keeps all keys here. */
  readonly directory: string;
  readonly #hosts: RepairHosts;
  readonly #command: string;

  /** `command` identifies the repair. */
  constructor(hosts: RepairHosts, command: readonly string[]) {
    const state = process.env['XDG_STATE_HOME'] || join(homedir(), '.local/state');
    this.#hosts = hosts;
    this.#command = shellLine(command);
    this.directory = join(
      state,
      'quorumbench',
      `repair-${createHash('sha256').update(this.#command).digest('hex').slice(0, 16)}`,
    );
  }

  /** The remaining steps of this repair; null if it has not begun. Throws a Failure if another one is unfinished. */
  async unfinished(): Promise<readonly RepairStep[] | null> {
    const commands = (await this.#onAll([`{ test ! -e ${marker} || cat ${marker}; }`])).filter(Boolean);
    if (commands.length === 0) return null;
    const saved = await readFile(this.#plan, 'utf8')
      .then((json) => JSON.parse(json) as Saved)
      .catch(() => null);
    const other = commands.find((command) => command !== this.#command);
    if (other === undefined && saved?.version === toolVersion()) return saved.steps;
    throw refused(text.unfinished({ command: other ?? this.#command }), text.unfinishedRemedy({ marker }));
  }

  async begin(steps: readonly RepairStep[]): Promise<void> {
    await this.save(steps);
    await this.#onAll([`${shellLine(['printf', '%s\\n', this.#command])} >${marker}`, `sync -f ${marker}`]);
  }

  async save(steps: readonly RepairStep[]): Promise<void> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    await rm(`${this.#plan}.part`, { force: true });
    await writeAtomically(
      this.#plan,
      [Buffer.from(JSON.stringify({ version: toolVersion(), steps } satisfies Saved))],
      () => {},
    );
  }

  async finish(): Promise<void> {
    await this.#onAll([`rm -f ${marker}`]);
    await this.discard();
  }

  discard(): Promise<void> {
    return rm(this.directory, { recursive: true, force: true });
  }

  get #plan(): string {
    return join(this.directory, 'plan.json');
  }

  #onAll(lines: readonly string[]): Promise<string[]> {
    return Promise.all(this.#hosts.sites.map(({ name }) => this.#hosts.run(name, lines)));
  }
}
