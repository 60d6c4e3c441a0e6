/** One run of `bring-back`: owners first, then the restart of the controller manager, then their dependents. */
import { formatCount } from '../../base/figures.ts';
import type { Client } from '../../client/client.ts';
import { clusterAt, type Past } from './key-store.ts';
import { coreRootOf } from './object-keys.ts';
import { keysToCompare, type Obstacle } from './obstacles.ts';
import { restartWords } from './plan-words.ts';
import { type Lost, lostOf, planFor } from './plan.ts';
import type { Former } from './present-objects.ts';
import { batchesOf, putBack, written } from './put-back.ts';
import type { WriteQuota } from './quota.ts';
import { awaitRestart, controllerManagerOf } from './restart.ts';
import { select } from './subject.ts';

interface Request {
  readonly subject: string;
  readonly past: Past;
  readonly client: Client;
  /** The user says that the controller manager has restarted since the deletion. */
  readonly isRestarted: boolean;
}

interface Context {
  /** Prints words that stay. */
  readonly say: (words: string) => void;
  /** Shows how far it is. */
  readonly tell: (words: string) => void;
  readonly waitMsMax: number;
  readonly stop: AbortSignal;
  readonly quota: WriteQuota;
}

/** Each key that the cluster lacked is in one of `first`, `afterRestart`, `back` and `away`. */
export class Recovery {
  /** How many keys the past has of the subject. */
  readonly formerCount: number;
  first: readonly Lost[] = [];
  afterRestart: readonly Lost[] = [];
  back: Lost[] = [];
  readonly away = new Map<Lost, Obstacle>();
  readonly #client: Client;
  readonly #former: Former;

  private constructor(client: Client, formerCount: number, former: Former) {
    this.#client = client;
    this.formerCount = formerCount;
    this.#former = former;
  }

  /** Changes nothing. Reads all that it needs of the past, which may be compacted a moment later. */
  static async plan({ subject, past, client, isRestarted }: Request): Promise<Recovery> {
    const { count, lacking } = await select(subject, past, clusterAt(client, 0));
    const lost = lacking.map(lostOf);
    const roots = new Set(lost.flatMap(({ place }) => (place === null ? [] : [place.root, coreRootOf(place)])));
    const keys = roots.size === 0 ? [] : await past.keys([...roots].map((root) => `${root}/`));
    const recovery = new Recovery(client, count, { keys, values: await past.read(keysToCompare(lost, keys)) });
    await recovery.#plan(lost, isRestarted);
    return recovery;
  }

  get left(): readonly Lost[] {
    return [...this.first, ...this.afterRestart];
  }

  /** Leaves keys if it is stopped, or sees no restart. */
  async carryOut(context: Context): Promise<void> {
    await this.#putFirst(context);
    if (context.stop.aborted || this.afterRestart.length === 0 || !(await this.#isRestarted(context))) return;
    // Controllers have made dependents anew meanwhile, and may have deleted encrypted ones, whose owners nobody could see.
    const present = await this.#plan([...this.afterRestart, ...this.back.filter(isEncrypted)], true);
    for (const lost of present) if (!isEncrypted(lost)) this.away.set(lost, written);
    const again = new Set([...this.first, ...this.away.keys()]);
    this.back = this.back.filter((lost) => !again.has(lost));
    await this.#putFirst(context);
  }

  /** Returns those that the cluster has by now. */
  async #plan(lost: readonly Lost[], isRestarted: boolean): Promise<readonly Lost[]> {
    const { first, afterRestart, away } = await planFor(lost, this.#former, clusterAt(this.#client, 0));
    [this.first, this.afterRestart] = isRestarted ? [[...first, ...afterRestart], []] : [first, afterRestart];
    for (const [each, obstacle] of away) this.away.set(each, obstacle);
    const planned = new Set(this.left);
    return lost.filter((each) => !planned.has(each) && !away.has(each));
  }

  async #putFirst({ tell, stop, quota }: Context): Promise<void> {
    for (const batch of batchesOf(this.first)) {
      if (stop.aborted) return;
      tell(`${formatCount(this.first.length, 'key')} to put back`);
      const away = await quota.within(batch, stop, () => putBack(this.#client, batch));
      if (away === null) return;
      for (const [lost, obstacle] of away) this.away.set(lost, obstacle);
      this.back.push(...batch.filter((lost) => !this.away.has(lost)));
      this.first = this.first.slice(batch.length);
    }
  }

  async #isRestarted({ say, tell, waitMsMax, stop }: Context): Promise<boolean> {
    const holder = (): Promise<string | null> => controllerManagerOf(this.afterRestart[0]!, clusterAt(this.#client, 0));
    const before = await holder();
    if (before === null) {
      say('No Lease of kube-controller-manager shows when it restarts.');
      return false;
    }
    say(`The owners are back. ${restartWords} This goes on when its Lease has another holder than "${before}".`);
    tell('waits for the restart of kube-controller-manager');
    return awaitRestart(holder, { before, msMax: waitMsMax, stop });
  }
}

function isEncrypted({ place, object }: Lost): boolean {
  return place !== null && object === null;
}
