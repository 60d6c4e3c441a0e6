/** Makes the server of a `--target` available on all hosts, under the same command. */
import { randomUUID } from 'node:crypto';
import { ExitCode, Failure } from '../../base/failure.ts';
import { formatList } from '../../base/figures.ts';
import { findProgram } from '../targets/child-server.ts';
import { embeddedKind, etcdAt, etcdKind, type ServerChoice, type ServerKind } from '../targets/server-kind.ts';
import type { RemoteHost } from './deploy-agent.ts';
import { chunksOf, readBinary, requireArchitecture } from './payload.ts';

const remedy = 'upload an etcd binary for these hosts with --target etcd@/path/to/etcd';
const exitCode = ExitCode.unreachable;

/** Without a path, etcd is that of the hosts if all have one, and otherwise that of this host. */
export async function installServer(
  { kind, path, flag }: ServerChoice,
  hosts: readonly RemoteHost[],
): Promise<ServerKind> {
  if (kind === 'embedded') return builtInServer(hosts);
  if (path !== null) return upload((await etcdKind(path, flag)).program, hosts);
  const { versions, failed } = await tryOnAll(['etcd', '--version'], hosts);
  if (failed !== null) {
    const local = await findProgram('etcd');
    if (local !== null) return upload(local, hosts);
    throw new Failure('ETCD_MISSING', `${flag}: etcd was not found in PATH on ${failed}, or on this host`, {
      remedy,
      exitCode,
    });
  }
  if (new Set(versions).size === 1) return etcdAt('etcd');
  const each = hosts.map(({ name }, i) => `${versions[i]!.split(' ').at(-1)} on ${name}`);
  throw new Failure('ETCD_VERSIONS', `the hosts have different versions of etcd: ${formatList(each)}`, { remedy });
}

async function upload(path: string, hosts: readonly RemoteHost[]): Promise<ServerKind> {
  const binary = await readBinary(path);
  for (const host of hosts) requireArchitecture(binary, host, remedy);
  const program = `${randomUUID()}/etcd`;
  for (const chunk of chunksOf(binary.bytes))
    await Promise.all(hosts.map(({ agent }) => agent.append(program, chunk, 0o700)));
  const { failed } = await tryOnAll([program, '--version'], hosts);
  if (failed === null) return etcdAt(program);
  throw new Failure('ETCD_MISSING', `${path} does not run on ${failed}`, {
    remedy: "use a statically linked etcd, such as that of etcd's releases",
    exitCode,
  });
}

async function builtInServer(hosts: readonly RemoteHost[]): Promise<ServerKind> {
  const { failed } = await tryOnAll(['./node', '-p', 'require("lmdb").version'], hosts);
  if (failed === null) return { ...embeddedKind(), program: './node', firstArguments: ['dist/cli/main.js', 'node'] };
  const needs = 'it needs glibc 2.34, and the same system and architecture as this host';
  throw new Failure('TARGET', `the built-in server does not run on ${failed}: ${needs}`, {
    remedy: 'use --target etcd',
  });
}

async function tryOnAll(command: readonly string[], hosts: readonly RemoteHost[]) {
  const versions = await Promise.all(hosts.map(({ agent }) => agent.versionOf(command)));
  const names = hosts.flatMap(({ name }, i) => (versions[i] === null ? name : []));
  return { versions, failed: names.length === 0 ? null : formatList(names) };
}
