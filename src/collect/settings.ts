/** The settings of an etcd, each with its place and its type: a pure function of what starts it. */
import { join } from 'node:path/posix';
import { formatList } from '../base/figures.ts';
import type { Limits, MountPoint } from '../config/deployment.ts';
import {
  anyVariable,
  type Dropped,
  flagsByVariable,
  isOneWord,
  isOpen,
  type Launch,
  type Placed,
  type Variable,
  variableOf,
} from '../config/launch.ts';
import { configLines } from '../config/text/config-file.ts';
import { repeatsIn } from '../config/text/repeats.ts';
import { type EtcdFlag, etcdFlags } from '../flags/flag-table.ts';
import { goDurationText, parseGoBool } from '../flags/go-values.ts';
import { defaultIn, hasFlag, newestRelease, patchOf, type Release, releaseOf } from '../flags/releases.ts';
import { text as sentences } from '../troubles/text/config.gen.ts';

export interface Setting extends Placed {
  /** Of the flag, without dashes; as it was written if etcd has no such flag. */
  readonly name: string;
  /** `text` is what a flag would have; this is the value by the type of YAML. */
  readonly value: unknown;
  readonly from: 'flag' | 'variable' | 'file' | 'added';
  /** A tool made a line of a file of it. */
  readonly isWritten?: boolean;
}

export interface PassedOver extends Setting {
  /**
   * `flag`: a variable beside the same flag, with which etcd does not start. `file`: a flag or variable beside a configuration
   * file. `unknown`: a variable or a key that this etcd does not know. `empty`: a variable without a value, which sets nothing.
   */
  readonly why: 'flag' | 'file' | 'unknown' | 'empty';
}

/** A word of the command line after which etcd reads no more, and refuses to start. */
export interface BadWord extends Placed {
  /**
   * `stray`: no flag and no value of one. `syntax`: `---x`. `argument`: a flag at the end, without its value. `program`: etcd and its
   * flags in one text, which nobody takes apart. `missing`: no program.
   */
  readonly kind: 'stray' | 'syntax' | 'argument' | 'program' | 'missing';
}

/** The settings are made of these. */
type ReadParts = 'args' | 'variables' | 'configFile' | 'writesFile' | 'noProgram';

/** What is said of the start itself stays as it is. */
export interface Settings extends Omit<Launch, ReadParts | 'added'> {
  /** As etcd takes them: one for each name. With flags that etcd does not know, because it stops at them. */
  readonly settings: readonly Setting[];
  readonly passedOver: readonly PassedOver[];
  readonly badWords: readonly BadWord[];
  /** A configuration file that is no YAML, or no map. */
  readonly brokenFile: (Placed & { readonly isVariables?: boolean }) | null;
  /** What the tool that starts it sets itself, also where the file sets something else. */
  readonly added?: Launch['added'];
  /** Null if the file does not tell it: then a fault has to be one of all releases. */
  readonly release: Release | null;
  /** Only for `bench run --config`. Evidence and bundles have no variables other than etcd's own. */
  readonly goVariables?: readonly Variable[];
}

