/** Checks of the cluster's last week. Only with `--prometheus`. */
import { formatDurationMs } from '../../base/duration.ts';
import { formatBytes, formatCount, formatList, formatNumber } from '../../base/figures.ts';
import {
  type ClusterEvidence,
  type HistoryEvidence,
  type MemberEvidence,
  statusOf,
} from '../../collect/cluster-evidence.ts';
import { known, type Seen, unseen } from '../../collect/seen.ts';
import { historyRules } from '../../troubles/rules.gen.ts';
import { hourWords } from './member-words.ts';
import { check, warnIf } from '../check.ts';
import type { Profile } from '../profiles.ts';
import { type ClusterCheck, inMetrics } from './needs.ts';
import { quotaOf } from '../state/quota.ts';
import { contentsCommands } from './space-remedies.ts';

/** What Prometheus has of the last week for the check `id`, or `missing`. */
function lastWeek<T>(
  { history }: ClusterEvidence,
  id: string,
  of: (history: HistoryEvidence) => T | null,
  missing = 'Prometheus has no such values for the last week',
): Seen<T> {
  if (history === null || history.failed['prometheus'] !== undefined) return unseen('Prometheus tells nothing');
  const why = history.failed[id];
  if (why === undefined) return known(of(history), missing);
  return { value: null, missing: `Prometheus gave no answer: ${why}`, remedy: queryRemedy(history, id) };
}

const worstDisk = ({ fsync, commit }: Profile): ClusterCheck =>
  check({
    ...historyRules['worst-hour-disk'],
    limits: { fsyncMs: fsync.ms, commitMs: commit.ms },
    source: fsync.source,
    needs: (evidence) => {
      const none = 'Prometheus knows no hour of the last week with 1,000 of them';
      return lastWeek(evidence, 'worst-hour-disk', (week) => (week.walFsyncMs ?? week.backendCommitMs) && week, none);
    },
    judge: ({ walFsyncMs, backendCommitMs }) => {
      const hours = [
        { what: 'an fsync', limitMs: fsync.ms, hour: walFsyncMs },
        { what: 'a backend commit', limitMs: commit.ms, hour: backendCommitMs },
      ].flatMap(({ hour, ...rule }) => (hour === null ? [] : [{ ...rule, ...hour }]));
      const slow = hours.filter(({ value, limitMs }) => value > limitMs);
      if (slow.length === 0) return { status: 'pass', evidence: `for ${formatList(hours.map(({ what }) => what))}` };
      const words = slow.map(
        ({ what, member, value, endedAt }) =>
          `${member} needed ${formatDurationMs(value)} for ${what} in the hour up to ${minuteOf(endedAt)}`,
      );
      return { status: 'warn', evidence: words.join('; ') };
    },
  });

function minuteOf(time: string): string {
  return `${time.slice(0, 16).replace('T', ' ')} UTC`;
}

const worstElections: ClusterCheck = check({
  ...historyRules['worst-hour-elections'],
  needs: (evidence) => lastWeek(evidence, 'worst-hour-elections', ({ leaderChanges }) => leaderChanges),
  judge: ({ value, endedAt }) => {
    const changes = formatCount(Math.round(value), 'change');
    return warnIf(
      value > historyRules['worst-hour-elections'].limits.perHour,
      `${changes} of the leader in the hour up to ${minuteOf(endedAt)}`,
    );
  },
});

const { daysMin } = historyRules['quota-forecast'].limits;
const daysShownMax = 365;

const quotaForecast: ClusterCheck = check({
  ...historyRules['quota-forecast'],
  needs: (evidence) => {
    const none = 'Prometheus has less than a day of values of any member';
    const growth = lastWeek(evidence, 'quota-forecast', (week) => (week.bytesPerDay === null ? null : week), none);
    return growth.value === null ? growth : inMetrics(evidence, (_, member) => roomIn(member));
  },
  judge: (rooms, evidence) => {
    const { bytesPerDay, growthHours } = evidence.history!;
    const room = Math.min(...rooms.map(([, bytes]) => bytes));
    if (room === Infinity) return { status: 'pass', evidence: 'there is no quota' };
    const period = `over the last ${hourWords(growthHours ?? 7 * 24)}`;
    const perDay = bytesPerDay ?? 0;
    if (perDay <= 0) return { status: 'pass', evidence: `the database did not grow ${period}` };
    const days = Math.max(0, Math.floor(room / perDay));
    const full = days > daysShownMax ? 'more than a year' : formatCount(days, 'day');
    const seen = `the database grew by ${formatBytes(perDay)} a day ${period}, and is full in ${full} at that pace`;
    return { ...warnIf(days < daysMin, seen), commands: days < daysMin ? contentsCommands(evidence) : [] };
  },
});

function roomIn(member: MemberEvidence): number | null {
  const [quota, status] = [quotaOf(member), statusOf(member)];
  return quota === null || status === null ? null : quota - status.dbSizeInUseBytes;
}

const revisionFell: ClusterCheck = check({
  ...historyRules['revision-fall'],
  needs: (evidence) => lastWeek(evidence, 'revision-fall', (week) => week),
  judge: ({ revisionFall: fall }) => {
    if (fall === null) return { status: 'pass', evidence: 'not in the last week' };
    const [from, to] = [fall.from, fall.to].map(formatNumber);
    const seen = `the revision went back from ${from} to ${to}, seen at ${minuteOf(fall.endedAt)}`;
    return { status: 'warn', evidence: `${seen}: the cluster was restored from an older backup, or begun anew` };
  },
});

const prometheusAnswers: ClusterCheck = {
  ...historyRules.prometheus,
  judge: ({ history }) => {
    const why = history?.failed['prometheus'];
    if (why === undefined) return { status: 'pass', evidence: 'it does' };
    return { status: 'warn', evidence: why, remedy: queryRemedy(history!, 'prometheus') };
  },
};

/** What to do about the query of the check `id`, which has failed. */
function queryRemedy({ faults }: HistoryEvidence, id: string): string {
  return historyRules.prometheus.remedies[faults?.[id] ?? 'untold'];
}

export const historyChecks = (profile: Profile): readonly ClusterCheck[] => [
  prometheusAnswers,
  worstDisk(profile),
  worstElections,
  quotaForecast,
  revisionFell,
];
