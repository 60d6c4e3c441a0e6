/**
 * Reads a systemd unit, and returns the commands that it starts with their environment. It follows systemd.service(5)
 * and systemd.exec(5): drop-ins extend the unit, and `EnvironmentFile=` overrides `Environment=`.
 */
import { basename, dirname, resolve } from 'node:path';
import { text as sentences } from '../../troubles/text/config.gen.ts';
import {
  type Dropped,
  unclosed,
  giveItsScript,
  hasBlank,
  type OtherFiles,
  type Placed,
  type Reading,
  type Variable,
  type Unread,
} from '../launch.ts';
import {
  lostAssignments,
  openQuote,
  systemdWords,
  unclosedAssignments,
  type UnitLine,
  unitLines,
  valuesOf,
  variablesOf,
} from '../text/unit-lines.ts';
import { repeatsIn } from '../text/repeats.ts';
import { optionsIn, type VariableLines, variablesIn } from '../text/variable-lines.ts';
import { isScriptFile, isShell, merged, programOf, wordsIn } from '../text/words.ts';
import { dockerDeployment } from '../text/docker-deployment.ts';
import { unitService } from './unit-service.ts';
import { isShared, passedVariable, storageOf } from '../text/docker-options.ts';

/** systemd.unit(5): if two drop-ins have the same name, the one in the earlier of these folders wins. */
const unitFolders = ['etc', 'run', 'usr/local/lib', 'usr/lib', 'lib'].map((folder) => `/${folder}/systemd/system`);

export function isUnit(text: string): boolean {
  return /^[ \t]*\[Service\]/m.test(text);
}

/**
 * Reads the unit with its drop-ins and environment files, and expands its commands as systemd would. An installed unit
 * is one in a systemd folder: the files of its host are then at hand, so a missing one is really missing. Lines that
 * will not reach etcd are returned in `dropped`.
 */
export async function readUnit(text: string, path: string, others: OtherFiles): Promise<Reading> {
  const isDropIn = /\.d\/[^/]+\.conf$/.test(path);
  const isInstalled = unitFolders.some((folder) => dirname(resolve(path)).endsWith(folder));
  // A unit that is not installed may be a template, whose variables are meant for another tool than systemd.
  const isFinal = others.isDraft !== true && (isInstalled || path.endsWith('.service'));
  const unread: Unread[] = [];
  const dropIns = isDropIn ? [] : await readDropIns(path, isInstalled, others, unread);
  const files = [{ text, file: path }, ...dropIns].map((each) => unitLines(each.text, each.file));
  const lines = files.flatMap((file) => file.lines);
  const specifiers = await specifiersOf(basename(path), isInstalled ? others : null);
  const environment = await environmentOf(lines, { specifiers, isInstalled, others, unread });
  const given = valuesOf(lines, 'Service', 'ExecStart');
  const typed = given.map((command) => ({ ...command, text: command.text + openQuote(command.text) }));
  const variables = [...environment.variables, ...missingVariables(typed, environment)];
  const isAll = environment.missing.length === 0 && isFinal;
  const left: Dropped[] = [];
  // ExecStart= may be just `docker start` after an earlier `docker create`, or `docker logs` after a `docker run -d`.
  const isOfContainer = /\bcreate\b|\brun\b[^]*\s(-[a-z]*d[a-z]*|--detach)\s/;
  const before = valuesOf(lines, 'Service', 'ExecStartPre').filter((command) => isOfContainer.test(command.text));
  const commands = [...before, ...typed].map((command) => ({
    words: commandWords(command, specifiers, { variables, isAll, isEmptied: isAll && isInstalled, isFinal, left }),
    variables,
  }));
  const unit = isDropIn || typed.length === 0 ? 'the main unit file' : null;
  const hasScript = commands.some(({ words }) => words.some((word) => isScriptFile(word.text)));
  const setsEtcd = variables.some(({ name }) => name.startsWith('ETCD_'));
  const start = {
    format: unit === null ? 'a systemd unit' : 'a partial systemd unit',
    file: path,
    commands,
    isOne: true,
    args: optionsIn(variables),
    variables,
    otherwise: setsEtcd ? (unit ?? (hasScript ? 'the script that the unit runs' : undefined)) : undefined,
    partOf: unit,
    unit: unitService(lines),
    noProgram: isFinal ? await missingProgram(given.at(-1), isInstalled ? others : null) : null,
    ...(isFinal && rejectedCommands(text, lines)),
    unread,
    dropped: [
      ...files.flatMap((file) => file.dropped),
      ...environment.dropped,
      ...lostAssignments(valuesOf(lines, 'Service', 'Environment')),
      ...unclosedAssignments(lines),
      ...repeatsIn(variablesOf(lines)),
      ...left,
    ],
  };
  return {
    starts: [start],
    kind: {
      what: 'a systemd unit that starts another program or has no etcd settings',
      instead: typed.some(({ text }) => /\bk3s\b|\brke2\b/.test(text))
        ? 'pass the etcd configuration that k3s and rke2 generate: /var/lib/rancher/<k3s or rke2>/server/db/etcd/config'
        : hasScript
          ? giveItsScript
          : undefined,
    },
  };
}

