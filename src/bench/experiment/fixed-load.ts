/** Tells when a search is lowering a parameter that no longer matters. */
import { smallestBytes } from '../plan/planned-bytes.ts';
import { peakRate, type Workload } from '../workload/workload.ts';

/** Below this, the difference between two loads is within the noise of a run. */
const reliefMin = 0.1;

/** The share by which `lighter` lowers the requests, the written bytes, the watchers or the clients: whichever it lowers most. */
function reliefOf(load: Workload, lighter: Workload): number {
  const measures = (each: Workload): readonly number[] => [
    peakRate(each),
    smallestBytes(each),
    each.watchers?.count ?? 0,
    each.clients,
  ];
  const after = measures(lighter);
  return Math.max(...measures(load).map((before, i) => (before === 0 ? 0 : 1 - after[i]! / before)));
}

/** False if the loads differ in nothing that `reliefOf` measures, because the parameter then acts in another way. */
export function isBarelyLighter(load: Workload, lighter: Workload): boolean {
  const relief = reliefOf(load, lighter);
  return relief > 0 && relief < reliefMin;
}
