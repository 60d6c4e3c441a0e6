/** Finds the cgroups of a process, in version 1 and 2 (cgroups(7)). The limit of any ancestor applies to the process too. */
import { dirname, join } from 'node:path';
import { isAbove, type MountEntry, parseMounts } from '../../metrics/proc-texts.ts';
import type { Host } from '../host.ts';
import { printable } from './meter.ts';
import type { Owner } from './resource-evidence.ts';

export type Controller = 'cpu' | 'memory' | 'blkio' | 'pids' | 'freezer';

export interface Cgroup {
  readonly controller: Controller;
  readonly version: 1 | 2;
  /** As in /proc/PID/cgroup. */
  readonly path: string;
  readonly directory: string;
}

/** Returns the cgroup of the process first, and then its ancestors. */
export type Cgroups = (controller: Controller) => readonly Cgroup[];

const depthMax = 16;

export async function cgroupsOf(host: Host, pid: number): Promise<Cgroups> {
  const [membership, ours, theirs] = await Promise.all([
    host.read(`/proc/${pid}/cgroup`),
    host.read('/proc/self/mountinfo').then(parseMounts),
    host.read(`/proc/${pid}/mountinfo`).then(parseMounts),
  ]);
  // From another container, the cgroups of the process are visible only through its own mounts.
  const mounts = [...ours, ...theirs.map((mount) => ({ ...mount, point: `/proc/${pid}/root${mount.point}` }))];
  return (controller) => {
    const { version, path } = placeIn(membership, controller);
    const mount = mounts.find((each) => isHierarchy(each, controller, version) && shows(each, path));
    if (mount === undefined) return [];
    const paths = [path];
    while (paths.at(-1) !== mount.root && paths.length < depthMax) paths.push(dirname(paths.at(-1)!));
    const directoryOf = (each: string): string => join(mount.point, each.slice(mount.root.length));
    return paths.map((each) => ({ controller, version, path: each, directory: directoryOf(each) }));
  };
}

/** If both versions are mounted, a controller belongs to version 1. */
function placeIn(membership: string, controller: Controller): Pick<Cgroup, 'version' | 'path'> {
  const v1 = new RegExp(`^\\d+:(?:[^:]*,)?${controller}(?:,[^:]*)?:(.*)$`, 'm').exec(membership)?.[1];
  return v1 === undefined ? { version: 2, path: /^0::(.*)$/m.exec(membership)?.[1] ?? '' } : { version: 1, path: v1 };
}

function isHierarchy({ fileSystem, superOptions }: MountEntry, controller: Controller, version: 1 | 2): boolean {
  return version === 2
    ? fileSystem === 'cgroup2'
    : fileSystem === 'cgroup' && superOptions.split(',').includes(controller);
}

/** A path outside our cgroup namespace begins with `/..`. */
function shows({ root }: MountEntry, path: string): boolean {
  return path !== '' && isAbove(root, path) && !join('.', path.slice(root.length)).startsWith('..');
}

/** `membership` is the text of /proc/PID/cgroup. */
export function isInside(membership: string, { controller, path }: Cgroup): boolean {
  return isAbove(path, placeIn(membership, controller).path);
}

/** A file of a cgroup, for reports. */
export function fileOf({ directory }: Cgroup, name: string): string {
  return printable(join(directory, name));
}

/** Infinity for `max`, and if the file is missing. */
export function parseLimit(text: string): number {
  return /^\d/.test(text) ? Number(text) : Infinity;
}

/** The pod, container or systemd service that a cgroup path names. */
export async function ownerOf(host: Host, membership: string): Promise<Owner | null> {
  const uid = /kubepods.*pod([0-9a-f][0-9a-f_-]{31,35})/.exec(membership)?.[1]?.replaceAll('_', '-');
  if (uid !== undefined) {
    // The kubelet names each log directory NAMESPACE_NAME_UID.
    const logs = await host.files.list('/var/log/pods').catch(() => []);
    const name = logs
      .find((each) => each.endsWith(`_${uid}`))
      ?.split('_', 2)
      .join('/');
    return { kind: 'pod', name: printable(name ?? uid) };
  }
  const container = /(?:docker|libpod|crio|containerd)[-/]([0-9a-f]{12})/.exec(membership)?.[1];
  if (container !== undefined) return { kind: 'container', name: container };
  const unit = /\/system\.slice\/(?:.*\/)?([^/\n]+\.service)/.exec(membership)?.[1];
  return unit === undefined ? null : { kind: 'unit', name: printable(unit) };
}
