/**
 * Turns a shell into an agent (agent.ts). The shell creates every directory of the run, and deletes them when the agent exits.
 * From the first directory on, neither waits for us longer than `silenceMsMax`, so the host cleans up without our help.
 */
import { createInterface } from 'node:readline';
import { orAborted } from '../../base/clock.ts';
import { ExitCode, Failure, shortened } from '../../base/failure.ts';
import { RpcConnection, silenceMsMax } from '../../base/rpc.ts';
import { quote } from '../../collect/ssh/remote-shell.ts';
import type { Agent } from './agent.ts';
import { type Binary, chunksOf, requireArchitecture, unpackScript } from './payload.ts';
import type { Setup, Shell } from './shell.ts';

export interface Deployment {
  /** The name of the run's directory in each of `parents`. */
  readonly directoryName: string;
  readonly parents: readonly string[];
  readonly payload: Buffer;
  /** For a host without a recent Node.js. */
  readonly node: () => Promise<Binary>;
}

export interface RemoteHost {
  readonly name: string;
  readonly address: string;
  readonly architecture: string;
  readonly agent: Agent;
  /** See `RpcConnection.closed`. */
  readonly closed: AbortSignal;
}

/** Node.js, etcd and this package take about 200 MiB. The rest is for server logs, and for the host. */
const workspaceKiBMin = 768 * 1_024;
const stepMsMax = 2 * silenceMsMax;

const hasRecentNode = `node -e 'const [major, minor] = process.versions.node.split(".").map(Number);
  process.exit(major > 20 || (major === 20 && minor >= 19) ? 0 : 1)'`;
const factsScript = `${hasRecentNode} </dev/null >/dev/null 2>&1; echo $? $(uname -sm) $SSH_CONNECTION`;

export async function deployAgent(shell: Shell, deployment: Deployment, setup: Setup): Promise<RemoteHost> {
  const { name, process: child } = shell;
  const exited = new Promise<true>((resolve) => child.once('exit', () => resolve(true)));
  let connection: RpcConnection | null = null;
  setup.defer(async () => {
    const wasLost = connection?.closed.aborted === true;
    connection?.close();
    child.stdin.end();
    if (!wasLost && (await orAborted(exited, AbortSignal.timeout(silenceMsMax))) === null)
      setup.warn(`${name} did not confirm its cleanup: look there for directories named ${deployment.directoryName}*`);
    child.kill();
  });
  const facts = await bootstrap(shell, deployment);
  connection = new RpcConnection(name, child.stdout, child.stdin);
  return { name, ...facts, agent: await connection.peerService<Agent>(), closed: connection.closed };
}

/** Sends nothing before the shell asks for it, because a shell reads ahead. */
async function bootstrap(shell: Shell, deployment: Deployment): Promise<Pick<RemoteHost, 'address' | 'architecture'>> {
  const { name, process: child } = shell;
  const reader = createInterface(child.stdout);
  const lines: AsyncIterator<string, undefined> = reader[Symbol.asyncIterator]();
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr = chunk.toString().trim()));
  const exchange = async (input: string | Buffer, expected: RegExp): Promise<string> => {
    child.stdin.write(input);
    const line = (await orAborted(lines.next(), AbortSignal.timeout(stepMsMax)))?.value;
    if (line !== undefined && expected.test(line)) return line;
    const why = shortened((line ?? (stderr || 'the connection was lost')).replace(/\p{C}+/gu, ' '), 400);
    throw new Failure('HOST_SETUP', `${name}: ${why}`, { exitCode: line ? ExitCode.usage : ExitCode.unreachable });
  };
  const facts = await exchange(`{ ${factsScript}; }\n`, /^\d+ /);
  const [nodeStatus, system, architecture = '', , , sshAddress = ''] = facts.split(' ');
  if (system !== 'Linux') throw new Failure('HOST_SETUP', `${name} is not a Linux host`);
  const node = nodeStatus === '0' ? null : await deployment.node();
  if (node !== null) requireArchitecture(node, { name, architecture }, nodeRemedy);
  const uploads = { node: node === null ? [] : chunksOf(node.bytes), payload: chunksOf(deployment.payload) };
  for (const input of [`{ ${agentScript(deployment, uploads)}\n}\n`, ...uploads.node, ...uploads.payload])
    await exchange(input, /^ready$/);
  reader.close();
  return { architecture, address: shell.address ?? sshAddress };
}

const nodeRemedy = 'pass --node with a Node.js binary for that host (20.19 or newer), or install Node.js there';

/** sudo only creates and removes an empty directory, and only in a parent that the user cannot write to. */
function agentScript(
  { directoryName, parents }: Deployment,
  uploads: Record<'node' | 'payload', readonly Buffer[]>,
): string {
  const sizes = (chunks: readonly Buffer[]): string => chunks.map(({ length }) => length).join(' ');
  return `
    name=${quote(directoryName)} workspace=
    each_parent() { for parent in ${parents.map(quote).join(' ')}; do $1 "$parent/$name"; done; }
    fail() { echo "$1"; exit 1; }
    create() {
      [ -d "$parent" ] || fail "$parent is not a directory"
      mkdir "$1" || { sudo -n mkdir -m 700 "$1" && sudo -n chown -h "$(id -u)" "$1"; } </dev/null ||
        fail "cannot create a directory in $parent; choose a directory that your user can write to"
    }
    remove() { [ ! -O "$1" ] || rm -rf "$1" || sudo -n rmdir "$1" </dev/null; }
    try_workspace() {
      [ -z "$workspace" ] && [ $(($(stat -f -c '%a * %S / 1024' "\${1%/*}" || echo 0))) -ge ${workspaceKiBMin} ] && mkdir "$1" || return
      echo '#!/bin/sh' >"$1/test" && chmod +x "$1/test" && "$1/test" && workspace=$1 || rm -rf "$1"
    }
    try_inside() { try_workspace "$1/bin"; }
    receive() {
      file=$1; shift
      for size; do echo ready && timeout ${silenceMsMax / 1e3} head -c $size >>$file || exit; done
    }
    trap 'trap "" HUP INT TERM PIPE; cd /; remove "$workspace"; each_parent remove' EXIT
    trap exit HUP INT TERM PIPE
    umask 077
    each_parent create 2>/dev/null
    { for parent in /var/tmp /tmp "$HOME"; do try_workspace "$parent/$name.bin"; done; each_parent try_inside; } 2>/dev/null
    [ -n "$workspace" ] && cd "$workspace" ||
      fail "no directory has ${workspaceKiBMin / 1_024} MiB free and allows executables; free up space in /var/tmp"
    receive node ${sizes(uploads.node)}
    receive payload ${sizes(uploads.payload)}
    if [ -e node ]; then chmod +x node; else ln -s "$(command -v node)" node; fi
    error=$(./node -e ${quote(unpackScript)} 2>&1 </dev/null) ||
      fail "Node.js does not run ($(echo "\${error:-no error message}" | head -n 1)); ${nodeRemedy}"
    rm payload; sync node # or the kernel would write them back during the first round
    echo ready
    ./node dist/bench/remote/agent-main.js
    exit`;
}
