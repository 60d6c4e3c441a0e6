/** Checks of etcd's settings. Missing settings have the defaults of its release. */
import { formatBytes, formatCount, formatList, formatNumber } from '../../base/figures.ts';
import { type EtcdFlag, etcdFlags } from '../../flags/flag-table.ts';
import { hasFlag, isOldVersion } from '../../flags/releases.ts';
import { configRules } from '../../troubles/rules.gen.ts';
import type { CheckJudgement } from '../check.ts';
import { addressChecks, type ConfigCheck, isOnOneMachine } from './address-checks.ts';
import { meantFlag, possibleReleases } from './start-faults.ts';
import { hasBlank, isOpen, variableOf } from '../../config/launch.ts';
import { judgeProblems, type Problem, told, typedWords } from './places.ts';
import { isOn, type PassedOver, type Setting, settingOf, type Settings, valueOf } from './settings.ts';
import { fileLines, flagWords, hourlyCompaction } from '../setting-words.ts';

/** ` is set` and where; nothing for what is left to its default, or filled in by something else. */
function ifSet(settings: Settings, name: string, words: string | null): Problem[] {
  const setting = settingOf(settings, name);
  if (words === null || setting === null || isOpen(setting)) return [];
  return [{ at: setting, words }];
}

const dangerousFlags: ConfigCheck = {
  ...configRules['dangerous-flags'],
  judge: (settings) => {
    const on = ['force-new-cluster', 'unsafe-no-fsync'].flatMap((name) =>
      ifSet(settings, name, isOn(settings, name) ? `--${name} is set` : null),
    );
    const isStrict = isOn(settings, 'strict-reconfig-check');
    const off = ifSet(settings, 'strict-reconfig-check', isStrict ? null : '--strict-reconfig-check is off');
    const judgement = judgeProblems([...on, ...off], on.length > 0 ? 'fail' : 'warn', 'none is set');
    const why = 'Nothing is lost by it, but etcd then makes a change of members that leaves too few for a majority.';
    return on.length === 0 && off.length > 0 ? { ...judgement, why } : judgement;
  },
};

/** Where etcd's images and those of Kubernetes start it. */
const workFolders = ['/', '/var/lib/etcd/'];

