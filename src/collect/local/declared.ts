/**
 * Compares what the manifests, units and environment files on a host declare with the etcd that actually runs there. It
 * finds settings that were edited but not applied, duplicate static pod manifests, and data that was copied to the
 * wrong directory level.
 */
import { join } from 'node:path';
import { etcdFlags } from '../../flags/flag-table.ts';
import { filesOn } from '../config-files.ts';
import type { Host } from '../host.ts';
import { isKnown, listOf, settingOf, type Settings, valueOf } from '../settings.ts';
import type { LocalMember } from './local-members.ts';

export interface UnappliedSetting {
  readonly flag: string;
  readonly file: string;
  readonly declared: string;
  readonly running: string;
}

/**
 * Settings that are not compared. Installers rewrite the bootstrap flags without a restart, and the other flags may
 * contain secrets.
 */
const ignored = /^initial-cluster|token|password|discovery/;

/**
 * The settings that have a different value in the files than in the running process. All `files` describe the same
 * member. It is unknown which of them started the process, so the file with the fewest differences is used.
 */
export function unappliedSettings(process: Settings, files: readonly Settings[]): readonly UnappliedSetting[] {
  const isEqual = (file: Settings, flag: string): boolean =>
    listOf(file, flag).toSorted().join() === listOf(process, flag).toSorted().join();
  const differences = files
    .filter((file) => ['name', 'data-dir'].some((flag) => settingOf(file, flag) !== null && isEqual(file, flag)))
    .map((file) =>
      file.settings
        .filter(({ name, from, text }) => from !== 'added' && isComparable(name, text + valueOf(process, name)))
        .filter(({ name }) => isKnown(file, name) && isKnown(process, name) && !isEqual(file, name))
        .map(({ name, text, file: path }) => ({
          flag: name,
          file: path,
          declared: text,
          running: valueOf(process, name),
        })),
    );
  return differences.sort((a, b) => a.length - b.length)[0] ?? [];
}

/** A value with spaces is a quoting mistake, and may contain other settings. */
function isComparable(flag: string, value: string): boolean {
  return etcdFlags.has(flag) && !ignored.test(flag) && !/[\s$%]/.test(value);
}

const manifests = '/etc/kubernetes/manifests';
const namesMax = 16;

/**
 * Lists the files that define etcd's static pod. The kubelet reads every file whose name does not start with a dot,
 * including backups, and runs only one pod of each name.
 */
export async function etcdManifests(host: Host): Promise<readonly string[]> {
  const names = (await host.files.list(manifests).catch(() => [])).filter((name) => !name.startsWith('.'));
  const paths = names.map((name) => `${manifests}/${name}`);
  const texts = await Promise.all(paths.map((path) => filesOn(host).read(path, null)));
  return paths.filter((_, i) => /^ {2}name: "?etcd"?\s*$/m.test(texts[i] ?? ''));
}

/**
 * Finds a data directory inside the member's own that has a larger database. `cp -r` into an existing directory puts
 * the data one level too deep, and etcd then starts empty next to it.
 */
export async function nestedDataOf({ host, settings, pathOf }: LocalMember): Promise<string | undefined> {
  const directory = valueOf(settings, 'data-dir');
  if (directory === '') return undefined;
  const names = (await host.files.list(pathOf(directory)).catch(() => [])).filter((name) => /etcd|data/.test(name));
  const paths = names.slice(0, namesMax).map((name) => join(directory, name));
  const databaseAt = (path: string) => host.files.stat(pathOf(join(path, 'member/snap/db'))).catch(() => null);
  const [own, ...others] = await Promise.all([directory, ...paths].map(databaseAt));
  // Compare allocated blocks instead of sizes, because bbolt grows its file in sparse steps of 16 MiB.
  return paths.find((_, i) => (others[i]?.blocks ?? 0) > (own?.blocks ?? Infinity));
}
