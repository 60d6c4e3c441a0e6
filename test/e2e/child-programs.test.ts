/** The built command leaves no kubectl or ssh behind. Shell scripts that hang stand in for them. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, expect, it } from 'vitest';

const directory = mkdtempSync(join(tmpdir(), 'qb-children-'));
afterAll(() => rmSync(directory, { recursive: true }));

const pidFile = join(directory, 'pids');
const hang = `#!/bin/sh\necho $$ >>${pidFile}\nexec /bin/sleep 60\n`;
for (const program of ['kubectl', 'ssh']) writeFileSync(join(directory, program), hang, { mode: 0o755 });

const started = (): readonly string[] => readFileSync(pidFile, 'utf8').match(/\d+/g) ?? [];

/** In a container without an init process, a killed orphan stays a zombie. */
function isRunning(pid: string): boolean {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

it.each([
  ['SIGINT', 'main.js check --kube'],
  ['SIGTERM', 'main.js check --kube --every 30s'],
  ['SIGHUP', 'main.js check --ssh cp1'],
  ['SIGTERM', 'kubectl-plugin.js -n milvus'],
] as const)(
  'on %s, "%s" prints "interrupted", exits with code 130 and leaves no child process',
  async (signal, line) => {
    writeFileSync(pidFile, '');
    const [script, ...args] = line.split(' ');
    const bench = spawn(process.execPath, [join(import.meta.dirname, '../../dist/cli', script!), ...args], {
      env: { PATH: directory },
    });
    const ended = Promise.all([text(bench.stderr), once(bench, 'close')]);
    await expect.poll(started, { timeout: 60_000 }).not.toEqual([]);
    bench.kill(signal);
    expect(await ended).toEqual(['bench: interrupted\n', [130, null]]);
    await expect.poll(() => started().filter(isRunning)).toEqual([]);
  },
);
