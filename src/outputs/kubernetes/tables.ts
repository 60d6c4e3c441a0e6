/** Reads the rows of `kubectl get pods`, `kubectl get events` and `crictl ps`. Headers are optional, because people filter with grep. */
import type { Block } from './block.ts';
import { relevantEvent } from './messages.ts';
import { type EtcdPod, podWith, unnamedPod } from './pod.ts';
import { isServerName, statefulSetOf } from './servers.ts';

/** Null if the line is not a row of this table, and empty if the row is not about an etcd server. */
type RowReader = (row: string, namespace: string | null) => readonly EtcdPod[] | null;

const rowCharsMax = 4_096;
const header = /^(?:NAMESPACE )?(?:NAME READY STATUS |LAST SEEN TYPE |CONTAINER (?:ID )?IMAGE CREATED STATE )/;

export function tableBlocks(lines: readonly string[]): readonly Block[] {
  const blocks: Block[] = [];
  let namespace: string | null = null;
  lines.forEach((line, start) => {
    if (!/\d\/\d|Normal|Warning| ago |NAME|LAST SEEN|kubectl |oc /.test(line)) return;
    const row = line.slice(0, rowCharsMax).trim().replace(/\s+/g, ' ');
    const pods = header.test(row) ? [] : (podRow(row, namespace) ?? eventRow(row, namespace) ?? crictlRow(row, null));
    if (pods !== null) blocks.push({ start, end: start + 1, pods });
    else if (/\b(?:kubectl|oc) /.test(row)) namespace = / (?:-n|--namespace)[ =]?([a-z\d-]+)/.exec(row)?.[1] ?? null;
  });
  return blocks;
}

const unitMs: Readonly<Record<string, number>> = { s: 1e3, m: 6e4, h: 36e5, d: 864e5, w: 6048e5, y: 31536e6 };

/** kubectl's `2d3h`. Null for `<unknown>` and `<invalid>`. */
export function parseAgeMs(age: string): number | null {
  const parts = [...age.matchAll(/(\d{1,9})([smhdwy])/g)];
  return parts.length === 0 ? null : parts.reduce((ms, [, count, unit]) => ms + Number(count) * unitMs[unit!]!, 0);
}

const podColumns =
  /^(?:([a-z\d-]+) )?(?:pod\/)?([\w.*<>-]{1,253}) (\d+)\/(\d+) ([A-Z][\w:/]{1,60}) (\d{1,9})(?: \((\S+) ago\))?(?: (\S+))?(?: ([\da-fx.:]{3,45}|<none>) ([\w.-]{1,253}))?/;

const podRow: RowReader = (row, defaultNamespace) => {
  const match = podColumns.exec(row);
  if (match === null) return null;
  const [, namespace, name = '', ready, total, status = '', restarts, restartAge, age = '', ip, node] = match;
  const isFinishedJob = status === 'Completed' && statefulSetOf(name) === null;
  const isStaticPod = name === `etcd-${node}`;
  if (!(isStaticPod || isServerName(name)) || isFinishedJob) return [];
  const isRunning = status === 'Running';
  // The table does not show which container of a partly ready pod has the problem.
  const isPartlyReady = ready !== '0' && ready !== total;
  const exit = { code: null, reason: null, message: null, ranMs: null, at: null };
  const pod = podWith({
    source: 'table',
    name,
    namespace: namespace ?? defaultNamespace,
    node: node ?? null,
    addresses: ip === undefined || /[x<]/.test(ip) ? [] : [ip],
    isRunning: isRunning || (ready === '0' ? false : null),
    isReady: isPartlyReady ? null : ready === total,
    reason: isRunning && !isPartlyReady ? null : status.replace(/^Running$/, 'NotReady'),
    restarts: Number(restarts),
    ageMs: parseAgeMs(age),
    lastExit: restartAge === undefined ? null : { ...exit, ageMs: parseAgeMs(restartAge) },
  });
  return [pod];
};

const eventColumns =
  /^(?:([a-z\d-]+) )?(\d\w*|<\w+>)(?: \(x(\d{1,9}) over \S+\))? (?:Normal|Warning) (\w+) (\w+)\/([\w.-]{1,253}) (.*)/;

const eventRow: RowReader = (row, defaultNamespace) => {
  const match = eventColumns.exec(row);
  if (match === null) return null;
  const [, namespace = defaultNamespace, age = '', count = 1, reason = '', kind = '', name = '', message = ''] = match;
  if (kind.toLowerCase() !== 'pod' || !isServerName(name)) return [];
  const events = relevantEvent(reason, message, Number(count), { at: null, ageMs: parseAgeMs(age) });
  return events.length === 0 ? [] : [podWith({ source: 'events', name, namespace, events })];
};

const crictlColumns =
  /^([\da-f]{12,64}) \S+ ([\w ]{1,30}) ago (Running|Exited|Created|Unknown) (\S+) (\d{1,9}) [\da-f]+(?: ([\w.-]{1,253}))?(?: ([a-z\d-]+))?/;

const crictlRow: RowReader = (row) => {
  const match = crictlColumns.exec(row);
  if (match === null) return null;
  const [, containerId = '', created = '', state = '', container, attempt, name = unnamedPod, namespace = null] = match;
  if (container !== 'etcd') return [];
  // "About a minute", "3 hours", "2 months".
  const age = created
    .replace(/^(?:About|Less than) an?/, '1')
    .replace(/(\d+) months?/, (_, months: string) => `${Number(months) * 30}d`);
  const isRunning = state === 'Running';
  const pod = { name, namespace, containerId, isRunning, reason: isRunning ? null : state, restarts: Number(attempt) };
  return [podWith({ source: 'crictl', ...pod, ageMs: parseAgeMs(age.replace(' ', '')) })];
};
