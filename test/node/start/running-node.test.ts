import { describe, expect, it } from 'vitest';
import type { Logger } from '../../../src/node/ports.ts';
import { type NodeEnd, type StartedNode, startRestartingNode } from '../../../src/node/start/running-node.ts';

const quiet = (): void => {};
const logger: Logger = { debug: quiet, info: quiet, warn: quiet, error: quiet, fatal: quiet };

/** Starts one node after the other, and says what happens. */
class Starts {
  readonly events: string[] = [];
  /** Ends the node that was started last. */
  end: (end: NodeEnd) => void = quiet;
  #count = 0;
  readonly #outdatedFirst: number;
  readonly #failsAt: number;

  constructor({ outdatedFirst = 0, failsAt = Infinity } = {}) {
    this.#outdatedFirst = outdatedFirst;
    this.#failsAt = failsAt;
  }

  readonly next = async (): Promise<StartedNode> => {
    const number = ++this.#count;
    this.events.push(`start ${number}`);
    if (number >= this.#failsAt) throw new Error('no room');
    const ended = new Promise<NodeEnd>((resolve) => (this.end = resolve));
    const { end } = this;
    const stop = async (): Promise<void> => {
      this.events.push(`stop ${number}`);
      end({ kind: 'stopped' });
    };
    return { isOutdated: number <= this.#outdatedFirst, ended, stop };
  };
}

describe('a member that receives a Raft snapshot', () => {
  it('restarts in-process as often as needed before it serves, if snapshots arrive during startup', async () => {
    const starts = new Starts({ outdatedFirst: 2 });
    const node = await startRestartingNode(starts.next, logger);
    expect(starts.events).toEqual(['start 1', 'stop 1', 'start 2', 'stop 2', 'start 3']);
    await node.stop();
    expect(await node.ended).toEqual({ kind: 'stopped' });
  });

  it('restarts in-process if it was already serving, and keeps running until it is stopped', async () => {
    const starts = new Starts();
    const node = await startRestartingNode(starts.next, logger);
    starts.end({ kind: 'outdated' });
    await expect.poll(() => starts.events).toEqual(['start 1', 'stop 1', 'start 2']);
    await node.stop();
    expect(await node.ended).toEqual({ kind: 'stopped' });
    expect(starts.events.at(-1)).toBe('stop 2');
  });

  it('reports a failure when it cannot restart from the snapshot', async () => {
    const starts = new Starts({ failsAt: 2 });
    const node = await startRestartingNode(starts.next, logger);
    starts.end({ kind: 'outdated' });
    expect(await node.ended).toMatchObject({ kind: 'failed', error: { message: 'no room' } });
    await node.stop();
  });
});
