/** The OOM kills of etcd processes in the kernel log of this boot. Reading it usually needs root. */
import { oomReportsIn } from '../../logs/oom-reports.ts';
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

/** k3s runs etcd in its own process. */
export async function readKernelLog(host: Host, isK3s: boolean): Promise<KernelLog> {
  const [vmstat, uptime] = await Promise.all([host.read('/proc/vmstat'), host.read('/proc/uptime')]);
  const uptimeSeconds = Number.parseFloat(uptime) || 0;
  const slackSeconds = 2 + driftMax * uptimeSeconds;
  if (uptimeSeconds === 0 || /^oom_kill 0$/m.test(vmstat)) return { kills: [], slackSeconds };
  // The ring buffer may have wrapped, and the journal may be readable where dmesg is not.
  for (const words of readers) {
    const kills = parseKills(
      await host.run(words, timeoutMs).then(String, () => ''),
      uptimeSeconds,
      isK3s ? ['k3s', 'k3s-server'] : ['etcd'],
    );
    if (kills.length > 0) return { kills, slackSeconds };
  }
  return { kills: [], slackSeconds };
}

function parseKills(log: string, uptimeSeconds: number, names: readonly string[]): readonly LoggedKill[] {
  const lines = log.split('\n');
  const kills = oomReportsIn(lines).flatMap(({ line, process, of, ...kill }) => {
    const loggedAt = /^\[\s*([\d.]+)\]/.exec(lines[line]!)?.[1];
    if (!names.includes(process) || loggedAt === undefined) return [];
    return { ageSeconds: Math.max(0, uptimeSeconds - Number(loggedAt)), of: of ?? 'host', ...kill };
  });
  return kills.slice(-killsMax);
}