/** A second ExecStart=, typically in a drop-in that does not reset the first. */
function rejectedCommands(text: string, lines: readonly UnitLine[]): { readonly rejected: readonly Placed[] } | null {
  const second = valuesOf(lines, 'Service', 'ExecStart')[1];
  const isOneshot = valuesOf(lines, 'Service', 'Type').at(-1)?.text.trim() === 'oneshot';
  // A second ExecStart= is an error only within one unit. Several units may be pasted into one file, and a template has
  // branches. `systemctl cat` repeats [Service] for each drop-in, which it names in a comment.
  const dropIns = text.match(/^# \S+\.service\.d\/\S+$/gm)?.length ?? 0;
  const isOneUnit = text.split('[Service]').length === 2 + dropIns && !/\{[{%]|<%/.test(text);
  if (second === undefined || isOneshot || !isOneUnit) return null;
  return { rejected: [{ ...second, text: sentences.parsing.secondExecStart }] };
}

/**
 * systemd requires either a bare name that it looks up, or an absolute path. `machine` is null if the unit is meant for
 * a different host.
 */
async function missingProgram(command: Placed | undefined, machine: OtherFiles | null): Promise<Placed | null> {
  if (command !== undefined && openQuote(command.text) !== '') return { ...command, text: unclosed };
  const [first] = command === undefined ? [] : systemdWords(command, ' ');
  const program = first?.text.replace(commandPrefix, '') ?? '';
  if (first === undefined || !/[/=]/.test(program) || hasBlank(program) || /\s/.test(program)) return null;
  const isOnMachine = async (path: string): Promise<boolean> => ((await machine?.match(path)) ?? []).length > 0;
  // A copy of another host's configuration has no programs at all, not even /bin/sh.
  const isThere = program.startsWith('/') && ((await isOnMachine(program)) || !(await isOnMachine('/bin/sh')));
  return isThere ? null : { ...first, text: program };
}

const commandPrefix = /^[-@:+!|]+/;

/**
 * Reads the drop-ins from all folders, sorted by name. Those of `etcd@.service` also apply to `etcd@infra1.service`.
 */
async function readDropIns(
  path: string,
  isInstalled: boolean,
  others: OtherFiles,
  unread: Unread[],
): Promise<readonly { readonly text: string; readonly file: string }[]> {
  const name = basename(path);
  const names = [...new Set([name, name.replace(/@.*\./, '@.')])];
  const folders = isInstalled ? unitFolders : ['.'];
  const found = new Map<string, string>();
  for (const folder of folders.flatMap((each) => names.map((unit) => `${each}/${unit}.d`))) {
    for (const file of await others.match(`${folder}/*.conf`)) {
      if (!found.has(basename(file))) found.set(basename(file), file);
    }
  }
  const sorted = [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, file]) => file);
  const texts = await Promise.all(sorted.map((file) => others.read(file, unread)));
  return texts.flatMap((text, i) => (text === null ? [] : [{ text, file: sorted[i]! }]));
}

type Specifiers = Readonly<Record<string, string>>;

/** The values of specifiers such as `%p`, by letter. `machine` is null if the unit is meant for a different host. */
async function specifiersOf(unit: string, machine: OtherFiles | null): Promise<Specifiers> {
  const name = unit.replace(/\.\w+$/, '');
  const [prefix = '', instance = ''] = name.split('@');
  const host = (await machine?.read('/etc/hostname', []))?.trim() ?? '';
  return {
    '%': '%',
    n: unit,
    N: name,
    p: prefix,
    E: '/etc',
    S: '/var/lib',
    t: '/run',
    ...(instance === '' && name.includes('@') ? {} : { i: instance, I: instance }),
    ...(host === '' ? {} : { H: host, l: host.replace(/\..*$/, '') }),
  };
}

function specified<T extends Placed>(word: T, specifiers: Specifiers): T {
  return { ...word, text: word.text.replace(/%([a-zA-Z%])/g, (all, letter: string) => specifiers[letter] ?? all) };
}

interface UnitEnvironment extends VariableLines {
  /** The environment files that are not available, and may set more variables. */
  readonly missing: readonly string[];
}

async function environmentOf(
  lines: readonly UnitLine[],
  around: {
    readonly specifiers: Specifiers;
    readonly isInstalled: boolean;
    readonly others: OtherFiles;
    readonly unread: Unread[];
  },
): Promise<UnitEnvironment> {
  const { specifiers, isInstalled, others, unread } = around;
  const own = variablesOf(lines).map((variable) => specified(variable, specifiers));
  const missing: string[] = [];
  const found: VariableLines[] = [];
  for (const value of valuesOf(lines, 'Service', 'EnvironmentFile')) {
    const typed = specified(value, specifiers)
      .text.trim()
      .replace(/^"(.*)"$/, '$1');
    const pattern = typed.replace(/^-/, '');
    const files = await others.match(pattern);
    // On the unit's own host, a missing file is fine if its path has a leading dash.
    if (files.length === 0 && isInstalled && typed.startsWith('-')) continue;
    for (const file of files.length === 0 ? [pattern] : files) {
      const text = await others.read(file, unread);
      if (text === null) missing.push(file);
      else found.push(variablesIn(text, file));
    }
  }
  const unset = valuesOf(lines, 'Service', 'UnsetEnvironment').flatMap((value) => systemdWords(value, ' '));
  const isUnset = ({ name, text }: Variable): boolean =>
    unset.some((word) => [name, `${name}=${text}`].includes(word.text));
  return {
    variables: merged(own, ...found.map(({ variables }) => variables)).filter((variable) => !isUnset(variable)),
    dropped: found.flatMap(({ dropped }) => dropped),
    missing,
  };
}

/**
 * The ETCD_ variables that a command uses and that must come from an unavailable file. etcd receives them in its
 * environment too.
 */
function missingVariables(commands: readonly Placed[], { variables, missing }: UnitEnvironment): readonly Variable[] {
  const [file] = missing;
  if (file === undefined) return [];
  const names = commands.flatMap(({ text }) => [...text.matchAll(/\$\{(ETCD_\w+)\}/g)].map(([, name]) => name!));
  return [...new Set(names)]
    .filter((name) => !variables.some((each) => each.name === name))
    .map((name) => ({ name, text: `\${${name}}`, file, line: null }));
}

interface CommandVariables {
  readonly variables: readonly Variable[];
  /** True if all variables are known, so that an unset `$NAME` expands to nothing. */
  readonly isAll: boolean;
  /** True if an unset `${NAME}` also expands to nothing. */
  readonly isEmptied: boolean;
  /** True if `$NAME` and `$(command)` inside a word reach the program literally. */
  readonly isFinal: boolean;
  /** Receives the words that systemd drops although a flag needs them. */
  readonly left: Dropped[];
}

/** The command line that systemd executes. */
function commandWords(command: Placed, specifiers: Specifiers, around: CommandVariables): readonly Placed[] {
  const all = systemdWords(command, ' ');
  // `GOMAXPROCS=2 /usr/bin/etcd` works only in a shell, but the intent is clear, so skip the assignments.
  const [first, ...rest] = all.slice(all.findIndex(({ text }) => !/^\w+=/.test(text)));
  if (first === undefined) return [];
  const [, prefixes = '', path = ''] = /^([-@:+!|]*)([^]*)$/.exec(first.text) ?? [];
  const program = { ...first, text: path };
  // For a shell, keep the backslash continuations, so that its words keep their line numbers.
  const given = isShell(programOf(program)) ? systemdWords(command, '\\\n').slice(1) : rest;
  // With the `@` prefix, the next word is the program's argv[0].
  const words = [program, ...given.slice(prefixes.includes('@') ? 1 : 0)].map((word) => specified(word, specifiers));
  return prefixes.includes(':') ? words : words.flatMap((word, i) => expanded(word, words[i - 1], around));
}

/** `$NAME` as a separate word is split into several words. `${NAME}` always stays within one word. */
function expanded(
  word: Placed,
  before: Placed | undefined,
  { variables, isAll, isEmptied, isFinal, left }: CommandVariables,
): readonly Placed[] {
  const valueOf = (name: string): Variable | undefined => variables.find((each) => each.name === name);
  const alone = /^\$([A-Za-z_]\w*)$/.exec(word.text)?.[1];
  if (alone !== undefined) {
    const value = valueOf(alone);
    if (value !== undefined) return wordsIn(value);
    const isValue = /^--?[\w-]+$/.test(before?.text ?? '');
    if (isValue && !isAll) return [word];
    const text = `${before?.text} ${word.text}: ${alone} is not set, so systemd drops it and the next argument becomes the flag's value`;
    if (isValue) left.push({ ...word, text });
    return [];
  }
  const text = word.text.replace(/\$\$|\$\{([A-Za-z_]\w*)\}/g, (all, name?: string) =>
    name === undefined ? '$' : (valueOf(name)?.text ?? (isEmptied && !setBySystemd.test(name) ? '' : all)),
  );
  const plain = word.text.replaceAll('$$', '');
  if (isAll) left.push(...unsetVariable({ ...word, text: plain }, before, variables));
  const bare = isFinal ? /\$(?:[A-Za-z_]\w*|\([^)]*\)?)/.exec(plain)?.[0] : undefined;
  if (bare === undefined || hasBlank(text.replace(/\$(\w+|\([^)]*\)?)/g, ''))) return [{ ...word, text }];
  const why = bare.startsWith('$(')
    ? 'systemd does not run a shell'
    : `inside an argument, systemd expands only the form \${${bare.slice(1)}}`;
  return [{ ...word, text, final: `etcd receives ${bare} unexpanded, because ${why}` }];
}