/** What etcd makes of what it is started with. */
export function settingsOf(launch: Launch): Settings {
  const { args, variables: environment, configFile, writesFile, noProgram, ...rest } = launch;
  const { file, version, dropped, isBoxed = false } = rest;
  const release = version === null ? null : releaseOf(version);
  const { flags: typedFlags, badWords: bad, openWord, repeated } = readWords(args);
  const badWords = noProgram ? [{ ...noProgram, kind: 'missing' } as const, ...bad] : bad;
  const written = writesFile === true ? writtenSettings(typedFlags) : { settings: typedFlags, unknown: [] };
  const flags = written.settings;
  const included = environment.find(({ name }) => name === anyVariable)?.text;
  const partOf = formatList([rest.partOf ?? openWord, included, rest.entrypoint].flatMap((each) => each || [])) || null;
  const variables = readVariables(environment, version);
  const isDropped = ({ file: at, line }: Placed): boolean =>
    dropped.some((each) => each.file === at && each.line === line);
  const lost = partOf === null ? flagsAsVariables(launch).filter((each) => !isDropped(each)) : [];
  const common = { ...rest, release, partOf, isBoxed, badWords, dropped: [...dropped, ...lost, ...repeated] };
  const beside = (): PassedOver[] =>
    [...flags, ...variables.known].flatMap((each) => (each.name === 'config-file' ? [] : [{ ...each, why: 'file' }]));

  if (configFile !== null) {
    const { settings, unknown, brokenFile, repeats } = readFile(configFile, version);
    return {
      ...common,
      dropped: [...common.dropped, ...repeats],
      settings,
      passedOver: [...unknown, ...beside()],
      brokenFile,
    };
  }
  const named = [...flags, ...variables.known].find(({ name, text }) => name === 'config-file' && text !== '');
  if (named !== undefined) {
    const missing = sentences.parsing.configFile({ path: named.text });
    const words = sentences.parsing.variablesAsConfig({ path: named.text });
    const isVariables = /\.env$|^\/etc\/(default|sysconfig)\/etcd$/.test(named.text);
    const misnamed = isVariables ? [{ text: words, file: named.file, line: named.line }] : [];
    return {
      ...common,
      dropped: [...common.dropped, ...misnamed],
      settings: [],
      passedOver: beside(),
      brokenFile: null,
      partOf: partOf ?? missing,
    };
  }
  const typed = new Set(flags.map(({ name }) => name));
  const used = variables.known.filter(({ name, text }) => !typed.has(name) && text !== '');
  const idle = variables.known.filter((each) => !used.includes(each));
  const set = new Set([...flags, ...used].map(({ name }) => name));
  const added = Object.entries(launch.added).filter(([name]) => !set.has(name));
  return {
    ...common,
    settings: [
      ...flags,
      ...used,
      ...added.map(([name, text]) => ({ name, text, value: text, from: 'added', file, line: null }) as const),
    ],
    passedOver: [
      ...idle.map((each) => ({ ...each, why: typed.has(each.name) ? 'flag' : 'empty' }) as const),
      ...variables.unknown,
      ...written.unknown,
    ],
    brokenFile: null,
  };
}

interface Words {
  readonly flags: readonly Setting[];
  readonly badWords: readonly BadWord[];
  /** `$ETCD_OPTS` or `--{{ $name }}=1`, which may be any flags; null if there is none. */
  readonly openWord: string | null;
  /** Flags that a later one of the same name replaces. */
  readonly repeated: readonly Dropped[];
}

/**
 * As Go's flag package reads them: `-name x`, `--name=x`, and a value for a boolean only after `=`. The last of several values
 * counts. Go stops at a word that is no flag; here the rest is read too, because it is meant.
 */
function readWords(words: readonly Placed[]): Words {
  const flags = new Map<string, Setting>();
  const badWords: BadWord[] = [];
  const repeated: Dropped[] = [];
  const singleValued: Variable[] = [];
  let openWord: string | null = null;
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    if (isOneWord(word)) {
      badWords.push({ ...word, kind: 'program' });
      continue;
    }
    const [, name, given] = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(word.text) ?? [];
    if (isOpen({ ...word, text: name ?? word.text })) {
      openWord ??= word.text;
      continue;
    }
    if (name === undefined) {
      const isSyntax = /^--?[-=]./.test(word.text);
      if (word.text !== '--' || at < words.length - 1) badWords.push({ ...word, kind: isSyntax ? 'syntax' : 'stray' });
      continue;
    }
    const next = words[at + 1];
    const takesNext = given === undefined && takesWord(name, next);
    if (takesNext && next === undefined) badWords.push({ ...word, kind: 'argument' });
    else {
      const { final } = takesNext ? next! : word;
      const text = takesNext ? next!.text : (given ?? 'true');
      const earlier = flags.get(name);
      // A tool's `-urls` flag is often overridden on purpose, from another file.
      if (!/-urls$|^initial-cluster$/.test(name)) singleValued.push({ ...word, name: `--${name}`, text });
      else if (earlier?.file === word.file && !text.includes(earlier.text)) {
        const reason = sentences.parsing.repeatedFlag({ flag: name });
        repeated.push({ file: word.file, line: earlier.line, text: reason, flag: name });
      }
      flags.set(name, { ...word, name, text, value: text, from: 'flag', final });
    }
    if (takesNext) at++;
  }
  repeated.push(...repeatsIn(singleValued, (typed) => etcdFlags.get(typed.slice(2))?.name));
  return { flags: [...flags.values()], badWords, openWord, repeated };
}

