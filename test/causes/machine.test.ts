/**
 * Faults of the host on which a server runs: its disk fills up, other processes use it, or it stalls once. These faults
 * affect or need the whole host, so no other test file runs at the same time.
 */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe } from 'vitest';
import type { TargetDocument, VerdictDocument } from '../../src/checks/verdicts/verdict-document.ts';
import { onlyRun, root, start } from '../tools/bench.ts';
import { mountDisks } from '../tools/disks.ts';
import { Cluster, signal, sleep } from './cluster.ts';
import { type Fault, later, short, table } from './faults.ts';

/** One disk of 1 GiB, for the server and for who disturbs it. */
const disks = mountDisks(null);

class Machine {
  readonly #harm: ChildProcess[] = [];

  static open(): Promise<Machine> {
    return Promise.resolve(new Machine());
  }

  get disk(): string {
    return disks.directories[0]!;
  }

  /** In a shell, so that it is no child of bench. */
  harm(script: string): void {
    this.#harm.push(spawn('sh', ['-c', `exec ${script}`], { cwd: this.disk, stdio: 'ignore' }));
  }

  async mend(): Promise<void> {
    for (const process of this.#harm.splice(0)) process.kill('SIGKILL');
    await sleep(100);
    for (const name of readdirSync(this.disk)) rmSync(join(this.disk, name), { recursive: true, force: true });
  }

  close(): Promise<void> {
    return this.mend();
  }

  /** `inject` is called once the load runs, with the pid of the etcd. */
  async run(args: readonly string[], inject: (pid: number) => Promise<unknown> | void): Promise<TargetDocument> {
    const out = join(this.disk, 'results');
    mkdirSync(out, { recursive: true });
    const bench = start(['run', join(root, 'test/causes/load.yaml'), '--target', 'etcd', '--out', out, ...args]);
    const ended = bench.ended.then(() => true);
    let pid: number | null = null;
    while (pid === null && !(await Promise.race([ended, sleep(50)]))) pid = childOf(bench.child.pid!);
    if (pid !== null) {
      await sleep(later + 1_500); // etcd elects itself, and the warm-up ends
      await inject(pid);
    }
    const { stderr } = await bench.ended;
    const run = await onlyRun(out).catch(() => null);
    if (run === null) throw new Error(stderr);
    const { targets, verdict } = JSON.parse(readFileSync(join(run, 'verdict.json'), 'utf8')) as VerdictDocument;
    return targets.length === 1 ? targets[0]! : { ...targets[0]!, verdict, findings: [], causes: momentOf(targets) };
  }
}

/** Both times count: `one-moment` if the load passed the second time. */
function momentOf([first, second]: readonly TargetDocument[]): TargetDocument['causes'] {
  return second?.verdict === 'PASS' ? [{ ...first!.causes[0]!, id: 'one-moment' }] : second!.causes;
}

function childOf(parent: number): number | null {
  const children = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').trim().split(' ');
  return children.map(Number).find((pid) => isEtcd(pid)) ?? null;
}

function isEtcd(pid: number): boolean {
  try {
    return pid > 0 && readlinkSync(`/proc/${pid}/exe`).endsWith('/etcd');
  } catch {
    return false;
  }
}

const faults: readonly Fault<Machine>[] = [
  {
    what: 'the disk is full',
    cause: ['disk-full'],
    run: (machine) =>
      machine.run(['--duration', '5s'], async () => {
        const fill = 'for size in 512 256 128 64 32 16 8 4 2 1; do fallocate -l ${size}M fill-$size; done';
        execFileSync('sh', ['-c', `${fill}; true`], { cwd: machine.disk, stdio: 'ignore' });
        await sleep(2_000);
        for (const name of readdirSync(machine.disk).filter((each) => each.startsWith('fill-')))
          rmSync(join(machine.disk, name)); // the report needs room
      }),
  },
  {
    what: 'other processes write to the disk',
    cause: ['other-writers'],
    run: (machine) =>
      machine.run(['--duration', '6s', '--set', 'thresholds.maxLatency=40ms'], () => {
        // Two, because a quick disk rests between the files of one.
        for (const file of ['other', 'another'])
          machine.harm(`sh -c "while :; do dd if=/dev/zero of=${file} bs=1M count=200 conv=fsync,notrunc; done"`);
      }),
  },
  {
    what: 'the server is paused once, for 1 s',
    cause: ['one-moment'],
    run: (machine) =>
      machine.run(['--duration', '10s', '--set', 'thresholds.maxLatency=600ms'], async (pid) => {
        signal(pid, 'SIGSTOP');
        await sleep(1_000);
        signal(pid, 'SIGCONT');
      }),
  },
];

describe.skipIf(disks.refusal !== '')(`on a dedicated disk${disks.refusal === '' ? '' : `: ${disks.refusal}`}`, () => {
  afterAll(() => disks.remove());
  table('the cause that bench run reports for the host of one member', () => Machine.open(), faults);
});

// Without fsync, because a disk that stalls during the fault would be a second cause, and the verdict rightly names the larger one.
table('the cause that bench run reports on three members without fsync', () => Cluster.open(3, ['--unsafe-no-fsync']), [
  {
    what: 'other processes saturate the CPU',
    cause: ['host-cpu', 'other-programs'],
    run: (cluster) =>
      cluster.run(['--duration', '4s', '--set', 'thresholds.maxLatency=20ms'], async () => {
        await sleep(later);
        // The fault has to fill several of the host's one-second samples. One shell starts all loops, because each spawn from
        // this process would compete with the loops that already run.
        cluster.harm('timeout', '4', 'sh', '-c', 'for loop in $(seq 8); do while :; do :; done & done; wait');
      }),
  },
]);

table('the cause that bench run reports on three members', () => Cluster.open(3), [
  {
    what: 'the rate is too high',
    cause: ['overload', 'host-cpu'],
    // A quick machine carries nearly 15,000, and with few clients a sync is much of what they wait for.
    // Clients have to be busy in most seconds, and in the last one they only finish: one second of load is too little.
    run: (cluster) => cluster.run(['--rate', '25000', '--clients', '1500', '--duration', '3s'], () => {}),
  },
  {
    what: 'one client is too few for the rate',
    cause: ['clients'],
    run: (cluster) => cluster.run(['--clients', '1', '--set', 'connections=1', '--rate', '1500', ...short], () => {}),
  },
]);
