/** Why an etcd does not start with its settings, as etcd itself says it. Parts that something else fills in are no reason. */
import { join } from 'node:path/posix';
import { formatList } from '../../base/figures.ts';
import { assignFileValues } from '../../flags/file-values.ts';
import { type EtcdFlag, etcdFlags, type FlagKind } from '../../flags/flag-table.ts';
import { FlagValues } from '../../flags/flag-values.ts';
import { goQuote } from '../../flags/go-values.ts';
import { firstStartFaults } from '../../flags/initial-cluster.ts';
import { hasChoice, hasFlag, isOldVersion, patchOf, type Release, releases } from '../../flags/releases.ts';
import { faultIf, type ValueFault } from '../../flags/value-fault.ts';
import { valueFaults } from '../../flags/value-faults.ts';
import { lastWordsIn } from '../../troubles/find-trouble.ts';
import { configRules } from '../../troubles/rules.gen.ts';
import { troubles } from '../../troubles/table.gen.ts';
import type { Check, CheckJudgement } from '../check.ts';
import { isOpen, type Placed, unclosed, variableOf } from '../../config/launch.ts';
import { placeWords, typedWords } from './places.ts';
import { isKnown, type Setting, settingOf, type Settings, valueOf } from './settings.ts';
import { nearestWords } from '../../base/nearest-words.ts';

export interface StartFault {
  /** Where to correct it: `--name=a`, `ETCD_NAME=a`, `name: a`, or a stray word. */
  readonly at: Placed;
  /** The flags that it is about, without dashes. */
  readonly names: readonly string[];
  /** The check that tells it. */
  readonly theme: Theme;
  /** What etcd takes instead, after "etcd wants". */
  readonly wants: string;
  /** Who wants it, if it is not etcd. */
  readonly by?: 'systemd' | 'the container';
  /** What etcd says. */
  readonly message: string;
  /** Those that do not start. */
  readonly releases: readonly Release[];
  /** A member that has data already starts all the same. */
  readonly isOfFirstStart: boolean;
  /** Where `wants` does not say it. */
  readonly remedy?: string;
}

type Theme = keyof typeof configRules;
type Fault = Omit<StartFault, 'releases'>;

function faultOf(
  at: Placed,
  { names, wants, message }: Pick<StartFault, 'names' | 'wants' | 'message'>,
  theme = themeOf(names),
): Fault {
  return { at, names, theme, wants, message, isOfFirstStart: false };
}

function themeOf(names: readonly string[]): Theme {
  const isAbout = (pattern: RegExp): boolean => names.some((name) => pattern.test(name));
  if (isAbout(/^initial-cluster$/)) return 'initial-cluster';
  if (isAbout(/^(heartbeat-interval|election-timeout)$/)) return 'election-ratio';
  if (isAbout(/^auto-compaction-/)) return 'auto-compaction';
  return isAbout(/-urls$|^(peer-)?(cert-file|key-file|auto-tls)$/) ? 'listen-urls' : 'start';
}

export function startFaults(settings: Settings): readonly StartFault[] {
  const found = new Map<string, StartFault>();
  for (const release of possibleReleases(settings)) {
    for (const fault of faultsIn(settings, release)) {
      const key = JSON.stringify([fault.at, fault.wants]);
      found.set(key, { ...fault, releases: [...(found.get(key)?.releases ?? []), release] });
    }
  }
  return [...found.values()];
}

/** The release, if it is known. Otherwise a flag that came later says that it is at least that one. */
export function possibleReleases({ release, settings }: Settings): readonly Release[] {
  if (release !== null) return [release];
  const flags = settings.flatMap(({ name, from }) => (from === 'file' ? [] : (etcdFlags.get(name) ?? [])));
  const firsts = flags.map((flag) => releases.findIndex((each) => hasFlag(each, flag)));
  return releases.slice(Math.max(0, ...firsts));
}

function faultsIn(settings: Settings, release: Release): readonly Fault[] {
  const { values, faults } = readValues(settings, release);
  const isFound = ({ names, byPresence = false }: ValueFault): boolean =>
    names.every((name) => isKnown(settings, name) || (byPresence && settingOf(settings, name) !== null));
  const toFault = (fault: ValueFault): Fault =>
    faultOf(placeOf(fault.names.map((name) => settingOf(settings, name)).find((each) => each !== null)!), fault);
  const fromFile = settings.settings.some(({ from }) => from === 'file');
  const later = valueFaults(values, { fromFile, release, patch: patchIn(settings) });
  return [
    ...wordFaults(settings, release),
    ...faults,
    ...[...later, ...http2Faults(values)].filter(isFound).map(toFault),
    ...firstStartFaults(values, settings.isBoxed)
      .filter(isFound)
      .map((fault) => ({ ...toFault(fault), isOfFirstStart: true })),
    ...walFaults(settings),
  ];
}