/** Of a flag that etcd does not know, the next word is the value if it looks like one. */
function takesWord(name: string, next: Placed | undefined): boolean {
  const kind = etcdFlags.get(name)?.kind;
  if (kind === undefined) return next !== undefined && !next.text.startsWith('-');
  return kind !== 'bool' && kind !== 'ignored';
}

/**
 * Variables that are no flags: of etcd itself, and ETCD_SSL_DIR of Container Linux' etcd-wrapper. etcd removes ETCD_VERSION, which
 * would be one, from 3.5 on.
 */
const otherVariables = new Set([anyVariable, 'ETCD_UNSUPPORTED_ARCH', 'ETCD_VERIFY', 'ETCD_SSL_DIR']);

function readVariables(
  variables: readonly Variable[],
  version: string | null,
): { readonly known: readonly Setting[]; readonly unknown: readonly PassedOver[] } {
  const known: Setting[] = [];
  const unknown: PassedOver[] = [];
  const isOld = version !== null && releaseOf(version) === '3.4';
  for (const { name, text, file, line, final } of variables) {
    if (!name.startsWith('ETCD_') || otherVariables.has(name) || (name === 'ETCD_VERSION' && !isOld)) continue;
    const flag = flagsByVariable.get(name);
    const placed = { text, file, line, final, value: text, from: 'variable' } as const;
    if (knows(version, flag)) known.push({ ...placed, name: flag.name });
    else unknown.push({ ...placed, name, why: 'unknown' });
  }
  return { known, unknown };
}

/** `NAME=a` and `initial-cluster=a=…` among the variables, where no flag has the value. */
function flagsAsVariables({ args, variables }: Launch): readonly Placed[] {
  return variables.flatMap((variable) => {
    const name = variable.name.replace(/^--/, '').toLowerCase().replaceAll('_', '-');
    const isMeant = /^(name|data-dir|(listen|advertise|initial)-.*)$/.test(name) && etcdFlags.has(name);
    if (!isMeant || args.some(({ text }) => text.includes(variable.text))) return [];
    const text = sentences.parsing.misnamedVariable({
      variable: variable.name,
      flag: name,
      expected: variableOf(name),
    });
    return [{ ...variable, text }];
  });
}

/** If the release is not known, each flag may be of it. */
function knows(version: string | null, flag: EtcdFlag | undefined): flag is EtcdFlag {
  const release = releaseOf(version ?? '');
  return flag !== undefined && (release === null || hasFlag(release, flag, patchOf(version!)));
}

const flagsByKey = new Map(
  [...etcdFlags.values()].flatMap((flag) => (flag.key === null ? [] : [[flag.key, flag] as const])),
);

/** etcd takes no notice of keys that it does not know. */
function readFile(text: Placed, version: string | null) {
  const { lines, fault, assignments } = configLines(text);
  const settings = new Map<string, Setting>();
  const unknown: PassedOver[] = [];
  for (const { key, ...line } of lines) {
    const flag = flagsByKey.get(key);
    const setting = { ...line, text: textOf(line.value, flag), from: 'file' } as const;
    if (knows(version, flag)) settings.set(key, { ...setting, name: flag.name });
    else unknown.push({ ...setting, name: key, why: 'unknown' });
  }
  const repeats = repeatsIn(assignments, (key) => flagsByKey.get(key)?.name);
  return { settings: inOrder([...settings.values()]), unknown: inOrder(unknown), brokenFile: fault, repeats };
}

