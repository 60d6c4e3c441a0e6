/**
 * The etcds of this machine, each with what starts it: those that run, and those of which only files tell, because they are down.
 * Settings are read by the reader of `--config`, wherever they stand.
 */
import { access, constants, readlink, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { type LocalEtcd, localEtcds, ownPath } from '../collect/local-etcds.ts';
import { localHost } from '../collect/host.ts';
import { processIds } from '../collect/tcp-sockets.ts';
import { launchesIn } from '../config/formats/index.ts';
import { variablesStart } from '../config/formats/variables-file.ts';
import type { Launch, OtherFiles, Placed } from '../config/launch.ts';
import { isKnown, listOf, type Settings, settingsOf, valueOf } from '../checks/config/settings.ts';
import { launchesOf } from '../config/start/launches.ts';
import { assignmentOf } from '../config/text/words.ts';
import { ofProcess } from '../checks/signals/settings.ts';
import { filesAround, machineFiles } from './config-files.ts';

export interface LocalMember {
  readonly launch: Launch;
  readonly settings: Settings;
  /** Null if it does not run. */
  readonly pid: number | null;
  /** The open database, as a path below /proc; null if it has none, or this user does not see it. */
  readonly database: string | null;
  /** Where a path of its settings is for this process: it may run in a container, or in another folder. */
  readonly pathOf: (named: string) => string;
  /** What tells of it: `the etcd that runs here`. */
  readonly from: string;
}

export const fromNode = 'the built-in server running on this host';

/** Those that serve come first, the oldest before the others, and those that do not run come last. */
export async function localMembers(): Promise<readonly LocalMember[]> {
  const servers = await localEtcds();
  // An etcd that waits at its start has no files open yet.
  const pids = new Set([...servers.map(({ pid }) => pid), ...(await processesNamed('etcd'))]);
  const serverOf = (pid: number): LocalEtcd | undefined => servers.find((each) => each.pid === pid);
  const members = (await Promise.all([...pids].map((pid) => running(pid, serverOf(pid))))).flat();
  for (const told of await toldByFiles(servers)) {
    if (!members.some((member) => isSame(member, told))) members.push(told);
  }
  return members;
}

export interface DataDirectory {
  /** The `--name` of its member. */
  readonly name: string;
  /** It has the folder `member`, and this process can read it. */
  readonly path: string;
}

/** Of the members that have one, whether they run or not. */
export async function localDataDirectories(members?: readonly LocalMember[]): Promise<readonly DataDirectory[]> {
  const found = (members ?? (await localMembers())).map(async (member) => {
    const path = await dataDirectoryOf(member);
    return path === null ? [] : [{ name: valueOf(member.settings, 'name'), path }];
  });
  return (await Promise.all(found)).flat();
}

async function dataDirectoryOf({ settings, database, pathOf }: LocalMember): Promise<string | null> {
  const open = database === null ? null : await readlink(database).catch(() => null);
  const path = pathOf(open === null ? dataDirectoryIn(settings) : dirname(dirname(dirname(open))));
  return (await isReadable(join(path, 'member'))) ? lasting(path) : null;
}

function dataDirectoryIn(settings: Settings): string {
  return valueOf(settings, 'data-dir') || `${valueOf(settings, 'name')}.etcd`;
}

export async function processesNamed(name: string): Promise<readonly number[]> {
  const pids = await processIds(localHost);
  const programs = await Promise.all(pids.map(async (pid) => (await wordsOf(pid))[0]?.split('/').at(-1)));
  return pids.filter((_, i) => programs[i] === name);
}

/** Its command line. */
export async function wordsOf(pid: number): Promise<readonly string[]> {
  return (await localHost.read(`/proc/${pid}/cmdline`)).split('\0').slice(0, -1);
}

/** Without the right to look into the process, its paths are taken for those of this machine. */
export async function pathsOf(pid: number): Promise<LocalMember['pathOf']> {
  if (!(await isReadable(`/proc/${pid}/root`))) return (named) => named;
  const folder = await readlink(`/proc/${pid}/cwd`).catch(() => '/');
  return (named) => join(`/proc/${pid}/root`, isAbsolute(named) ? named : join(folder, named));
}

/** None for an etcd inside another program, such as k3s, and for a proxy. */
async function running(pid: number, server: LocalEtcd | undefined): Promise<readonly LocalMember[]> {
  const words = await wordsOf(pid);
  const start = words.findIndex((word, i) => /(^|\/)etcd[^/]*$/.test(word) || (i > 0 && word === 'node'));
  const isNode = server?.name === 'bench node';
  if (start < 0 || (start > 0 && !isNode)) return [];
  const file = `/proc/${pid}/cmdline`;
  const environment = await localHost.read(`/proc/${pid}/environ`);
  const variables = environment
    .split('\0')
    .flatMap((text) => assignmentOf({ text, file: `/proc/${pid}/environ`, line: null }) ?? [])
    .filter(({ name }) => name.startsWith('ETCD'));
  const placed = (text: string): Placed => ({ text, file, line: null });
  const pathOf = await pathsOf(pid);
  const launches = await launchesOf(
    {
      ...{
        format: ofProcess,
        file,
        commands: [{ words: ['etcd', ...words.slice(start + 1)].map(placed), variables }],
      },
      partOf: (await isReadable(`/proc/${pid}/root`)) ? null : 'the process environment (readable only by root)',
    },
    filesOf(pathOf),
  );
  const from = isNode ? fromNode : 'the etcd process on this host';
  const database = server?.files?.database ?? null;
  return launches.map((launch) => ({ launch, settings: settingsOf(launch), pid, database, pathOf, from }));
}

function filesOf(pathOf: LocalMember['pathOf']): OtherFiles {
  const machine = machineFiles();
  return { ...machine, read: (path, unread) => machine.read(pathOf(path), unread) };
}

/** OpenShift mounts this folder into its pods as static-pod-certs, which its files name. */
const openShift = '/etc/kubernetes/static-pod-resources/etcd-certs';

/** Of two that tell of the same etcd the first counts: a unit has the files that it reads. */
const places: readonly (readonly [pattern: string, from?: string])[] = [
  ['/etc/kubernetes/manifests/etcd.yaml'],
  ['/var/lib/rancher/k3s/server/db/etcd/config', 'the k3s etcd configuration'],
  ['/var/lib/rancher/rke2/server/db/etcd/config', 'the rke2 etcd configuration'],
  ['/etc/systemd/system/etcd*.service'],
  ['/usr/lib/systemd/system/etcd.service'],
  ['/lib/systemd/system/etcd.service'],
  ['/etc/etcd.env', 'the configuration in /etc/etcd.env'],
  ['/etc/etcd/etcd.conf.yml', 'the configuration in /etc/etcd'],
  ['/etc/etcd/etcd.conf', 'the configuration in /etc/etcd'],
  ['/etc/default/etcd', 'the configuration in /etc/default/etcd'],
  [`${openShift}/configmaps/etcd-scripts/etcd.env`, 'the OpenShift etcd configuration'],
];

async function toldByFiles(servers: readonly LocalEtcd[]): Promise<readonly LocalMember[]> {
  const machine = machineFiles();
  const pathOf = (named: string): string => named.replace('/etc/kubernetes/static-pod-certs', openShift);
  const members: LocalMember[] = [];
  for (const [pattern, from] of places) {
    for (const path of await machine.match(pattern)) {
      if (await isAlias(path)) continue;
      const text = (await machine.read(path, null)) ?? '';
      const host = servers.find(({ name }) => name.startsWith('k3s') && path.includes('/k3s/'));
      const [pid, database] = [host?.pid ?? null, host?.files?.database ?? null];
      for (const launch of await launchesAt(text, path)) {
        const member = { launch, settings: settingsOf(launch), pid, database, pathOf, from: from ?? path };
        if (await isInUse(member)) members.push(member);
      }
    }
  }
  return members;
}

async function launchesAt(text: string, path: string): Promise<readonly Launch[]> {
  const others = filesAround(path);
  // OpenShift's file may have only the variables of etcdctl, and so start no etcd.
  if (path.startsWith(openShift)) return launchesOf(await variablesStart(text, path, others), others);
  return launchesIn(text, path, others).catch(() => []);
}

/** A package leaves a unit, also on a machine that needs only its etcdctl. A link to that unit is no more. */
async function isInUse(member: LocalMember): Promise<boolean> {
  const { file, args, variables, configFile } = member.launch;
  const isOfPackage = file.startsWith('/etc/') ? await isLink(file) : file.endsWith('.service');
  const isSetUp = configFile !== null || [...args, ...variables].some((each) => each.file !== file);
  return !isOfPackage || isSetUp || (await stat(dataDirectoryIn(member.settings)).catch(() => null)) !== null;
}

/** Debian's etcd2.service. By that name the unit would read other files. */
async function isAlias(path: string): Promise<boolean> {
  return path.endsWith('.service') && basename(await readlink(path).catch(() => path)) !== basename(path);
}

function isLink(path: string): Promise<boolean> {
  return readlink(path).then(
    () => true,
    () => false,
  );
}

/** Two etcds of a machine have neither a data directory nor a port in common. What a file leaves open may be the same. */
function isSame({ settings: one }: LocalMember, { settings: other }: LocalMember): boolean {
  const portsOf = (settings: Settings): readonly string[] =>
    listOf(settings, 'listen-client-urls').map((url) => url.replace(/^.*:/, ''));
  if (![one, other].every((each) => isKnown(each, 'listen-client-urls') || portsOf(each).join() !== '2379'))
    return true;
  return dataDirectoryIn(one) === dataDirectoryIn(other) || portsOf(one).some((port) => portsOf(other).includes(port));
}

/** A path of this machine, if it is the same file there: one below /proc ends with the process. */
export async function lasting(path: string): Promise<string> {
  const plain = ownPath(path);
  const [here = null, there = null] = await Promise.all([plain, path].map((each) => stat(each).catch(() => null)));
  return here !== null && here.ino === there?.ino && here.dev === there.dev ? plain : path;
}

function isReadable(path: string): Promise<boolean> {
  return access(path, constants.R_OK).then(
    () => true,
    () => false,
  );
}
