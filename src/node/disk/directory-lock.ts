/**
 * One process per directory. Node has no flock. On Linux two listening sockets do the same, because the kernel closes
 * them however their process ends, and because they answer even for a process that is stopped:
 *
 *   an abstract socket, named after the directory's device and inode: a second listener fails at once. Its name is only
 *   known within one network namespace.
 *   a socket file in the directory, the claim, for the others: containers that share a volume.
 *
 * A claim listens before it gets its name, gets its name before it looks for other claims, and never uses a name twice.
 * So of two processes at least the later one sees the other. If both come at once, both may be refused. A claim without
 * an answer belongs to a dead process and is removed.
 *
 * Elsewhere a file with the pid is the lock, held while a process with that pid lives, which may refuse too much. On
 * Linux that file only names the holder in the error message.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { ExitCode, Failure, systemCodeOf } from '../../base/failure.ts';

export interface DirectoryLock {
  /** Resolves once another process can take the lock. */
  release(): Promise<void>;
}

const pidFileName = 'lock';
const claimName = /^lock-[0-9a-f]{16}$/;
/** What a file system without sockets answers, or a system without /proc, for which libuv says EACCES. */
const unsupportedCodes = new Set(['EPERM', 'ENOTSUP', 'ENOSYS', 'EINVAL', 'EACCES']);

/** Throws `Failure` DIRECTORY_LOCKED, or node's error when the directory cannot be used. */
export async function lockDirectory(
  directory: string,
  platform: NodeJS.Platform = process.platform,
): Promise<DirectoryLock> {
  const pidFile = join(directory, pidFileName);
  if (platform !== 'linux' && isHeld(pidFile)) throw locked(directory, holderIn(pidFile));
  const sockets = platform === 'linux' ? await lockWithSockets(directory, pidFile) : [];
  const release = async (): Promise<void> => {
    rmSync(pidFile, { force: true });
    for (const socket of sockets) await socket.release();
  };
  try {
    writeFileSync(pidFile, `${process.pid}\n`, { mode: 0o600 });
  } catch (error) {
    await release();
    throw error;
  }
  return { release };
}

/** The same for every path that leads to the directory. */
export function identityOf(directory: string): string {
  const { dev, ino } = statSync(directory, { bigint: true });
  return `${dev}-${ino}`;
}

async function lockWithSockets(directory: string, pidFile: string): Promise<DirectoryLock[]> {
  const server = await listenOn(`\0quorumbench-${identityOf(directory)}`);
  if (server === null) throw locked(directory, holderIn(pidFile));
  const listener = { release: () => stopListening(server) };
  try {
    const claim = await claimDirectory(directory);
    if (claim === null) throw locked(directory, 'a process in another container (another network namespace)');
    return [claim, listener];
  } catch (error) {
    await listener.release();
    throw error;
  }
}

// The claim.

/** Null when another process has the directory. Linux only. Where no socket can be made, the claim protects nothing. */
export async function claimDirectory(directory: string): Promise<DirectoryLock | null> {
  const descriptor = openSync(directory, 'r');
  try {
    // The path of a socket has at most 108 bytes, the path of a directory any number.
    return await claimWithin(`/proc/self/fd/${descriptor}`, directory);
  } finally {
    closeSync(descriptor);
  }
}

async function claimWithin(shortPath: string, directory: string): Promise<DirectoryLock | null> {
  const name = `lock-${randomBytes(8).toString('hex')}`;
  const server = await listenOn(join(shortPath, `${name}.new`)).catch((error: unknown) => {
    if (unsupportedCodes.has(systemCodeOf(error) ?? '')) return null;
    throw error;
  });
  if (server === null) return { release: () => Promise.resolve() };
  const release = (): Promise<void> => {
    rmSync(join(directory, name), { force: true });
    return stopListening(server);
  };
  let isAlone = false;
  try {
    renameSync(join(directory, `${name}.new`), join(directory, name));
    isAlone = await removeDeadClaims(shortPath, name);
  } finally {
    if (!isAlone) await release();
  }
  return isAlone ? { release } : null;
}

/** False when another claim is alive. */
async function removeDeadClaims(directory: string, ownName: string): Promise<boolean> {
  for (const name of readdirSync(directory)) {
    if (name === ownName || !claimName.test(name)) continue;
    if (await isAnswering(join(directory, name))) return false;
    rmSync(join(directory, name), { force: true });
  }
  return true;
}

// Listening sockets.

/** Null when another process listens there. */
function listenOn(path: string): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.on('error', (error) => {
      if (systemCodeOf(error) === 'EADDRINUSE') resolve(null);
      else reject(error);
    });
    server.listen(path, () => {
      server.unref(); // a lock keeps no process alive
      resolve(server);
    });
  });
}

function stopListening(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

/**
 * False only if it is certain that no process listens. One that refuses us, or has too many waiting connections, is
 * alive.
 */
function isAnswering(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', (error) => {
      const code = systemCodeOf(error);
      resolve(code !== 'ECONNREFUSED' && code !== 'ENOENT');
    });
  });
}

// The file with the pid.

function isHeld(pidFile: string): boolean {
  const pid = pidIn(pidFile);
  if (pid === null || pid === process.pid) return pid !== null;
  try {
    process.kill(pid, 0); // only asks whether the process exists
    return true;
  } catch (error) {
    return systemCodeOf(error) !== 'ESRCH';
  }
}

function pidIn(pidFile: string): number | null {
  try {
    const pid = Number(readFileSync(pidFile, 'utf8'));
    return Number.isSafeInteger(pid) && pid > 0 ? pid : null;
  } catch {
    return null;
  }
}

function holderIn(pidFile: string): string {
  const pid = pidIn(pidFile);
  return pid === null ? 'another process' : `process ${pid}`;
}

function locked(directory: string, holder: string): Failure {
  return new Failure('DIRECTORY_LOCKED', `${directory} is in use by ${holder}`, {
    exitCode: ExitCode.fail,
    remedy: 'stop that process, or choose another directory',
  });
}