/** etcd makes the folder of a new WAL beside it, and renames that. Nothing can take the place of a mount point. */
function walFaults(settings: Settings): readonly Fault[] {
  const { volumes = [], scratch = [] } = settings;
  const own = valueOf(settings, 'wal-dir');
  const at = settingOf(settings, own === '' ? 'data-dir' : 'wal-dir');
  if (at === null || !isKnown(settings, 'wal-dir')) return [];
  const folder = join(own || join(at.text, 'member/wal'), '.');
  if (![...volumes, ...scratch].some((point) => join(point, '.') === folder)) return [];
  const text = `${typedWords(at)}${own === '' ? ', whose member/wal' : ''} is a mount point`;
  const wants = 'its WAL in a folder inside of it';
  const message = `failed to create WAL: unlinkat ${folder}: device or resource busy`;
  const fault = faultOf({ ...placeOf(at), text }, { names: [at.name], wants, message });
  return [{ ...fault, isOfFirstStart: true, remedy: troubles['wal-mount'].remedy }];
}

/**
 * etcd starts, cannot serve, and ends. `bench node` serves with such a list, so this is no rule of src/flags.
 * https://www.rfc-editor.org/rfc/rfc9113#section-9.2.2
 */
function http2Faults(values: FlagValues): readonly ValueFault[] {
  const names = values.list('cipher-suites');
  const isServed = names.some((name) => /^TLS_ECDHE_(RSA|ECDSA)_WITH_AES_128_GCM_SHA256$/.test(name));
  return faultIf(
    names.length > 0 && !isServed && values.text('cert-file') !== '',
    ['cipher-suites', 'cert-file'],
    'http2: TLSConfig.CipherSuites is missing an HTTP/2-required AES_128_GCM_SHA256 cipher',
    'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 among them, or for an ECDSA key TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
    'start',
  );
}

/** What stops etcd before it looks at any value. */
function wordFaults({ badWords, settings, passedOver, brokenFile, version }: Settings, release: Release): Fault[] {
  const fault = (at: Placed, wants: string, message: string, names: readonly string[] = [], theme?: Theme): Fault =>
    faultOf(at, { names, wants, message }, theme);
  const patch = patchIn({ version });
  const isNew = release === '3.6' || release === '3.7';
  const quoted = (text: string): string => (isNew ? goQuote(text) : `'${text}'`);
  const unknown = settings.filter(
    ({ name, from }) => from === 'flag' && !['h', 'help'].includes(name) && !isFlagOf(release, name, patch),
  );
  const twice = passedOver.filter(({ why }) => why === 'flag');
  const firstStray = badWords.find(({ kind }) => kind === 'stray');
  const told = badWords.filter((word) => word.kind !== 'stray' || word === firstStray);
  return [
    ...told.map((word) => {
      if (word.kind === 'syntax')
        return fault(word, 'one or two dashes before a name', `bad flag syntax: ${word.text}`);
      if (word.kind === 'program') return fault(word, 'each of its flags in an entry of its own', notFound(word));
      if (word.kind === 'missing') return word.text.startsWith('-') ? flagAsProgram(word) : missingProgram(word);
      const name = word.text.replace(/^--?/, '');
      if (word.kind === 'argument') return fault(word, 'a value for it', `flag needs an argument: -${name}`, [name]);
      const wants = wantsInsteadOfStray(word.text);
      return fault(word, wants, `${quoted(word.text)} is not a valid flag`);
    }),
    ...unknown.map((setting) => {
      const wants = wantsInsteadOf(setting.name, release);
      const message = `flag provided but not defined: -${setting.name}`;
      return fault(placeOf(setting), wants, message, [setting.name], 'known-flags');
    }),
    ...twice.slice(0, 1).map((first) => {
      const variables = twice.map(({ name }) => variableOf(name));
      const variable = release === '3.4' ? ` ${goQuote(variables[0]!)}` : '';
      const message = `conflicting environment variable${variable} is shadowed by corresponding command-line flag`;
      const at = { ...placeOf(first), text: formatList(variables) };
      const names = twice.map(({ name }) => name);
      return fault(at, 'the flag or the variable, and not both', message, names, 'set-twice');
    }),
    ...(brokenFile === null ? [] : [fault(brokenFile, 'a YAML file with one setting in each line', brokenFile.text)]),
  ];
}

/** As the runtime of containers says it. */
function notFound({ text }: Placed): string {
  return `exec: ${goQuote(text)}: executable file not found in $PATH`;
}

