import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it } from 'vitest';
import { nowMs, sleep } from '../../src/base/clock.ts';
import { ProgramMeter, type ProgramsUse } from '../../src/metrics/program-meter.ts';

const onLinux = it.runIf(process.platform === 'linux');

/** Runs for a second, as a child of a shell and not of this process. */
async function used(script: string): Promise<ProgramsUse> {
  const meter = new ProgramMeter(nowMs());
  const shell = spawn('sh', ['-c', `${script} & trap "kill $!" TERM; wait`], { stdio: 'ignore' });
  const exit = once(shell, 'exit');
  try {
    await once(shell, 'spawn');
    await sleep(1_000);
    return meter.finish(nowMs(), 1_000);
  } finally {
    shell.kill();
    await exit;
  }
}

onLinux('the per-process usage meter reports the process that keeps a core busy, but no kernel threads', async () => {
  const { programs, all } = await used('awk "BEGIN { while (1) i++ }"');
  const busy = programs.find(({ name }) => name.endsWith('awk'));
  expect(busy?.cpuCores).toBeGreaterThan(0);
  expect(all.cpuCores).toBeGreaterThanOrEqual(busy!.cpuCores);
  expect(programs.some(({ name }) => name.startsWith('kworker'))).toBe(false);
});

onLinux('the per-process usage meter excludes the children of the measuring process', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'own-'));
  const program = join(directory, 'own-program');
  await writeFile(program, '#!/bin/sh\nread line\n', { mode: 0o755 });
  const own = spawn(program, { stdio: ['pipe', 'ignore', 'ignore'] });
  await once(own, 'spawn');
  await sleep(100);
  const names = new ProgramMeter(nowMs()).finish(nowMs() + 1, 1_000).programs.map(({ name }) => name);
  expect(names).not.toContain('own-program');
  own.kill();
  await rm(directory, { recursive: true });
});

onLinux('the per-process usage meter reports the process that writes to a disk', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'writer-'));
  try {
    const { programs } = await used(`dd if=/dev/zero of=${directory}/file bs=64K count=20000 oflag=dsync`);
    expect(programs.find(({ name }) => name === 'dd')?.writtenBytesPerSec ?? 0).toBeGreaterThan(1e6);
  } finally {
    await rm(directory, { recursive: true });
  }
});

const mebibyte = 1024 ** 2;
/** Each script says when it is ready, and waits for a line. `$W n` writes n MiB. */
const waits = 'echo; read line';

for (const { title, script, mebibytes, first } of [
  { title: 'a child process that wrote only before the measurement', script: `sh -c '$W 8; ${waits}'`, mebibytes: 0 },
  {
    title: 'a grandchild process that wrote only before the measurement',
    script: `sh -c "sh -c '$W 8; ${waits}'; true"`,
    mebibytes: 0,
  },
  {
    title: 'a child process that wrote before and during the measurement',
    script: `sh -c '$W 8; ${waits}; $W 2'`,
    mebibytes: 2,
  },
  { title: 'a child process that started and exited between two samples', script: `${waits}; $W 2`, mebibytes: 2 },
  {
    title: 'a process that wrote before the measurement, and then changed its name with exec',
    script: `$W 8; ${waits}; exec $0 -c '${waits}'`,
    mebibytes: 0,
    first: 'sh',
  },
])
  onLinux(`the per-process usage meter counts ${mebibytes} MiB of disk writes for ${title}`, async () => {
    const directory = await mkdtemp(join(tmpdir(), 'parent-'));
    const name = directory.slice(-13); // other tests have shells too
    const program = join(directory, name);
    await symlink('/bin/sh', program);
    await writeFile(join(directory, 'write'), `exec dd if=/dev/zero of=${directory}/$$ bs=1M count=$1 status=none`);
    const env = { ...process.env, W: `sh ${directory}/write` };
    const shell = spawn(first ?? program, ['-c', `${script}; ${waits}`, program], {
      env,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const exit = once(shell, 'exit');
    const lines = createInterface(shell.stdout)[Symbol.asyncIterator]();
    try {
      await lines.next();
      const meter = new ProgramMeter(0, -1);
      shell.stdin.write('\n');
      await lines.next();
      const written = meter.finish(1_000, 10_000).programs.find((each) => each.name === name)?.writtenBytesPerSec;
      expect(Math.round(written! / mebibyte)).toBe(mebibytes);
    } finally {
      shell.stdin.end();
      await exit;
      await rm(directory, { recursive: true });
    }
  });
