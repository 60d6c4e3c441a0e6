/**
 * The plain data between the stages of formats/index.ts: what a file starts (`Start`), and the etcd in it (`Launch`), of which
 * settings.ts makes the settings.
 */
import { etcdFlags } from '../flags/flag-table.ts';
import type { Deployment, UnitService } from './deployment.ts';

/** A text, and where it stands. */
export interface Placed {
  readonly text: string;
  /** As it was typed, or as another file names it. */
  readonly file: string;
  /** From 1 on; null if it is not known. */
  readonly line: number | null;
  /** Why nothing fills in its `$host` or `$(HOST)`: etcd gets the text as it is written. */
  readonly final?: string | undefined;
}

export interface Variable extends Placed {
  readonly name: string;
}

/** A line that does not reach etcd as written, with the reason in `text`. */
export interface Dropped extends Placed {
  /** The flag that gets another value because of it. */
  readonly flag?: string;
}

/** The name of a variable that stands for those that a file may set. Its text is the path. */
export const anyVariable = 'ETCD_*';

export interface Launch {
  /** `a compose file`, `a static pod`. */
  readonly format: string;
  /** Which part of the file, if it may have several: `the service etcd`, `the Pod etcd-a`. */
  readonly what: string | null;
  readonly file: string;
  /** The words after the program etcd, expanded as far as the file tells their values. */
  readonly args: readonly Placed[];
  /** All variables that the process gets, in any order but with one value for each name. */
  readonly variables: readonly Variable[];
  /** etcd's own configuration file. With it etcd ignores all other settings. */
  readonly configFile: Placed | null;
  /** A tool writes the flags in `args` into etcd's configuration file: k3s and rke2. */
  readonly writesFile?: boolean;
  /** Flags that a tool adds where the file sets none, such as kubeadm. */
  readonly added: Readonly<Record<string, string>>;
  /** Of etcd, as an image or a unit names it: `v3.5.21`, `latest`. */
  readonly version: string | null;
  /** Kubernetes compacts the database itself. */
  readonly ofKubernetes: boolean;
  /** The file also mentions a Kubernetes control plane, which is probably its client. */
  readonly namesKubernetes?: boolean;
  /** What completes it, such as `the unit that reads it`; null if it is all that etcd gets. */
  readonly partOf: string | null;
  /** Its script could not be read, and only the image suggests that it starts etcd. */
  readonly isPresumed?: boolean;
  /** Runs before etcd in its container, and may set more: the entry point of an image that is not etcd's own. */
  readonly entrypoint?: string | null;
  /** That entry point is known, and looks for no other members. */
  readonly addsNoMembers?: boolean;
  /** It is in a container that has its own 127.0.0.1. */
  readonly isBoxed?: boolean;
  /** The paths in its container that outlive it; left out without a container. */
  readonly volumes?: readonly string[];
  /** The mount points that go with it: a tmpfs, an emptyDir. */
  readonly scratch?: readonly string[];
  /** The file has variables alone, and no command. */
  readonly isVariables?: boolean;
  /** The name of the StatefulSet that starts it. */
  readonly statefulSet?: string;
  /** How many are started with the same settings: the replicas of a StatefulSet. */
  readonly copies?: number;
  readonly gate?: Gate;
  readonly deployment?: Deployment;
  readonly unit?: UnitService;
  /** Why the file is rejected before etcd starts, such as invalid YAML. The texts quote names, but no values. */
  readonly rejected?: readonly Placed[];
  /** kubeadm gives the same flags to each node of the control plane. */
  readonly isForAllNodes?: boolean;
  /** Files that it names and that could not be read, with the reason. */
  readonly unread: readonly string[];
  /** Lines that never reach etcd, or not as they look, with the reason in `text`. */
  readonly dropped: readonly Dropped[];
  /** The first word of the command, where systemd or a container finds no program by it. */
  readonly noProgram?: Placed | null;
  /** The first line with `export`, if nothing tells whether a shell or systemd reads the file. */
  readonly exported?: Placed;
}

/** A probe of a pod that passes only with a majority of the members, while the others wait for that pod. */
export interface Gate extends Pick<Placed, 'file' | 'line'> {
  /** The others are started one after the other. */
  readonly isInOrder: boolean;
  /** DNS has no pod that is not ready. */
  readonly isHidden: boolean;
}

/** What a reader finds in a file. Without a command or a container, it is the etcd itself that the format sets up. */
export interface Start extends Omit<Partial<Launch>, 'format' | 'file' | 'unread'>, Pick<Launch, 'format' | 'file'> {
  readonly unread?: readonly Unread[];
  /** On the machine. */
  readonly commands?: readonly Command[];
  /** The last of several counts, as those before it prepare something. */
  readonly isOne?: boolean;
  readonly container?: Container;
  /** What starts the etcd that gets `variables`, if no command does: `the script that it starts`. */
  readonly otherwise?: string | undefined;
}

