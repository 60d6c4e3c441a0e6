/** The stages of the rehearsal of an upgrade, as a table for the terminal and the page. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatNumber } from '../../base/figures.ts';
import type { Table } from '../answer.ts';
import { stageWords, upgradeOf } from '../run/upgrade-checks.ts';
import type { TargetEvidence } from './decision.ts';
import { text } from '../../troubles/text/drill.gen.ts';

const unknown = '–';
const words = text.upgrade.stages;

/** Undefined without a rehearsal. */
export function stageTable(evidence: TargetEvidence): Table | undefined {
  const stages = upgradeOf(evidence)?.stages.filter(({ kind }) => kind !== 'before') ?? [];
  if (stages.length === 0) return undefined;
  const rows = stages.map((stage) => {
    const { fromMs, toMs, writesStoppedMs, hungMs, fault } = stage;
    const times = [toMs === null ? null : toMs - fromMs, writesStoppedMs, hungMs];
    return [
      stageWords(stage),
      toMs !== null ? words.works : fault === undefined || fault.kind === 'stuck' ? words.unfinished : words.fails,
      ...times.map((ms) => (ms === null ? unknown : formatDurationMs(ms))),
      stage.restarts === 0 ? unknown : formatNumber(stage.failedRequests),
    ];
  });
  const first = evidence.result.targets.length === 1 ? 'stage' : evidence.target.name;
  const columns = [first, 'result', 'took', words.writesStopped, 'slowest', 'errors'];
  return { kind: 'table', title: words.title, of: 'results', columns, rows, minor: ['took', 'slowest'] };
}
