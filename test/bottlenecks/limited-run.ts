/** Runs `bench run` against real servers under the limits of a scenario. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { VerdictDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { parseEndpoint } from '../../src/client/endpoint.ts';
import { Scraper } from '../../src/metrics/scrape.ts';
import { onlyRun, serversBelow, start } from '../tools/bench.ts';
import { Cgroup } from '../tools/cgroup.ts';
import { startEtcd } from '../tools/etcd.ts';
import { startNode } from '../tools/node.ts';
import { etcd37 } from '../tools/releases.ts';
import { TcpProxy } from '../tools/tcp-proxy.ts';
import type { Limits, Scenario } from './scenario.ts';

const preloadedKeys = 1_000;

function workloadOf({ members, reads, limits: { clients = 64, rtt } }: Scenario) {
  const load = {
    arrival: { model: 'open', rate: 1_500 },
    mix: [{ op: 'put' }, ...(reads ? [{ op: 'range', weight: 49 }] : [])],
  };
  return {
    clients,
    connections: Math.min(clients, 4),
    ...(reads && { preload: preloadedKeys, keys: { count: preloadedKeys, order: 'uniform' } }),
    values: { size: reads ? '48KiB' : '1KiB' },
    ...(rtt && members > 1 && { network: { rtt: `${rtt}ms` } }),
    phases: [
      { ...load, name: 'warm-up', warmUp: true, arrival: { model: 'closed' }, duration: '1s' },
      { ...load, name: 'load', duration: '4s' },
    ],
    thresholds: { minRate: '90%', maxP99: '250ms' },
  };
}

/** A single member has no peers, so its round trip is the one to the clients. */
async function openTarget({ server, members, limits: { rtt } }: Scenario, dataDir: string) {
  if (members > 1 || !rtt)
    return { flag: `--target=${server}:${members}${server === 'etcd' ? `@${etcd37.etcd}` : ''}` };
  const member = await (server === 'etcd'
    ? startEtcd({ binary: etcd37.etcd, args: [`--data-dir=${dataDir}`] })
    : startNode({ dataDir }));
  const proxy = await TcpProxy.to(member.clientPort);
  return { flag: `--endpoints=${proxy.url}`, member, proxy };
}

function applyLimits(cgroup: Cgroup, { cpu, iops, bandwidth, memory }: Limits, device: string): void {
  if (cpu) cgroup.limitCpu(cpu);
  if (iops) cgroup.limitWrites(device, iops);
  if (bandwidth) cgroup.limitWrites(device, bandwidth, 'bps');
  if (memory) cgroup.limitPageCache(memory);
}

/** Returns the first attempt: a repeat, like a control run, would start new servers that have no limits. */
export async function runLimited(scenario: Scenario, disk: string) {
  const device = execFileSync('findmnt', ['--noheadings', '--output=MAJ:MIN', disk], { encoding: 'utf8' }).trim();
  const directory = mkdtempSync(join(disk, 'run-'));
  const out = join(directory, 'results');
  const { flag, member, proxy } = await openTarget(scenario, join(directory, 'data'));
  const bench = start(['run', '-', flag, '--no-controls', '--max-bytes=500MB', `--out=${out}`], {
    input: JSON.stringify(workloadOf(scenario)),
  });
  const cgroups = new Map<number, Cgroup>();
  try {
    // Limits begin with the warm-up, so that they do not slow down the start and the preload.
    while (!(await Promise.race([bench.ended, sleep(100)]))) {
      for (const pid of serversBelow(directory))
        if (!cgroups.has(pid)) cgroups.set(pid, Cgroup.create(['cpu', 'blkio', 'memory']).add(pid));
      const [pid] = cgroups.keys();
      if (pid === undefined || (await countKeys(pid)) < (scenario.reads ? preloadedKeys : 10)) continue;
      for (const cgroup of cgroups.values()) applyLimits(cgroup, scenario.limits, device);
      if (proxy) proxy.delayMs = scenario.limits.rtt! / 2;
      break;
    }
    const { stdout, stderr } = await bench.ended;
    if (stdout === '') throw new Error(stderr);
    const run = await onlyRun(out);
    const { targets } = JSON.parse(readFileSync(join(run, 'verdict.json'), 'utf8')) as VerdictDocument;
    return { judged: targets[0]!, result: readFileSync(join(run, 'result.json'), 'utf8') };
  } finally {
    await bench.ended;
    proxy?.close();
    await member?.stop();
    await Promise.all([...cgroups.values()].map((cgroup) => cgroup.remove()));
    rmSync(directory, { recursive: true });
  }
}

/** 0 until the server responds. */
export async function countKeys(pid: number): Promise<number> {
  try {
    const [, url] = /--listen-client-urls[=\0]([^\0,]+)/.exec(readFileSync(`/proc/${pid}/cmdline`, 'utf8'))!;
    // If `fetch` is aborted while it reads the body, its promise may never settle (nodejs/node#56917).
    const scraper = new Scraper(parseEndpoint(url!), null, { timeoutMs: 500 });
    const { exposition } = await scraper.scrape();
    scraper.close();
    return exposition?.value('etcd_debugging_mvcc_keys_total') ?? 0;
  } catch {
    return 0;
  }
}