export interface Command {
  /** The program and what follows it. */
  readonly words: readonly Placed[];
  /** What the program gets. */
  readonly variables: readonly Variable[];
  /** All values that are known there, also those that a script does not export; those of `variables` if it is left out. */
  readonly known?: ReadonlyMap<string, string>;
}

export interface Container {
  readonly image: string | null;
  /** What replaces the entry point of the image: `entrypoint` of compose, `command` of a Pod. Null: that of the image. */
  readonly entrypoint: readonly Placed[] | null;
  /** What follows it: `command` of compose, `args` of a Pod. Null: that of the image. */
  readonly command: readonly Placed[] | null;
  readonly variables: readonly Variable[];
  /** Paths of `--env-file`, for what `variables` does not set. */
  readonly variableFiles?: readonly string[];
  readonly mounts?: readonly Mount[];
  /** See `Launch`. */
  readonly volumes: readonly string[];
  readonly scratch?: readonly string[];
  /** 127.0.0.1 is that of the machine, or of other members too. */
  readonly sharesNetwork?: boolean;
  /** Said of a configuration file that it does not get. */
  readonly whyMissing?: string;
  readonly deployment?: Deployment;
}

/** A file or folder that a container sees. */
export interface Mount {
  readonly target: string;
  /** A path on the machine, or the text itself. */
  readonly source: string | Placed;
}

/** What a reader makes of a text. */
export interface Reading {
  readonly starts?: readonly Start[];
  /** Parts of the text that could not be read, with the reason. */
  readonly unread?: readonly string[];
  /** What it writes on a machine: each may start an etcd. */
  readonly files?: readonly WrittenFile[];
  /** Said of a file that starts no etcd. */
  readonly kind?: Kind | null;
}

export interface WrittenFile {
  readonly path: string;
  /** With empty lines before it, so that its lines have the numbers of the file that it stands in. */
  readonly text: string;
  /** See `OtherFiles`. */
  readonly isDraft?: boolean;
}

export interface Kind {
  /** `a Dockerfile whose image starts no etcd` */
  readonly what: string;
  /** What to give or to correct, where that is known. */
  readonly instead?: string | undefined;
}

/** Stands for a program in `noProgram`, where a quote of the command has no end. */
export const unclosed = 'ExecStart=';

/** The format of a file that has nothing but its syntax errors. */
export const unparsed = 'a YAML file that does not parse';

/** Of what runs another program. */
export const giveItsScript = 'pass the script that it runs, if that script starts etcd';

/** A file that could not be read. */
export interface Unread {
  readonly file: string;
  readonly why: string;
}

/** The files around the one that is read. */
export interface OtherFiles {
  /** Something may fill in names before the files are on their machine, as Terraform does with `${name}`. */
  readonly isDraft?: boolean;
  /**
   * Relative paths start at the folder of the file that is read. Adds it to `unread` if it cannot be read; null is for a look at a file
   * that is no part of this one.
   */
  read(path: string, unread: Unread[] | null): Promise<string | null>;
  /** The paths that a pattern with wildcards matches, sorted; also a path without any, if it is there. */
  match(pattern: string): Promise<readonly string[]>;
}

/** etcd with its flags in one word, where no shell takes it apart. */
export function isOneWord({ text }: Placed): boolean {
  return /^(\/\S*\/)?etcd\s+-/.test(text);
}

/** Whether something outside the file fills in a part, so that nobody here knows the text. */
export function isOpen({ text, final }: Pick<Placed, 'text' | 'final'>): boolean {
  return final === undefined && hasBlank(text);
}

/**
 * What people write where something fills in a part: `$(POD_NAME)`, `${HOST}`, `{{ .Values.name }}`, `<ip>`, `%i`,
 * `http://NODE_IP:2380`, `##NODE_IP##`, `{ip}`, `ETCD_HOST` alone.
 */
export function hasBlank(text: string): boolean {
  return /\$[({\w]|`|\{\{|\{%|<[\w .-]+>|%[a-zA-Z]\b|\b_+[A-Z]\w*_\b|__\w+__|([@%]|##)\w+\1|\{[A-Za-z][\w.-]*\}|\/\/[A-Z][A-Z0-9_]*(?=[:/,]|$)|^(?!TLS_)[A-Z][A-Z0-9]*_[A-Z0-9_]+$/.test(
    text,
  );
}

/** `--data-dir` is ETCD_DATA_DIR. */
export function variableOf(name: string): string {
  return `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;
}

export const flagsByVariable = new Map([...etcdFlags.values()].map((flag) => [variableOf(flag.name), flag] as const));
