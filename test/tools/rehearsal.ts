/** Runs `bench run --to` with a small load, and reads what it says of the upgrade. */
import type { JsonSummary, JsonTarget } from '../../src/checks/verdicts/json-summary.ts';
import { type Ended, start, type Started } from './bench.ts';
import type { Programs } from './releases.ts';

/** Without watchers, for whom etcd waits 7 s at each stop. */
const smallLoad = `
clients: 10
connections: 3
keys: { size: 20B }
repeatWrites: true
phases: [{ name: load, arrival: { model: open, rate: 20 }, duration: 10m }]
events: [{ at: 1s, do: stop, member: each, with: new, endsLoad: true }]
`;

export interface RehearsalPlan {
  readonly from: Pick<Programs, 'etcd'>;
  readonly to: Pick<Programs, 'etcd'>;
  /** Data directories by the names of their members. */
  readonly data?: Readonly<Record<string, string>>;
  readonly out: string;
  readonly flags?: readonly string[];
}

export function startRehearsal(
  { from, to, data = {}, out, flags = [] }: RehearsalPlan,
  options: Parameters<typeof start>[1] = {},
): Started {
  const copies = Object.entries(data).map(([name, directory]) => `--data=${name}=${directory}`);
  const words = ['run', '-', `--target=etcd@${from.etcd}`, `--to=${to.etcd}`, ...copies, `--out=${out}`, ...flags];
  return start(words, { ...options, input: smallLoad });
}

export type Rehearsed = Pick<JsonSummary, 'verdict' | 'cause' | 'directory'> & NonNullable<JsonTarget['upgrade']>;

export async function rehearse(plan: RehearsalPlan, options: Parameters<typeof start>[1] = {}): Promise<Rehearsed> {
  return rehearsedIn(await startRehearsal({ ...plan, flags: [...(plan.flags ?? []), '--json'] }, options).ended);
}

export function rehearsedIn({ stdout, stderr }: Ended): Rehearsed {
  if (stdout === '') throw new Error(`no rehearsal: ${stderr}`);
  const { verdict, cause, directory, targets } = JSON.parse(stdout) as JsonSummary;
  return { verdict, cause, directory, ...targets[0]!.upgrade! };
}

/** The kinds of the stages that came to their end. */
export function stagesDone({ stages }: Rehearsed): readonly string[] {
  return stages.flatMap(({ kind, toMs }) => (toMs === null ? [] : kind));
}