/** systemd.exec(5), "Environment variables in spawned processes". */
const setBySystemd = /^(HOME|USER|LOGNAME|[A-Z]+_DIRECTORY)$/;

/** An unset `${NAME}` in the value of a flag that must not be empty. */
function unsetVariable(word: Placed, before: Placed | undefined, variables: readonly Variable[]): readonly Dropped[] {
  const typed = word.text.startsWith('-') ? word.text : (before?.text ?? '');
  const flag = /^--(name|data-dir|initial-cluster|[a-z-]+-urls)(?:=|$)/.exec(typed)?.[1];
  const names = [...word.text.matchAll(/\$\{(\w+)\}/g)].map(([, name]) => name!);
  const variable = names.find((name) => !setBySystemd.test(name) && !variables.some((each) => each.name === name));
  if (flag === undefined || variable === undefined || (typed !== word.text && typed.includes('='))) return [];
  return [{ ...word, text: sentences.parsing.unsetVariable({ variable, flag }), flag }];
}

export function isQuadlet(text: string): boolean {
  return /^[ \t]*\[Container\]/m.test(text);
}

/**
 * Maps each option of `podman run` to its quadlet key. A secret may be mounted anywhere, like the volumes of another
 * container.
 */
const quadletKeys: Readonly<Record<string, string>> = {
  network: 'Network',
  pod: 'Pod',
  ip: 'IP',
  publish: 'PublishPort',
  volume: 'Volume',
  mount: 'Mount',
  tmpfs: 'Tmpfs',
  'volumes-from': 'Secret',
  user: 'User',
  memory: 'Memory',
  ulimit: 'Ulimit',
};

