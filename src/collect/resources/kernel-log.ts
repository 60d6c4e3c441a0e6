/** The OOM kills of etcd processes in the kernel log of this boot. Reading it usually needs root. */
import type { Host } from '../host.ts';
import type { OomKill } from './resource-evidence.ts';

export interface LoggedKill extends OomKill {
  /** The memory cgroup of the process. Old kernels log it only if a cgroup ran out. */
  readonly cgroup: string | null;
}

export interface KernelLog {
  /** The oldest first. */
  readonly kills: readonly LoggedKill[];
  /** How far an age may be off, because NTP does not correct the clock of the kernel log. */
  readonly slackSeconds: number;
}

const timeoutMs = 1_000;
const killsMax = 100;
const driftMax = 1e-4;
const readers = [['dmesg'], ['journalctl', '--dmesg', '--quiet', '--output=short-monotonic', '--lines=20000']];

export async function readKernelLog(host: Host): Promise<KernelLog> {
  const [vmstat, uptime] = await Promise.all([host.read('/proc/vmstat'), host.read('/proc/uptime')]);
  const uptimeSeconds = Number.parseFloat(uptime) || 0;
  const slackSeconds = 2 + driftMax * uptimeSeconds;
  if (uptimeSeconds === 0 || /^oom_kill 0$/m.test(vmstat)) return { kills: [], slackSeconds };
  // The ring buffer may have wrapped, and the journal may be readable where dmesg is not.
  for (const words of readers) {
    const kills = parseKills(await host.run(words, timeoutMs).then(String, () => ''), uptimeSeconds);
    if (kills.length > 0) return { kills, slackSeconds };
  }
  return { kills: [], slackSeconds };
}

/** The report of a kill spans many lines, and ends with "Killed process" (mm/oom_kill.c). */
export function parseKills(log: string, uptimeSeconds: number): readonly LoggedKill[] {
  const kills: LoggedKill[] = [];
  let report = '';
  for (const line of log.split('\n')) {
    if (line.includes('invoked oom-killer')) report = '';
    if (/memory: usage |oom-kill:|Task in |Memory cgroup out of memory/.test(line)) report += `${line}\n`;
    const [, loggedAt, name] = /^\[\s*([\d.]+)\].*Killed process \d+ \((.*?)\)/.exec(line) ?? [];
    if (name !== 'etcd') continue;
    const bytesIn = (text: string, pattern: RegExp): number | null => 1_024 * Number(pattern.exec(text)?.[1]) || null;
    kills.push({
      ageSeconds: Math.max(0, uptimeSeconds - Number(loggedAt)),
      of: report.includes('Memory cgroup') ? 'cgroup' : 'host',
      limitBytes: bytesIn(report, /memory: usage \d+kB, limit (\d+)kB/),
      anonymousBytes: bytesIn(line, /anon-rss:(\d+)kB/),
      cgroup: /(?:task_memcg=|Task in )([^,\s]+)/.exec(report)?.[1] ?? null,
    });
    report = '';
  }
  return kills.slice(-killsMax);
}
