/** The verdict on a host. Contention casts doubt on a bad result, never on a good one (bench/result/other-users.ts). */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber, formatShare } from '../../base/figures.ts';
import { text } from '../../troubles/text/host.gen.ts';
import { type Finding, judgeAll } from '../check.ts';
import type { Answer, Table } from '../answer.ts';
import { checkAnswer, type CheckWord, explain, type Explanation } from '../check-verdict.ts';
import { type Profile, profiles } from '../profiles.ts';
import { loadClasses, type MachineEvidence, medianWindow } from './evidence.ts';
import { loadDisturbance, machineChecks } from './machine-checks.ts';

export function judgeMachine(evidence: MachineEvidence, profile: Profile = profiles.etcd): Answer {
  const findings = judgeAll(machineChecks(profile), evidence);
  return checkAnswer({
    verdict: wordOf(findings, evidence),
    meaning: meaningOf(evidence, findings),
    checkedAt: evidence.checkedAt,
    causes: explain(evidence, findings, [failedLoad, slowDisk]),
    findings,
    table: diskTable(evidence),
  });
}

function wordOf(findings: readonly Finding[], { load }: MachineEvidence): CheckWord {
  if (findings.some(isDoubt)) return 'INCONCLUSIVE';
  if (findings.some(({ status }) => status === 'fail')) return 'NOT READY';
  if (load !== null) return 'READY';
  return findings.some(({ status }) => status === 'warn') ? 'WARNING' : 'PASS';
}

/** A skip with a remedy means unreliable evidence. */
function isDoubt({ status, remedy }: Finding): boolean {
  return status === 'error' || (status === 'skip' && remedy !== null);
}

function meaningOf({ loadClass, load }: MachineEvidence, findings: readonly Finding[]): string {
  const workload = text.verdict.workload({ loadClass, nodes: loadClasses[loadClass].nodes });
  const doubt = findings.find(isDoubt);
  if (doubt !== undefined) return text.verdict.inconclusive({ workload, reason: doubt.evidence });
  const [failed, ...more] = findings.filter(({ status }) => status === 'fail');
  if (failed?.id === 'free-space' && more.length === 0) return text.verdict.noSpace({ workload });
  if (failed !== undefined) return text.verdict.tooSlow({ workload });
  if (load === null) return text.verdict.noLoad({ workload });
  // The built-in server needs less CPU than etcd, so it tests only the disk. Old bundles record only the server's name.
  const { tested, isEtcd = tested.startsWith('etcd') } = load;
  return text.verdict.ready({ tested, workload, isEtcd });
}

/** The causes of a run, with the checks that find the same problem. */
const explainedBy: Readonly<Record<string, readonly string[]>> = {
  'wal-fsync-latency': ['longest-sync', 'sync-latency', 'sync-rate'],
  'backend-commit-latency': ['longest-sync', 'sync-latency', 'sync-rate'],
  'host-cpu': ['cores'],
};

const failedLoad: Explanation<MachineEvidence> = (evidence, troubles) => {
  const { load } = evidence;
  if (load?.verdict !== 'FAIL' || !troubles.has('load') || loadDisturbance(evidence) !== null) return null;
  const explains = ['load', ...load.causeIds.flatMap((id) => explainedBy[id] ?? [])];
  return { id: 'load', members: [], words: load.cause, explains, tells: ['load'], isNews: false };
};

const slowDisk: Explanation<MachineEvidence> = (evidence, troubles) => {
  if (!troubles.has('sync-latency') || !troubles.has('sync-rate')) return null;
  const { p99Ms, syncsPerSec } = medianWindow(evidence);
  const words = text.verdict.slowDisk({ syncs: syncsPerSec, p99Ms });
  return { id: 'sync-latency', members: [], words, explains: ['sync-latency', 'sync-rate'] };
};

function diskTable({ disk }: MachineEvidence): Table {
  return {
    kind: 'table',
    title: text.table.title,
    of: 'figures',
    columns: [text.table.window, text.table.rate, text.table.p99, text.table.longest, text.table.cpu],
    rows: disk.map(({ syncsPerSec, p99Ms, maxMs, cpuFraction }, i) => [
      String(i + 1),
      formatNumber(syncsPerSec),
      formatDurationMs(p99Ms),
      formatDurationMs(maxMs),
      cpuFraction === null ? '–' : formatShare(cpuFraction),
    ]),
  };
}
