/** bbolt has no checksums. A value that reaches into overflow pages is compared with its other copies, and with the WAL. */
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
    const proven = logged ?? all.find(lacks(Flag.overflows));
    const [first, ...others] = all.filter(lacks(Flag.zeroed));
    records.chosen[record] = proven ?? first ?? all[0]!;
    if (
      proven === undefined &&
      (first === undefined || others.some((copy) => !copies.bytes(copy).equals(copies.bytes(first))))
    )
      suspects.add(record);
    // The WAL has an older write, so it should have had these too.
    if (logged !== undefined) for (const missed of misses.splice(0)) suspects.add(missed);
    else if (misses.length < missesMax) misses.push(record);
  }
  return suspects;
}
