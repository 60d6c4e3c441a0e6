/** Finds the events that can affect etcd in the output of `dmesg`, `journalctl -k` and `talosctl dmesg`. */
import { oomReportsIn, truncatedOomReportIn } from '../../logs/oom-reports.ts';
import { readStamp, stampPattern } from '../../logs/timestamps.ts';
import type { KernelEvent, KernelRecord, KernelTime } from './records.ts';

const bootTime = String.raw`\[ *(?<seconds>\d+\.\d{6})\]`;
const dayTime = String.raw`(?<month>[A-Z][a-z]{2}) +(?<day>\d\d?) (?<time>\d\d:\d\d:\d\d)`;
const isoTime = `(?<iso>${stampPattern})`;

/** What precedes a message. The first match wins. */
const prefixes = [
  // The journal and syslog
  String.raw`(?:${dayTime}(?:\.\d+)?|${isoTime}|${bootTime}) (?<host>[\w.-]+) kernel: `,
  // Talos
  String.raw`(?:(?<host>[\w.:-]+): )?(?:kern|user): +\w+: \[${isoTime}\]: `,
  // dmesg, also with -r, -x and -T
  String.raw`(?:<\d+>|\w+ *: *\w+ *: )?(?:${bootTime}|\[[A-Z][a-z]{2} ${dayTime} (?<year>\d{4})\]) `,
  // dmesg --time-format iso
  String.raw`(?<iso>\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d,\d{6}[+-]\d\d:?\d\d) `,
].map((pattern) => new RegExp(`^${pattern}`));

/** k3s runs etcd in its own process. */
const etcdProcess = /^(?:etcd|k3s|k3s-server)$/;

const messages: readonly (readonly [KernelEvent['kind'], RegExp])[] = [
  ['hung-task', /\btask (?<process>etcd|k3s|k3s-server):\d+ blocked for more than (?<seconds>\d+) seconds/],
  ['read-only', /\bEXT\d-fs \((?<device>[\w-]+)\): Remounting filesystem read-only/],
  ['read-only', /\bBTRFS \w+ \(device (?<device>[\w-]+)[^)]{0,20}\): forced readonly/],
  ['filesystem-error', /\bEXT\d-fs error \(device (?<device>[\w-]+)\)(?:.{0,120}? comm (?<process>etcd):)?/],
  [
    'filesystem-error',
    /\bXFS \((?<device>[\w-]+)\): .{0,120}?(?:I\/O [Ee]rror|[Cc]orruption|Shutting down filesystem)/,
  ],
  ['io-error', /\b(?:I\/O|critical medium|critical target) error(?:, dev| on dev(?:ice)?) (?<device>[\w-]+)/],
  ['conntrack-full', /\bnf_conntrack: table full, dropping packet/],
];

/** Recognizes the lines of a paste that omits their prefixes. */
const bareMessage =
  /^(?:kernel: )?(?:\S{1,64} invoked oom-killer|Task in \/|Out of memory|Memory cgroup (?:out of|stats)| *(?:\[<\w+>\] )?mem_cgroup_out_of_memory|Killed process \d|oom-kill:|memory: usage \d|INFO: task |EXT\d-fs |XFS \(|blk_update_request: |(?:Buffer )?I\/O error(?:,| on) dev|nf_conntrack: )/;

interface Line {
  readonly text: string;
  readonly time: KernelTime | null;
}

export function parseKernelLog(lines: readonly string[]): readonly KernelRecord[] {
  const byHost = new Map<string | null, Line[]>();
  for (const text of lines) {
    const prefix = prefixOf(text);
    if (prefix === null) continue;
    const host = prefix['host'] ?? null;
    if (!byHost.has(host)) byHost.set(host, []);
    byHost.get(host)?.push({ text, time: timeOf(prefix) });
  }
  return Array.from(byHost, ([host, own]) => ({ kind: 'kernel', host, lines: own.length, events: eventsIn(own) }));
}

type Fields = Readonly<Record<string, string | undefined>>;

/** Whether the kernel reports an OOM kill or a hung task in this line. */
export function isKernelEvent(line: string): boolean {
  return prefixOf(line.trim()) !== null && /oom-kill|out of memory|kill(?:ed)? process|blocked for more/i.test(line);
}

function prefixOf(line: string): Fields | null {
  for (const pattern of prefixes) {
    const fields = pattern.exec(line)?.groups;
    if (fields !== undefined) return fields;
  }
  return bareMessage.test(line) ? {} : null;
}

/** A leap year, so that every date exists. */
const placeholderYear = 2000;

function timeOf({ seconds, iso, month, day = '', time = '', year }: Fields): KernelTime | null {
  if (seconds !== undefined) return { clock: 'boot', ms: Math.round(Number(seconds) * 1e3) };
  if (iso !== undefined) {
    const { atMs, zoneMinutes } = readStamp(iso);
    return Number.isNaN(atMs) ? null : { clock: zoneMinutes === null ? 'local' : 'utc', ms: atMs };
  }
  if (month === undefined) return null;
  const ms = Date.parse(`${month} ${day} ${year ?? placeholderYear} ${time} UTC`);
  return Number.isNaN(ms) ? null : { clock: year === undefined ? 'yearless' : 'local', ms };
}

type Occurrence = Omit<KernelEvent, 'count' | 'beforeEndMs'>;

function eventsIn(lines: readonly Line[]): readonly KernelEvent[] {
  const end = lines.findLast(({ time }) => time !== null)?.time;
  const events = new Map<string, KernelEvent>();
  for (const each of [...killsIn(lines), ...truncatedKillIn(lines), ...lines.flatMap(messageIn)]) {
    const key = `${each.kind} ${each.process} ${each.device}`;
    const count = (events.get(key)?.count ?? 0) + 1;
    const beforeEndMs = end && each.time?.clock === end.clock ? Math.max(0, end.ms - each.time.ms) : 0;
    events.set(key, { ...each, count, beforeEndMs });
  }
  return [...events.values()];
}

function killsIn(lines: readonly Line[]): readonly Occurrence[] {
  return oomReportsIn(lines.map(({ text }) => text))
    .filter(({ process }) => etcdProcess.test(process))
    .map(({ line, process, of, limitBytes, anonymousBytes }) => {
      return {
        kind: 'oom-kill',
        process,
        device: null,
        time: lines[line]!.time,
        oom: { of, limitBytes, anonymousBytes },
      };
    });
}

function truncatedKillIn(lines: readonly Line[]): readonly Occurrence[] {
  const report = truncatedOomReportIn(lines.map(({ text }) => text));
  if (report === null || (report.process !== null && !etcdProcess.test(report.process))) return [];
  const { line, process, of, limitBytes } = report;
  const oom = { of, limitBytes, anonymousBytes: null };
  return [{ kind: 'oom-kill', process, device: null, time: lines[line]!.time, oom }];
}

function messageIn({ text, time }: Line): readonly Occurrence[] {
  for (const [kind, pattern] of messages) {
    const found = pattern.exec(text);
    if (found === null) continue;
    const fields: Fields = found.groups ?? {};
    const { process = null, device = null, seconds } = fields;
    return [{ kind, process, device, time, ...(seconds !== undefined && { blockedMs: Number(seconds) * 1e3 }) }];
  }
  return [];
}
