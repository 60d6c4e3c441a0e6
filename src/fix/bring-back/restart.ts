/** The restart of the controller manager, which is done by hand. Its Lease shows it: each process holds it under a name of its own. */
import { holderOfLease } from '../../api/kubernetes-object.ts';
import { nowMs, sleep } from '../../base/clock.ts';
import type { KeyStore } from './key-store.ts';
import { coreRootOf } from './object-keys.ts';
import type { Lost } from './plan.ts';

const pollMs = 500;

/** '' if nobody holds it. Null if it cannot be seen, as without leader election. */
export async function controllerManagerOf({ place }: Lost, now: KeyStore): Promise<string | null> {
  const [lease] = await now.read([`${coreRootOf(place!)}/leases/kube-system/kube-controller-manager`]);
  return lease === undefined ? null : holderOfLease(lease.value);
}

/** Whether another process than `before` has taken over in time. One that only stood by remembers nothing either. */
export async function awaitRestart(
  holder: () => Promise<string | null>,
  { before, msMax, stop }: { readonly before: string; readonly msMax: number; readonly stop: AbortSignal },
): Promise<boolean> {
  const untilMs = nowMs() + msMax;
  while (nowMs() < untilMs && !stop.aborted) {
    if (![before, '', null].includes(await holder())) return true;
    await sleep(pollMs, stop);
  }
  return false;
}