const dataVolume: ConfigCheck = {
  ...configRules['data-volume'],
  judge: (settings) => {
    const { volumes, partOf } = settings;
    if (volumes === undefined) return { status: 'pass', evidence: 'no container is set up here' };
    const folder = valueOf(settings, 'data-dir') || `${valueOf(settings, 'name')}.etcd`;
    const paths = folder.startsWith('/') ? [folder] : workFolders.map((each) => each + folder.replace(/^\.\//, ''));
    const isKept = volumes.some((volume) => hasBlank(volume) || paths.some((path) => holds(volume, path)));
    if (isKept) return walOnVolume(settings, volumes);
    const at = settingOf(settings, 'data-dir');
    // What an image adds, nothing else sets.
    const isOfImage = at?.from === 'added';
    const isOpen = (partOf !== null && !isOfImage) || (hasBlank(folder) && volumes.length > 0);
    if (isOpen) return { status: 'skip', evidence: 'not known' };
    const typed = isOfImage ? null : at;
    const words = `${typed === null ? 'the data are' : `${folder} is`} in the container, and on no volume that lasts`;
    const volume = isOfImage
      ? `Mount a volume at ${folder}, where this image has them.`
      : 'Put --data-dir on a volume.';
    const remedy = `${volume} If etcd has data already, save a snapshot before you change the container, and restore it there.`;
    return { status: 'warn', ...told({ at: typed, words }), remedy };
  },
};

function holds(volume: string, path: string): boolean {
  return `${path}/`.startsWith(`${volume.replace(/\/+$/, '')}/`) || volume.startsWith(`${path}/`);
}

/** The newest writes are only in the WAL, and the database does not start without it. */
function walOnVolume(settings: Settings, volumes: readonly string[]): CheckJudgement {
  const at = settingOf(settings, 'wal-dir');
  const isKnown = at !== null && !isOpen(at) && at.text.startsWith('/');
  const isLost = isKnown && !volumes.some((volume) => hasBlank(volume) || holds(volume, at.text));
  const problems = isLost
    ? [{ at, words: `the WAL in ${at.text} is in the container, and on no volume that lasts` }]
    : [];
  const remedy =
    'Set --wal-dir to a subdirectory of a volume. An existing member does not start without its WAL files, and recreating the container deletes them. Save a snapshot first. Then stop the container and copy the files to the volume, or replace the member ("bench fix replace").';
  return judgeProblems(problems, 'warn', 'they are on a volume', remedy);
}

const electionMsMin = configRules['election-ratio'].limits.electionMs;

const timeouts: ConfigCheck = {
  ...configRules['election-ratio'],
  judge: (settings) => {
    const names = ['heartbeat-interval', 'election-timeout'];
    const [heartbeatMs, electionMs] = names.map((name) => Number(valueOf(settings, name))) as [number, number];
    if (Number.isNaN(heartbeatMs + electionMs)) return { status: 'skip', evidence: 'not known' };
    const seen = `a heartbeat each ${formatNumber(heartbeatMs)} ms, an election after ${formatNumber(electionMs)} ms`;
    if (electionMs >= Math.min(electionMsMin, 10 * heartbeatMs)) return { status: 'pass', evidence: seen };
    const at = names.flatMap((name) => settingOf(settings, name) ?? [])[0] ?? null;
    const unless = settings.partOf === null ? '' : `, unless ${settings.partOf} sets more`;
    const words = `${seen}${unless}`;
    const remedy = `Set --election-timeout=${electionMsMin} on every member.`;
    return { status: 'warn', ...told({ at, words }), remedy };
  },
};

const quotaMax = configRules.sizes.limits.quotaGiB * 1024 ** 3;
const snapshotCountMax = configRules.sizes.limits.entries;

const sizes: ConfigCheck = {
  ...configRules.sizes,
  judge: (settings) => {
    const quota = Number(valueOf(settings, 'quota-backend-bytes'));
    const count = Number(valueOf(settings, 'snapshot-count'));
    const quotaWords = quota > quotaMax ? `the quota is ${formatBytes(quota)}` : quota < 0 ? 'there is no quota' : null;
    const countWords = count > snapshotCountMax ? `a snapshot is made each ${formatNumber(count)} entries` : null;
    const remedies = [
      ...(quotaWords === null ? [] : [`--quota-backend-bytes=${quotaMax}`]),
      ...(countWords === null ? [] : ['--snapshot-count=10000']),
    ];
    return judgeProblems(
      [...ifSet(settings, 'quota-backend-bytes', quotaWords), ...ifSet(settings, 'snapshot-count', countWords)],
      'warn',
      `a quota of ${formatBytes(quota > 0 ? quota : 2 * 1024 ** 3)}`,
      `Set ${remedies.join(' and ')}, or less.`,
    );
  },
};

/** kubeadm and minikube set these themselves, and replace them when they upgrade the control plane. */
export const ofKubeadm = new Set([
  'experimental-initial-corrupt-check',
  'experimental-watch-progress-notify-interval',
  'proxy-refresh-interval',
]);

const knownFlags: ConfigCheck = {
  ...configRules['known-flags'],
  judge: (settings) => {
    const ignored = settings.passedOver.filter((each) => each.why === 'unknown').flatMap(unknownWords);
    const ending = settings.settings.flatMap((setting) => {
      const flag = etcdFlags.get(setting.name);
      if (flag === undefined || setting.from !== 'flag' || !isEnding(flag, settings)) return [];
      const instead = flag.successor === null ? '' : `: use ${flag.successor}`;
      return [{ at: setting, words: `--${flag.name} ends with etcd ${flag.lastIn}${instead}` }];
    });
    const remedy = ignored.length > 0 ? 'Correct or remove them.' : 'Replace them before the next upgrade.';
    return judgeProblems([...ignored, ...ending], 'warn', 'it knows all of them', remedy);
  },
};

/** Of an unknown release, the faults say which ones do not start. */
function isEnding(flag: EtcdFlag, { release, ofKubernetes }: Settings): boolean {
  const isOwn = ofKubernetes && ofKubeadm.has(flag.name);
  return flag.lastIn !== null && release !== null && hasFlag(release, flag) && !isOwn;
}

/** Scripts have variables of their own, such as ETCD_IMAGE: only names that are similar to one of etcd are mistyped. */
function unknownWords(setting: PassedOver): Problem[] {
  const { name, from, isWritten = false } = setting;
  const flag = etcdFlags.get(name);
  // Below another key than the flag's own: `peer-client-cert-auth` in `peer-transport-security`.
  const key = etcdFlags.get(name.slice(name.lastIndexOf('.') + 1))?.key ?? name;
  if (from === 'file' && !isWritten && key !== name)
    return [{ at: setting, words: `${name} is ignored: etcd has ${key}` }];
  const typed = from === 'variable' && flag !== undefined ? variableOf(name) : name;
  const meant =
    flag === undefined
      ? meantFlag(
          name
            .replace(/^ETCD_/, '')
            .toLowerCase()
            .replaceAll('_', '-'),
        )
      : null;
  if (from === 'variable' && meant === null) return [];
  const instead = meant !== null && from === 'variable' ? variableOf(meant) : meant;
  return [{ at: setting, words: `${typed} is ignored${instead === null ? '' : `: etcd has ${instead}`}` }];
}

const exportWords = 'a line with export reaches etcd if a shell reads this file, and not if systemd does';
const readerRemedy =
  'See what reads this file: "systemctl cat etcd" names it as EnvironmentFile= if systemd does. Then take export away. For a shell, write it before each setting.';

const ignoredSettings: ConfigCheck = {
  ...configRules['ignored-settings'],
  judge: ({ dropped, exported, passedOver, settings, partOf }) => {
    const beside = passedOver.filter(
      ({ why, name, text }) => why === 'file' && settings.find((each) => each.name === name)?.text !== text,
    );
    const final = settings.filter((each) => each.final !== undefined);
    const hasDefaults = dropped.length > 0 && settings.length === 0 && partOf === null;
    const correct =
      final.length > 0
        ? 'Correct these lines. If something fills in the names before, give the file that it makes.'
        : 'Correct these lines, or move the settings into the configuration file.';
    const remedies = [
      ...(dropped.length + final.length + beside.length > 0 ? [correct] : []),
      ...(exported === undefined ? [] : [readerRemedy]),
      ...(hasDefaults ? ['If it has data already, save a snapshot first: it then looks for them elsewhere.'] : []),
    ];
    const judgement = judgeProblems(
      [
        ...(hasDefaults ? ['etcd starts with its defaults, at localhost only'] : []),
        ...dropped.map((at) => ({ at, words: at.text })),
        ...(exported === undefined ? [] : [{ at: exported, words: exportWords }]),
        ...final.map((at) => ({ at, words: `--${at.name}: ${at.final}` })),
        ...beside.map((at) => ({
          at,
          words: `${typedWords(at)} is ignored: the configuration file alone counts`,
        })),
      ],
      'warn',
      'all do',
      remedies.join(' '),
    );
    // Then nobody reaches it, whatever else is wrong.
    return hasDefaults ? { ...judgement, effect: 'no-writes' } : judgement;
  },
};

const setTwice: ConfigCheck = {
  ...configRules['set-twice'],
  judge: () => ({ status: 'pass', evidence: 'none' }),
};

const start: ConfigCheck = {
  ...configRules.start,
  judge: () => ({ status: 'pass', evidence: 'it takes all of them' }),
};

const namedFiles: ConfigCheck = {
  ...configRules['named-files'],
  judge: ({ unread }) => judgeProblems(unread, 'warn', 'all of them were'),
};

const { hours: hoursMax, revisions: revisionsMin } = configRules['auto-compaction'].limits;

/** The check of --auto-compaction-retention, whose number means hours or revisions. */
const compaction: ConfigCheck = {
  ...configRules['auto-compaction'],
  judge: (settings) => {
    const setting = settingOf(settings, 'auto-compaction-retention');
    if (setting === null || /^(0[a-z]*)?$/.test(setting.text)) return withoutCompaction(settings, setting);
    if (isOpen(setting)) return { status: 'skip', evidence: 'not known' };
    const idle =
      settingOf(settings, 'auto-compaction-mode') === null && setting.from === 'file' ? idleIn(settings) : [];
    if (idle.length > 0) {
      const words = `${typedWords(setting)} does nothing in etcd ${formatList(idle)}: a file has to set auto-compaction-mode too`;
      return { status: 'warn', ...told({ at: setting, words }), remedy: 'Add auto-compaction-mode: periodic.' };
    }
    return valueOf(settings, 'auto-compaction-mode') === 'revision' ? byRevisions(setting) : byHours(setting);
  },
};

function withoutCompaction(settings: Settings, setting: Setting | null): CheckJudgement {
  const { ofKubernetes, partOf, version } = settings;
  // Its certificates tell whom an etcd outside the cluster serves.
  const hasItsFiles = settings.settings.some(
    ({ name, text }) => name.endsWith('-file') && /kubernetes(?!\.io)|k8s|\/rancher\/(k3s|rke2)\//i.test(text),
  );
  if (ofKubernetes || hasItsFiles) return { status: 'pass', evidence: 'Kubernetes does it' };
  if (partOf !== null && setting === null) return { status: 'skip', evidence: `not known: ${partOf} may set it` };
  if (isOnOneMachine(settings)) return { status: 'skip', evidence: 'members on one machine are a test' };
  if (/^v?2\b/.test(version ?? '')) return { status: 'skip', evidence: 'etcd 2 has none' };
  const isFile = settings.settings.some(({ from }) => from === 'file');
  const hourly = isFile ? `Add the lines ${fileLines(hourlyCompaction)}` : `Set ${flagWords(hourlyCompaction)}`;
  const words = isOldVersion(version) ? 'Set --auto-compaction-retention=1' : hourly; // etcd 3.2 has no mode, and takes numbers alone
  const remedy = `${words}. Kubernetes needs none: it compacts by itself.`;
  return { status: 'warn', evidence: '--auto-compaction-retention is not set', remedy };
}

/** Releases whose configuration file has no default for the mode. Only flags and variables have one there. */
function idleIn(settings: Settings): readonly string[] {
  return possibleReleases(settings).filter((release) => release === '3.4' || release === '3.5');
}

function byRevisions(setting: Setting): CheckJudgement {
  const typed = typedWords(setting);
  const count = Number(setting.text);
  const remedy =
    setting.from === 'file'
      ? 'For hours set auto-compaction-mode: periodic, and for revisions a number in quotes, such as "10000".'
      : 'For hours set --auto-compaction-mode=periodic, and for revisions a number such as 10000.';
  if (Number.isNaN(count)) {
    const words = `${typed} is a time, and the mode is revision: nothing is compacted`;
    return { status: 'warn', ...told({ at: setting, words }), remedy };
  }
  if (count >= revisionsMin) return { status: 'pass', evidence: `after ${formatCount(count, 'revision')}` };
  const words = `${typed} keeps ${formatCount(count, 'revision')}, and not ${formatCount(count, 'hour')}`;
  const why = 'Clients that read or watch at an older revision get an error, and have to begin anew.';
  return { status: 'warn', ...told({ at: setting, words }), remedy, why, trouble: 'compacted-revision' };
}

function byHours(setting: Setting): CheckJudgement {
  const hours = Number(setting.text);
  if (!(hours > hoursMax)) {
    return { status: 'pass', evidence: `after ${Number.isNaN(hours) ? setting.text : formatCount(hours, 'hour')}` };
  }
  const remedy = 'Set --auto-compaction-mode=revision with it, or write a time such as 1h.';
  const words = `${typedWords(setting)} means ${formatCount(hours, 'hour')}`;
  return { status: 'warn', ...told({ at: setting, words }), remedy };
}

/** A fault that stops the start belongs to the check of its theme, and others to `start`. */
export const configChecks: readonly ConfigCheck[] = [
  namedFiles,
  dangerousFlags,
  dataVolume,
  start,
  setTwice,
  ...addressChecks,
  timeouts,
  sizes,
  compaction,
  knownFlags,
  ignoredSettings,
];
