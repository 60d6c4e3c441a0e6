/** Disks of known speed: loop devices with ext4, some of them limited by the blkio cgroup. Needs root and cgroup v1. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const limits = '/sys/fs/cgroup/blkio/blkio.throttle.write_iops_device';

export interface Disks {
  /** One for each disk; empty if they could not be created. */
  readonly directories: readonly string[];
  /** Why not, in the form that .ci/runner.mjs accepts; '' if all were created. */
  readonly refusal: string;
  remove(): void;
}

/** Creates a disk for each speed, in writes per second; null for no limit. */
export function mountDisks(...speeds: readonly (number | null)[]): Disks {
  const root = mkdtempSync(join(tmpdir(), 'disks-'));
  const undo: (() => void)[] = [() => rmSync(root, { recursive: true })];
  const remove = (): void => undo.splice(0).forEach((step) => step());
  let step = 'mount';
  try {
    const directories = speeds.map((speed, i) => {
      const directory = join(root, `disk-${i}`);
      const image = `${directory}.image`;
      mkdirSync(directory);
      run('truncate', '--size=1G', image);
      run('mkfs.ext4', '-q', '-F', image);
      step = 'mount';
      run('mount', '-o', 'loop', image, directory);
      undo.unshift(() => run('umount', directory));
      const device = run('findmnt', '--noheadings', '--output', 'MAJ:MIN', directory);
      step = 'blkio';
      if (speed !== null) undo.unshift(holdBack(device, speed));
      return directory;
    });
    return { directories, refusal: '', remove };
  } catch {
    remove();
    return { directories: [], refusal: `${step} is refused here (it needs root and cgroup v1)`, remove };
  }
}

/** Returns a function that removes the limit. */
function holdBack(device: string, writesPerSecond: number): () => void {
  writeFileSync(limits, `${device} ${writesPerSecond}`);
  if (!readFileSync(limits, 'utf8').includes(device)) throw new Error('the limit was not taken');
  return () => writeFileSync(limits, `${device} 0`);
}

function run(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
}
