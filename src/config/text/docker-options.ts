/** The options that docker, compose and podman share. */
import type { Container, Mount, Placed, Variable } from '../launch.ts';

/** The values of `--volume`, `--mount` and `--tmpfs`. */
interface MountOptions {
  readonly volumes: readonly string[];
  readonly mounts: readonly string[];
  readonly tmpfs: readonly string[];
}

/** What a container sees of the machine, and where. */
export function storageOf(options: MountOptions): Required<Pick<Container, 'mounts' | 'volumes' | 'scratch'>> {
  const isTmpfs = (mount: string): boolean => mount.includes('type=tmpfs');
  const volumes = [...options.volumes, ...options.mounts.filter((mount) => !isTmpfs(mount)).map(volumeOf)];
  return {
    mounts: volumes.flatMap((volume) => mountIn(volume) ?? []),
    volumes: volumes.map(targetOf),
    scratch: [
      ...options.mounts.filter(isTmpfs).map(volumeOf).map(targetOf),
      ...options.tmpfs.map((path) => path.replace(/:.*/, '')),
    ],
  };
}

/** `type=bind,source=/etc/etcd,target=/etc/etcd` as `-v` has it. */
export function volumeOf(mount: string): string {
  const part = (names: string): string => new RegExp(`(?:^|,)(?:${names})=([^,]*)`).exec(mount)?.[1] ?? '';
  return `${part('source|src')}:${part('target|destination|dst')}`;
}

/** `/etc/etcd:/config:ro`. A source without a slash is a volume of docker's own, not a folder. */
function mountIn(volume: string): Mount | null {
  const [, source, target] = /^((?:\$\{[^}]*\}|[^:])+):([^:]+)/.exec(volume) ?? [];
  return source !== undefined && /^[./~$]/.test(source) ? { source, target: target! } : null;
}

/** The path in the container, also of a volume without a source, and of a folder of Windows. */
export function targetOf(volume: string): string {
  return /^(?:(?:[A-Za-z]:(?=[\\/]))?(?:\$\{[^}]*\}|[^:])*:)?([^:]+)/.exec(volume)?.[1] ?? '';
}

/** `host`, or `container:NAME`. */
export function isShared(network: string): boolean {
  return /^(host$|container:|service:)/.test(network.trim());
}

/** `NAME=value`; a name alone takes its value from `outside`, which may not be known. */
export function passedVariable(word: Placed, outside: ReadonlyMap<string, string> = new Map()): Variable {
  const [, name = word.text, value] = /^([^=]*)=(.*)$/s.exec(word.text) ?? [];
  return { ...word, name, text: value ?? outside.get(name) ?? `\${${name}}` };
}

/** A file for `--env-file`: quotes are part of the value. */
export function dockerVariables(text: string, file: string, outside?: ReadonlyMap<string, string>): Variable[] {
  return text.split(/\r?\n/).flatMap((line, i) => {
    const typed = line.trimStart();
    return typed === '' || typed.startsWith('#') ? [] : [passedVariable({ text: typed, file, line: i + 1 }, outside)];
  });
}