function flagAsProgram(word: Placed): Fault {
  const wants = 'the program before its flags, /usr/local/bin/etcd, because this image has no entry point';
  return { ...faultOf(word, { names: [], wants, message: notFound(word) }), by: 'the container' };
}

/** As systemd says it. */
function missingProgram(word: Placed): Fault {
  const told = word.text.startsWith('/')
    ? {
        wants: 'a program there',
        message: `Failed at step EXEC spawning ${word.text}: No such file or directory, status=203/EXEC`,
      }
    : word.text === unclosed
      ? { wants: 'an end for each quote, and takes no notice of this command', message: 'Unbalanced quoting, ignoring' }
      : {
          wants: 'the whole path of a program first, because it runs no shell',
          message: `Neither a valid executable name nor an absolute path: ${word.text}`,
        };
  return { ...faultOf(word, { names: [], ...told }), by: 'systemd' };
}

/** No shell reads the command of a compose file or a unit: backslashes and comments in it reach etcd. */
function wantsInsteadOfStray(text: string): string {
  if (/^\s/.test(text)) return 'no space before a flag; a backslash before a space keeps it';
  return text.startsWith('#') ? 'no comment within the command' : 'flags alone; a switch takes its value after "="';
}

function isFlagOf(release: Release, name: string, patch: number): boolean {
  const flag = etcdFlags.get(name);
  return flag !== undefined && hasFlag(release, flag, patch);
}

function wantsInsteadOf(name: string, release: Release): string {
  const flag = etcdFlags.get(name);
  // The end of `--name $(hostname -s)`, which is two words.
  if (name.endsWith(')')) return 'no command for a shell, because none reads this';
  if (flag === undefined) {
    const meant = meantFlag(name);
    return `flags that it knows${meant === null ? '' : `, such as --${meant}`}`;
  }
  const isOver = flag.lastIn !== null && flag.lastIn < release;
  if (isOver) return flag.successor === null ? `no --${name} after ${flag.lastIn}` : `${flag.successor} instead`;
  return `a newer version for --${name}`;
}

/** The newest if the version is not known. */
function patchIn({ version }: Pick<Settings, 'version'>): number {
  return version === null ? Infinity : patchOf(version);
}

/** Without what is not known, and what the release does not know. */
function readValues(settings: Settings, release: Release) {
  const values = new FlagValues();
  const patch = patchIn(settings);
  const faults: Fault[] = [];
  for (const setting of settings.settings) {
    const flag = etcdFlags.get(setting.name);
    if (setting.from === 'file' || flag === undefined || !hasFlag(release, flag, patch)) continue;
    // An unknown text leaves the default, and the flag counts as set.
    const isChoice = isOpen(setting) || hasChoice(release, flag, setting.text, patch);
    const read = isOpen(setting) ? values.assignDefault(flag) : values.assign(flag, setting.text);
    const reason = isChoice ? read : 'invalid value';
    if (reason === null) continue;
    const [what, where] =
      setting.from === 'variable'
        ? ['value', variableOf(flag.name)]
        : flag.kind === 'bool'
          ? ['boolean value', `-${flag.name}`]
          : ['value', `flag -${flag.name}`];
    const message = `invalid ${what} ${goQuote(setting.text)} for ${where}: ${reason}`;
    faults.push(faultOf(placeOf(setting), { names: [flag.name], wants: kindWords(flag), message }));
  }
  return { values, faults: [...faults, ...fileFaults(settings, release, values)] };
}

function fileFaults(all: Settings, release: Release, values: FlagValues): readonly Fault[] {
  const { settings, passedOver } = all;
  const patch = patchIn(all);
  const root: Record<string, unknown> = {};
  const byKey = new Map<string, Setting>();
  for (const setting of [...settings, ...passedOver]) {
    // An unknown key may have the name of a flag whose own key is below another one, such as cert-file.
    const named = etcdFlags.get(setting.name);
    const flag = named?.key === setting.name || !('why' in setting) ? named : undefined;
    if (setting.from !== 'file' || isOpen(setting) || (flag && !hasFlag(release, flag, patch))) continue;
    const key = flag?.key ?? setting.name;
    byKey.set(key, setting);
    setAt(root, key.split('.'), setting.value);
  }
  return assignFileValues(root, values).flatMap(({ key, message }) => {
    const setting = byKey.get(key ?? '') ?? byKey.get(key?.split('.')[0] ?? '');
    if (setting === undefined) return [];
    const flag = etcdFlags.get(setting.name);
    const wants = flag === undefined ? 'settings below it' : fileKindWords(flag, setting);
    return [faultOf(placeOf(setting), { names: [setting.name], wants, message })];
  });
}