/** Podman's *.container files: podman-systemd.unit(5). */
export async function readQuadlet(text: string, path: string, others: OtherFiles): Promise<Reading> {
  const { lines, dropped } = unitLines(text, path);
  const all = (key: string): readonly Placed[] => valuesOf(lines, 'Container', key);
  const last = (key: string): Placed[] | null => {
    const value = all(key).at(-1);
    return value === undefined ? null : wordsIn(value);
  };
  const words = (key: string): Placed[] => all(key).flatMap((value) => wordsIn(value));
  const texts = (key: string): string[] => all(key).map((value) => value.text.trim());
  const image = await imageOf(all('Image').at(-1)?.text.trim() ?? '', others);
  const deployment = dockerDeployment(image, (option) => words(quadletKeys[option] ?? ''), []);
  const container = {
    image,
    // PodmanArgs= may hold any option.
    ...(all('PodmanArgs').length === 0 && { deployment }),
    entrypoint: last('Entrypoint'),
    command: last('Exec'),
    sharesNetwork: words('Network').some(({ text: network }) => isShared(network)),
    variables: merged(words('Environment').map((word) => passedVariable(word))),
    variableFiles: words('EnvironmentFile').map(({ text: file }) => file.replace(/^-/, '')),
    ...storageOf({ volumes: texts('Volume'), mounts: texts('Mount'), tmpfs: texts('Tmpfs') }),
  };
  const lost = lostAssignments(all('Environment'));
  return {
    starts: [{ format: 'a Podman quadlet', file: path, container, dropped: [...dropped, ...lost] }],
    kind: { what: 'a Podman quadlet that runs another program' },
  };
}

/** `etcd.image` and `etcd.build` refer to separate quadlet files. */
async function imageOf(image: string, others: OtherFiles): Promise<string> {
  if (!/^[^/:]+\.(image|build)$/.test(image)) return image;
  const { lines } = unitLines((await others.read(image, [])) ?? '', image);
  const named = lines.findLast(({ key }) => key === 'Image' || key === 'ImageTag');
  return named?.text.trim() ?? image.replace(/\.\w+$/, '');
}