/** Of their lines. */
function inOrder<S extends Setting>(settings: readonly S[]): readonly S[] {
  return settings.toSorted((a, b) => (a.line ?? 0) - (b.line ?? 0));
}

/** As a flag would have it. */
function textOf(value: unknown, flag: EtcdFlag | undefined): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return value.map((each) => textOf(each, undefined)).join(',');
  if (typeof value === 'number' && flag?.kind === 'duration') return goDurationText(value / 1e6);
  return JSON.stringify(value);
}

export function settingOf({ settings }: Settings, name: string): Setting | null {
  return settings.find((each) => each.name === name) ?? null;
}

/** As text: what is set, or else the default of the release. */
export function valueOf(settings: Settings, name: string): string {
  return settingOf(settings, name)?.text ?? defaultIn(settings.release ?? newestRelease, name);
}

/** False for a value that nobody can read. */
export function isOn(settings: Settings, name: string): boolean {
  return parseGoBool(valueOf(settings, name)) ?? false;
}

export function listOf(settings: Settings, name: string): readonly string[] {
  return valueOf(settings, name)
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
}

/** Whether the value is told here: nothing else fills in a part of it, or may set it instead. */
export function isKnown(settings: Settings, name: string): boolean {
  const setting = settingOf(settings, name);
  if (setting === null) return settings.partOf === null && settings.unread.length === 0;
  return !isOpen(setting);
}

/**
 * What k3s and rke2 make of `etcd-arg`: lines in etcd's configuration file, with types by how the value looks
 * (`ToConfigFile` in pkg/daemons/executor of k3s).
 */
function writtenSettings(flags: readonly Setting[]) {
  const all = flags.map((flag) => {
    const value = typedValue(flag.text);
    const isTime = typeof value === 'number' && etcdFlags.get(flag.name)?.kind === 'duration';
    const text = isTime ? goDurationText(value / 1e6) : flag.text;
    return { ...flag, text, value, from: 'file', isWritten: true } as const;
  });
  // Such as --cert-file, whose key is below another one.
  const isKey = ({ name }: Setting): boolean => etcdFlags.get(name)?.key === name;
  return {
    settings: all.filter(isKey),
    unknown: all.filter((each) => !isKey(each)).map((each) => ({ ...each, why: 'unknown' as const })),
  };
}

function typedValue(text: string): unknown {
  if (/^[-+]?\d+$/.test(text)) return Number(text);
  if (/^(true|false)$/i.test(text)) return text.toLowerCase() === 'true';
  const list = /^\[(.*)\]$/.exec(text)?.[1];
  return list === undefined ? text : list.split(',').map((part) => part.trim().replace(/^(["'])(.*)\1$/, '$2'));
}

/** The format of settings that were read from a process. */
export const ofProcess = 'a process';

/** The limits of a unit that runs `docker run` apply only to Docker's client. */
export function limitsOf({ deployment, unit }: Settings): Limits {
  return deployment?.limits ?? (unit?.runs === 'etcd' ? unit.limits : {});
}

/** The innermost one. */
export function mountOf(path: string, { deployment }: Settings): MountPoint | undefined {
  const around = (deployment?.mounts ?? []).filter(({ target }) => isWithin(path, target));
  return around.toSorted((a, b) => b.target.length - a.target.length)[0];
}

export interface ConfigEvidence {
  readonly checkedAt: string;
  /** Of the file or folder, as it was typed. */
  readonly name: string;
  /** One for each etcd that it starts. */
  readonly configurations: readonly Settings[];
  /** What was not read of a large folder; null if all was. */
  readonly leftOut: string | null;
}

export function isWithin(path: string, directory: string): boolean {
  return join(path, '/').startsWith(join(directory, '/'));
}
