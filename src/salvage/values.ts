/** bbolt has no checksums. A value is compared with the WAL, and with its other copies that show no damage. */
import { KeyValue } from '../api/gen/mvccpb/kv.ts';
import { Column, Flag, type Records } from './records.ts';
import { digestOf, type WalIndex } from './wal-index.ts';

/** After so many values in a row that the WAL lacks, the rest are taken to be older than the WAL. */
const missesMax = 8;

/** Chooses the best copy of each record. Returns those whose value may be corrupt. */
export function verifyValues(records: Records, wal: WalIndex): ReadonlySet<number> {
  const { copies } = records;
  const suspects = new Set<number>();
  const lacks = (flag: number) => (copy: number) => (copies.get(copy, Column.flags) & flag) === 0;
  const isLogged = (copy: number): boolean => wal.puts.has(digestOf(KeyValue.decode(copies.bytes(copy))));
  const misses: number[] = [];
  for (let record = records.count - 1; record >= 0; record--) {
    if (!records.isPut(record)) continue;
    const all = [...records.copiesOf(record)];
    const logged = misses.length < missesMax ? all.find(isLogged) : undefined;
    const plausible = all.filter(lacks(Flag.damaged));
    // The overflow pages of a free page may have been reused, so a copy without any takes precedence.
    const inOnePage = plausible.filter(lacks(Flag.overflows));
    const [first, ...others] = inOnePage.length > 0 ? inOnePage : plausible;
    records.chosen[record] = logged ?? first ?? all[0]!;
    if (
      logged === undefined &&
      (first === undefined || others.some((copy) => !copies.bytes(copy).equals(copies.bytes(first))))
    )
      suspects.add(record);
    // The WAL has an older write, so it should have had these too.
    if (logged !== undefined) for (const missed of misses.splice(0)) suspects.add(missed);
    else if (misses.length < missesMax) misses.push(record);
  }
  return suspects;
}
