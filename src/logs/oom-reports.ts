/** The kernel's reports of OOM kills. A report spans many lines, and ends with "Killed process" (mm/oom_kill.c). */
export interface OomReport {
  /** The index of its last line. */
  readonly line: number;
  readonly process: string;
  /** What ran out of memory. Null if an excerpt omits that. */
  readonly of: 'cgroup' | 'host' | null;
  readonly limitBytes: number | null;
  readonly anonymousBytes: number | null;
  /** The memory cgroup of the process. Old kernels log it only if a cgroup ran out. */
  readonly cgroup: string | null;
}

export function oomReportsIn(lines: readonly string[]): readonly OomReport[] {
  const reports: OomReport[] = [];
  let report = '';
  for (const [index, line] of lines.entries()) {
    if (line.includes('invoked oom-killer')) report = '';
    if (/memory: usage |oom-kill:|Task in |Memory cgroup out of memory|Out of memory/.test(line)) report += `${line}\n`;
    const process = /Killed process \d+ \(([^)]{0,64})\)/.exec(line)?.[1];
    if (process === undefined) continue;
    reports.push({
      line: index,
      process,
      of: /Memory cgroup|CONSTRAINT_MEMCG/.test(report)
        ? 'cgroup'
        : /Out of memory|global_oom/.test(report)
          ? 'host'
          : null,
      limitBytes: bytesIn(report, /memory: usage \d+kB, limit (\d+)kB/),
      anonymousBytes: bytesIn(line, /anon-rss:(\d+)kB/),
      cgroup: /(?:task_memcg=|Task in )([^,\s]+)/.exec(report)?.[1] ?? null,
    });
    report = '';
  }
  return reports;
}

function bytesIn(text: string, kibibytes: RegExp): number | null {
  return 1_024 * Number(kibibytes.exec(text)?.[1]) || null;
}