function setAt(root: Record<string, unknown>, [first, ...rest]: readonly string[], value: unknown): void {
  if (rest.length === 0) root[first!] = value;
  else setAt((root[first!] ??= {}) as Record<string, unknown>, rest, value);
}

/** As it stands in the file. */
function placeOf(setting: Setting): Placed {
  return { text: typedWords(setting), file: setting.file, line: setting.line };
}

const numberWords = 'a whole number';
const kinds: Readonly<Record<FlagKind, string>> = {
  string: 'text',
  bool: 'true or false',
  int: numberWords,
  int64: numberWords,
  uint: `${numberWords} from 0 on`,
  uint32: `${numberWords} from 0 on`,
  uint64: `${numberWords} from 0 on`,
  duration: 'a time with its unit, such as 30s',
  choice: 'one of its choices',
  urls: 'URLs such as http://10.0.0.1:2379, with a port and without a path',
  list: 'texts with commas between them',
  origins: 'URLs such as http://example.com:80, with a port and without a path, or *',
  gates: 'feature gates such as InitialCorruptCheck=true',
  ignored: 'nothing',
};

function kindWords({ kind, choices, name }: EtcdFlag): string {
  // One of its choices drops data.
  if (name === 'v2-deprecation') return 'its default: leave it out; write-only-skip-check needs 3.5.32 or 3.6.13';
  return kind === 'choice' ? choices.join(' or ') : kinds[kind];
}

/** etcd's configuration file has types. */
function fileKindWords(flag: EtcdFlag, { value, text, isWritten }: Setting): string {
  if (flag.kind === 'duration') return 'a time in nanoseconds here, such as 30000000000 for 30s';
  if (flag.kind === 'list' && flag.name !== 'host-whitelist') return 'a list here, such as [a, b]';
  if (typeof value === 'string') {
    const isQuoted = flag.kind === 'bool' || flag.kind.includes('int');
    return kindWords(flag) + (isQuoted ? ', without quotes' : '');
  }
  if (!isWritten) return `text here: "${text}" with quotes`;
  return flag.name === 'auto-compaction-retention'
    ? 'a time such as 1h, with auto-compaction-mode=periodic, or none, because Kubernetes compacts by itself'
    : 'text, and k3s and rke2 make a number of it';
}

/** What a check says of a configuration: the faults of its theme, before what it finds by itself. */
export function judgeWithFaults(
  check: Check<Settings>,
  settings: Settings,
  all: readonly StartFault[],
): CheckJudgement {
  const faults = all.filter(({ theme }) => theme === check.id);
  const rest = check.judge(settings);
  if (faults.length === 0) return rest;
  const possible = possibleReleases(settings);
  // Older releases than 3.4 had other flags, and took one that is set twice.
  const isNew = isOldVersion(settings.version) && (check.id === 'set-twice' || check.id === 'known-flags');
  const isSure = !isNew && faults.some((fault) => fault.releases.length === possible.length);
  const words = faults.map((fault) => faultWords(fault, possible, isNew));
  const isTrouble = rest.status === 'warn' || rest.status === 'fail';
  const isNews = isTrouble && !faults.some(({ at }) => at.file === rest.at?.file && at.line === rest.at.line);
  return {
    status: isSure ? 'fail' : 'warn',
    effect: isSure ? 'no-writes' : 'later',
    evidence: [...words, ...(isNews ? [rest.evidence] : [])].join('; '),
    why: isSure ? configRules.start.why : 'After an upgrade etcd may not start.',
    trouble: lastWordsIn(faults[0]!.message)?.id,
    remedy: faults.length === 1 ? (faults[0]!.remedy ?? 'Correct it.') : 'Correct them.',
  };
}

function faultWords(
  { at, wants, message, releases: those, isOfFirstStart, by }: StartFault,
  possible: readonly Release[],
  isNew: boolean,
): string {
  const isOfAll = those.length === possible.length;
  const who = by ?? (isOfAll ? `etcd${isNew ? ` from ${possible[0]!} on` : ''}` : `etcd ${formatList(those)}`);
  const verb = those.length > 1 && those.length < possible.length ? 'want' : 'wants';
  const when = isOfFirstStart ? ' when it has no data yet' : '';
  return `${placeWords(at)}${at.text}: ${who} ${verb} ${wants}${when} (${message})`;
}

/** The known flag that is most similar to `typed`; null if none is. */
export function meantFlag(typed: string): string | null {
  // Its name in etcd 2.
  if (/^(peer-)?ca-file$/.test(typed)) return typed.replace('ca-file', 'trusted-ca-file');
  const alike = [...etcdFlags.keys()].filter((known) => Math.abs(known.length - typed.length) <= 2);
  return nearestWords(typed, alike, 1)[0] ?? null;
}
