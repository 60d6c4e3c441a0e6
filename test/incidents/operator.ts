/** Somebody who does what an answer says: he runs its commands as they are printed, and does what its comments say. */
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { sleep } from '../../src/base/clock.ts';
import { readHandLine } from '../tools/hand-lines.ts';
import { type Member, top } from './member.ts';
import type { Scene } from './scene.ts';

export class Operator {
  /** The members whose data he has moved away. */
  readonly emptied: string[] = [];
  readonly #scene: Scene;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** Returns the line that has failed, with its error; null if none has. */
  async follow(lines: readonly string[]): Promise<string | null> {
    for (const line of lines) {
      const [, names = '', words = ''] = /^# on (.*?): (.*)$/.exec(line) ?? [];
      const members = this.#scene.members.filter(({ name }) => names.split(/, | and /).includes(name));
      try {
        if (!line.startsWith('#')) await this.#type(line);
        for (const member of members) await this.#obey(member, words);
      } catch (thrown) {
        return `${line}: ${String(thrown).trim().split('\n').at(-1)}`;
      }
    }
    return null;
  }

  async #obey(member: Member, words: string): Promise<void> {
    const { tool, movesData, flags } = readHandLine(words);
    if ((tool === null && !movesData && flags === null) || /\bif\b/i.test(words.split('its data')[0]!)) return;
    await member.stop();
    if (tool !== null) await this.#type(tool.replace('DIR', member.dataDirectory).replace('SNAPSHOT', 'snapshot.db'));
    if (movesData) {
      member.wipe();
      this.emptied.push(member.name);
    }
    if (flags === null) return;
    const pairs = flags.map((flag) => /^--([^=]+)=?(.*)$/.exec(flag)!);
    member.start({ flags: Object.fromEntries(pairs.map(([, name, value]) => [name!, value || 'true'])) });
  }

  /** As the answer says, a command that times out or finds the cluster unhealthy is repeated, and a learner must catch up. */
  async #type(line: string): Promise<void> {
    const { release, login } = this.#scene;
    const env = { PATH: `${dirname(release.etcdctl)}:${process.env['PATH']}`, ETCDCTL_API: '3' };
    for (let left = 3; ; left--) {
      try {
        await promisify(execFile)('sh', ['-c', line], {
          env: { ...env, ...login },
          cwd: top,
          timeout: 20_000,
        });
        return;
      } catch (thrown) {
        if (
          left === 0 ||
          !/timed out|deadline exceeded|no leader|unhealthy cluster|in sync with leader/.test(String(thrown))
        )
          throw thrown;
        await sleep(5_000);
      }
    }
  }
}
