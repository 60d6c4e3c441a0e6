/**
 * A network namespace for copies of data directories. A copy calls the peer URLs in its data, whatever its flags say, and so would
 * disturb the cluster that it is from. In the namespace these addresses are its own, and nothing leads out.
 *
 * The whole command runs again in there, so that the load reaches the members.
 */
import { execFile } from 'node:child_process';
import { existsSync, readlinkSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Failure, messageOf } from '../../base/failure.ts';
import { findProgram } from './child-server.ts';

/** Set for the command in the namespace. It names the network and the mounts that it has left. */
const variable = 'BENCH_LEFT_NAMESPACES';

function namespaces(): readonly string[] {
  return ['net', 'mnt'].map((kind) => readlinkSync(`/proc/self/ns/${kind}`));
}

export function hasLeftNetwork(): boolean {
  return process.env[variable] !== undefined;
}

/** The words before a command that runs it in new namespaces, and its environment. Throws a Failure NAMESPACE. */
export async function isolation(): Promise<{ readonly words: readonly string[]; readonly env: NodeJS.ProcessEnv }> {
  if (process.platform !== 'linux') throw refusal('network namespaces require Linux');
  const plain = ['unshare', '--net', '--mount'];
  const asUser = [...plain, '--map-root-user'];
  let why = '';
  // In a user namespace root may not read the files of other users.
  for (const words of process.geteuid?.() === 0 ? [plain, asUser] : [asUser]) {
    try {
      await run([...words, await toolPath('ip'), 'link', 'set', 'lo', 'up']);
      // Go then reads /etc/hosts itself, and asks no service of the machine for names.
      return { words, env: { ...process.env, [variable]: namespaces().join(), GODEBUG: 'netdns=go' } };
    } catch (thrown) {
      why = reasonOf(thrown);
    }
  }
  throw refusal(why);
}

/** Proof that this process is in a network of its own. Copies are started only with it. */
export class OwnNetwork {
  readonly #addresses: ReadonlyMap<string, string>;

  /** Gives the namespace the addresses and names of these URLs. Call it once. Throws a Failure NAMESPACE. */
  static async open(urls: readonly URL[]): Promise<OwnNetwork> {
    const left = process.env[variable]?.split(',') ?? [];
    // In a new namespace not even lo is up.
    if (
      left.length !== 2 ||
      namespaces().some((name) => left.includes(name)) ||
      Object.keys(networkInterfaces()).length > 0
    )
      throw refusal(`${variable} is set, but the process is not in a new namespace`);
    const hosts = [...new Set(urls.map(hostOf))];
    const names = hosts.filter((host) => isIP(host) === 0 && host !== 'localhost');
    const addresses = new Map([
      ['localhost', '127.0.0.1'],
      ...names.map((name, i) => [name, `127.0.44.${i + 1}`] as const),
    ]);
    try {
      const ip = await toolPath('ip');
      await run([ip, 'link', 'set', 'lo', 'up']);
      for (const host of hosts.filter((each) => isIP(each) !== 0 && !/^(127\.|::1?$|0\.0\.0\.0$)/.test(each)))
        await run([ip, 'address', 'add', host, 'dev', 'lo', ...(isIP(host) === 6 ? ['nodad'] : [])]);
      await replaceFile('/etc/hosts', [...addresses].map(([name, address]) => `${address} ${name}\n`).join(''));
      if (existsSync('/etc/nsswitch.conf')) await replaceFile('/etc/nsswitch.conf', 'hosts: files\n');
    } catch (thrown) {
      throw refusal(reasonOf(thrown));
    }
    return new OwnNetwork(addresses);
  }

  private constructor(addresses: ReadonlyMap<string, string>) {
    this.#addresses = addresses;
  }

  /** etcd listens only at addresses, not at names. */
  listenUrl(url: URL): string {
    return `${url.protocol}//${this.#addresses.get(url.hostname) ?? url.hostname}:${portOf(url)}`;
  }
}

/** Without the brackets of IPv6. */
export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, '$1');
}

export function portOf({ port, protocol }: URL): number {
  return port !== '' ? Number(port) : protocol === 'https:' ? 443 : 80;
}

/** Only for this mount namespace. */
async function replaceFile(path: string, text: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'quorumbench-'));
  try {
    await writeFile(join(folder, 'file'), text);
    await run([await toolPath('mount'), '--no-mtab', '--bind', join(folder, 'file'), path]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** The PATH of a user often lacks sbin. */
async function toolPath(name: string): Promise<string> {
  return (await findProgram(name)) ?? (await findProgram(`/usr/sbin/${name}`)) ?? `/sbin/${name}`;
}

async function run([program, ...words]: readonly string[]): Promise<void> {
  await promisify(execFile)(program!, words, { timeout: 30_000 });
}

function reasonOf(thrown: unknown): string {
  return messageOf(thrown)
    .trim()
    .split('\n')
    .at(-1)!
    .replace(/^spawn (\S+) ENOENT$/, '$1 is not installed');
}

function refusal(why: string): Failure {
  return new Failure(
    'NAMESPACE',
    `--data needs a network namespace to keep the copies from contacting the real cluster: ${why}`,
    {
      remedy: 'run it on Linux with unshare and ip (Debian: util-linux, iproute2), as root or with user namespaces',
    },
  );
}
