/** What each client did between two readings of its connections. No I/O. */
import { groupBy } from '../base/group-by.ts';
import { sum } from '../base/sum.ts';
import type { Carried, Connection, Reading } from './client-connections.ts';

export interface ClientsEvidence {
  /** The time between the two readings. */
  readonly seconds: number;
  /** One for each member, address and program. */
  readonly clients: readonly ClientEvidence[];
  /** Why the bytes are not known; null if they are. */
  readonly withoutBytes: string | null;
}

export interface ClientEvidence {
  /** The id of the member that it is connected to. */
  readonly member: string;
  readonly address: string;
  /** Null if it does not run on this machine. */
  readonly program: ProgramEvidence | null;
  /**
   * Who is known to have this address: `api-server`, because Kubernetes has a lease for it; `gateway`, behind which a container sees
   * everybody from outside. Null for others.
   */
  readonly host: 'api-server' | 'gateway' | null;
  readonly connections: number;
  /** Of these, how many are new, and how many others have ended meanwhile. */
  readonly opened: number;
  readonly ended: number;
  /** What etcd got from it and sent to it meanwhile; null if it is not known. */
  readonly bytes: Carried | null;
  /** Connections whose client has not read at all what etcd has sent. */
  readonly unread: number;
  /** Connections that have carried much, and nothing meanwhile. One that does not read its watch looks so from outside. */
  readonly silent: number;
}

export interface ProgramEvidence {
  readonly name: string;
  /** The first one. */
  readonly pid: number;
  readonly processes: number;
}

/** HTTP/2 lets a server send so much before the client has read any of it. */
const windowBytes = 65_535;

interface Pair {
  /** Null if it is new. */
  readonly before: Connection | null;
  /** Null if it has ended. */
  readonly after: Connection | null;
}

/** `hostOf` tells who has an address. */
export function clientsBetween(
  member: string,
  [first, second]: readonly [Reading, Reading],
  hostOf: (address: string) => ClientEvidence['host'],
): readonly ClientEvidence[] {
  const before = new Map(first.connections.map((each) => [each.id, each]));
  const pairs = second.connections.map((after): Pair => ({ before: before.get(after.id) ?? null, after }));
  const open = new Set(second.connections.map(({ id }) => id));
  const ended = first.connections
    .filter(({ id }) => !open.has(id))
    .map((each): Pair => ({ before: each, after: null }));
  const groups = groupBy([...pairs, ...ended], (pair) => {
    const { address, program } = (pair.after ?? pair.before)!;
    return `${address} ${program?.name ?? ''}`;
  });
  return [...groups.values()].map((group) => clientOf(member, group, hostOf));
}

function clientOf(
  member: string,
  pairs: readonly Pair[],
  hostOf: (address: string) => ClientEvidence['host'],
): ClientEvidence {
  const { address, program } = (pairs[0]!.after ?? pairs[0]!.before)!;
  const pids = new Set(pairs.flatMap(({ before, after }) => (after ?? before)!.program?.pid ?? []));
  const count = (is: (pair: Pair) => boolean): number => pairs.filter(is).length;
  const carried = pairs.map(carriedIn).filter((bytes) => bytes !== null);
  const total = { in: sum(carried, (bytes) => bytes.in), out: sum(carried, (bytes) => bytes.out) };
  return {
    member,
    address,
    host: program === null ? hostOf(address) : null,
    program: program === null ? null : { name: program.name, pid: program.pid, processes: pids.size },
    connections: count(({ after }) => after !== null),
    opened: count(({ before }) => before === null),
    ended: count(({ after }) => after === null),
    bytes: carried.length === 0 ? null : total,
    unread: count(isUnread),
    silent: count(isSilent),
  };
}

/** A new connection counts with all that it has. What one has carried that ended meanwhile is not known. */
function carriedIn({ before, after }: Pair): Carried | null {
  if (!after?.bytes) return null;
  const { in: inBefore, out: outBefore } = before?.bytes ?? { in: 0, out: 0 };
  return { in: after.bytes.in - inBefore, out: after.bytes.out - outBefore };
}

function isUnread({ before, after }: Pair): boolean {
  return after !== null && after.unreadBytes > 0 && before?.unreadBytes === after.unreadBytes;
}

function isSilent(pair: Pair): boolean {
  const carried = carriedIn(pair);
  const isStill = pair.before !== null && carried?.in === 0 && carried.out === 0;
  return isStill && pair.after!.bytes!.out >= windowBytes;
}
