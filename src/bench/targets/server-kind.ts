/** The kinds of server that bench starts: a real etcd, and its own node. Both take etcd's flags. */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ExitCode, Failure } from '../../base/failure.ts';
import { builtFile } from '../../base/files.ts';
import { findProgram } from './child-server.ts';

export interface ServerKind {
  /** The name in messages: `etcd`, `embedded node`. */
  readonly title: string;
  readonly program: string;
  /** The arguments before etcd's flags. */
  readonly firstArguments: readonly string[];
  /** The program and its first arguments as a user would type them. */
  readonly shownProgram: readonly string[];
  /** See ChildCommand. */
  readonly endsWithStdin: boolean;
  /** Whether it has the flag `--restore`. */
  readonly takesBackups: boolean;
}

/** The server of a `--target`. */
export interface ServerChoice {
  readonly kind: 'etcd' | 'embedded';
  /** Of an etcd binary on this host; null to look in PATH. */
  readonly path: string | null;
  /** For messages: `--target etcd:3`. */
  readonly flag: string;
}

export async function findLocalServer({ kind, path, flag }: ServerChoice): Promise<ServerKind> {
  return kind === 'embedded' ? embeddedKind() : etcdKind(path, flag);
}

export function etcdAt(program: string): ServerKind {
  const shownProgram = [basename(program)];
  return { title: 'etcd', program, firstArguments: [], shownProgram, endsWithStdin: false, takesBackups: false };
}

/** `path` is the program; null to look in PATH. `flag` is for messages. Throws a Failure ETCD_MISSING. */
export async function etcdKind(path: string | null, flag: string): Promise<ServerKind> {
  const program = await findProgram(path ?? 'etcd');
  if (program !== null) return etcdAt(program);
  const [why, remedy] =
    path === null
      ? [
          'etcd was not found in PATH',
          'install etcd (Debian: etcd-server), or pass the path of an etcd binary (see --help)',
        ]
      : ['no such executable file', 'pass the path of an etcd binary'];
  throw new Failure('ETCD_MISSING', `${flag}: ${why}`, { exitCode: ExitCode.unreachable, remedy });
}

/** `bench node` in its own process, so that it is measured over a socket like etcd. */
export function embeddedKind(): ServerKind {
  return {
    title: 'embedded node',
    program: process.execPath,
    firstArguments: [fileURLToPath(builtFile('cli/main.js')), 'node'],
    shownProgram: ['bench', 'node'],
    endsWithStdin: true,
    takesBackups: true,
  };
}
