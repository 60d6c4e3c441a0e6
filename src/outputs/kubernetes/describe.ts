/** Reads `kubectl describe pod`, or an excerpt that starts at its containers, by rebuilding the Pod object that it shows. */
import { type Block, indentOf } from './block.ts';
import { relevantEvent } from './messages.ts';
import { fromPod } from './objects.ts';
import { type EtcdPod, type PodEvent, unnamedPod } from './pod.ts';
import { parseAgeMs } from './tables.ts';

/** A `Key: value` line, with the lines that are indented below it. */
interface Field {
  readonly key: string;
  value: string;
  readonly line: string;
  readonly indent: number;
  readonly children: Field[];
}

const podKey =
  /^(?:Namespace|Priority[ \w]*|Service Account|Runtime Class Name|Node|Start Time|Labels|Annotations|Status|Termination Grace Period|Reason|Message|SeccompProfile|IPs?|Controlled By|NominatedNodeName|(?:Init |Ephemeral )?Containers|Readiness Gates|Conditions|Volumes|QoS Class|Node-Selectors|Tolerations|Topology Spread Constraints|Events):/;
/** The kubelet keeps at most 80 lines of a log as the termination message. */
const messageLinesMax = 100;

export function describeBlocks(lines: readonly string[]): readonly Block[] {
  const blocks: Block[] = [];
  for (let start = 0; start < lines.length; start++) {
    const line = lines[start]!.trim();
    const next = lines[start + 1] ?? '';
    const isContainer = line === 'etcd:' && /^\s*Container ID:/.test(next);
    const isPod = line.startsWith('Name:') && /^\s*Namespace:/.test(next);
    if (!isPod && !isContainer && line !== 'Containers:') continue;
    const { fields, end } = readFields(lines, start);
    const pod = podOf(fields, isContainer ? fields.slice(0, 1) : childrenOf(fields, 'Containers'));
    if (pod !== null) blocks.push({ start, end, pods: [pod] });
    start = end - 1;
  }
  return blocks;
}

function readFields(lines: readonly string[], start: number): { fields: readonly Field[]; end: number } {
  const fields: Field[] = [];
  const parents: Field[] = [];
  let end = start;
  for (; end < lines.length; end++) {
    const line = lines[end]!.trim();
    if (/^[.…[\]]*$/.test(line)) continue;
    const indent = indentOf(lines[end]!);
    if (end > start && indent <= fields[0]!.indent && !podKey.test(line)) break;
    const key = /^([\w ./-]{1,80}):(?:\s|$)/.exec(line)?.[1] ?? '';
    const field: Field = { key, value: line.slice(key.length + 1).trim(), line, indent, children: [] };
    while ((parents.at(-1)?.indent ?? -1) >= indent) parents.pop();
    if (key === 'Message' && parents.at(-1)?.value === 'Terminated') {
      // The further lines of a termination message are not indented.
      const following = lines.slice(end + 1, end + messageLinesMax);
      const length = following.findIndex((each) => /^\s*Exit Code:/.test(each));
      field.value = [field.value, ...following.slice(0, Math.max(length, 0))].join('\n');
      end += Math.max(length, 0);
    }
    (parents.at(-1)?.children ?? fields).push(field);
    parents.push(field);
  }
  return { fields, end };
}

function valueOf(fields: readonly Field[], key: string): string | undefined {
  return fields.find((field) => field.key === key)?.value;
}

function childrenOf(fields: readonly Field[], key: string): readonly Field[] {
  return fields.find((field) => field.key === key)?.children ?? [];
}

function podOf(fields: readonly Field[], containers: readonly Field[]): EtcdPod | null {
  const events = childrenOf(fields, 'Events').flatMap(({ line }) => eventOf(line));
  const pod = fromPod({
    metadata: {
      name: valueOf(fields, 'Name') ?? unnamedPod,
      namespace: valueOf(fields, 'Namespace'),
      ownerReferences: [{ kind: valueOf(fields, 'Controlled By')?.split('/')[0] }],
    },
    spec: { nodeName: /^[\w.-]+/.exec(valueOf(fields, 'Node') ?? '')?.[0], containers: containers.map(specOf) },
    status: {
      phase: valueOf(fields, 'Status')?.split(' ')[0],
      reason: valueOf(fields, 'Reason'),
      message: valueOf(fields, 'Message'),
      podIP: valueOf(fields, 'IP'),
      conditions: childrenOf(fields, 'Conditions').map(({ line }) => {
        const [type, status] = line.split(/\s+/);
        return { type, status };
      }),
      containerStatuses: containers.filter(({ children }) => valueOf(children, 'State')).map(statusOf),
      initContainerStatuses: childrenOf(fields, 'Init Containers').map(statusOf),
    },
  });
  return pod && { ...pod, source: 'describe', events };
}

function specOf({ key: name, children }: Field): object {
  return {
    name,
    image: valueOf(children, 'Image'),
    command: ['Command', 'Args'].flatMap((key) => childrenOf(children, key).map(({ line }) => line)),
    resources: { limits: { memory: valueOf(childrenOf(children, 'Limits'), 'memory') } },
  };
}

function statusOf({ key: name, children }: Field): object {
  const stateOf = (key: string): object => {
    const details = childrenOf(children, key);
    const state = {
      reason: valueOf(details, 'Reason'),
      message: valueOf(details, 'Message'),
      exitCode: Number(valueOf(details, 'Exit Code')),
      startedAt: valueOf(details, 'Started'),
      finishedAt: valueOf(details, 'Finished'),
    };
    return { [valueOf(children, key)?.toLowerCase() ?? '']: state };
  };
  const ready = valueOf(children, 'Ready');
  return {
    name,
    state: stateOf('State'),
    lastState: stateOf('Last State'),
    ready: ready && ready === 'True',
    restartCount: Number(valueOf(children, 'Restart Count')),
  };
}

/** Before Kubernetes 1.19, the source of an event is `kubelet, NODE`. */
const eventColumns = /^(?:Normal|Warning) (\w+) (\d\w*|<\w+>)(?: \(x(\d{1,9}) over \S+\))? (?:\S+, )?\S+ (.*)/;

/** Expects single spaces between the columns. */
export function isEventRow(line: string): boolean {
  return eventColumns.test(line);
}

export function eventOf(line: string): readonly PodEvent[] {
  const [, reason = '', age = '', count = 1, message = ''] = eventColumns.exec(line.replace(/\s+/g, ' ')) ?? [];
  return relevantEvent(reason, message, Number(count), { at: null, ageMs: parseAgeMs(age) });
}
