/** The evidence of `bench check` of any kind, as plain JSON, which can be judged again. */
import { unreachable } from '../base/assert.ts';
import type { BackupEvidence } from '../collect/backup.ts';
import type { ClientsEvidence } from '../collect/client-tallies.ts';
import type { ClusterEvidence } from '../collect/cluster-evidence.ts';
import type { DirectoryEvidence } from '../collect/directories.ts';
import type { HostEvidence } from '../collect/host-facts.ts';
import { etcdFlags } from '../flags/flag-table.ts';
import { found } from '../collect/seen.ts';
import type { UpgradeEvidence } from '../collect/upgrade-evidence.ts';
import type { LogStory } from '../logs/story.ts';
import type { Answer } from './answer.ts';
import { judgeBackup, type SnapshotEvidence } from './backup-verdict.ts';
import { checkDocument, type CheckVerdict } from './check-verdict.ts';
import { judgeCluster } from './cluster/cluster-verdict.ts';
import { type ConfigEvidence, judgeSettings } from './config/config-verdict.ts';
import type { Setting } from './config/settings.ts';
import { type DirectoriesEvidence, judgeDirectories, withLog } from './directories/directories-verdict.ts';
import type { Beside, SilenceEvidence } from './joined/beside.ts';
import { joinedDocument } from './joined/joined-document.ts';
import { joinCluster } from './joined/joined-verdict.ts';
import { judgeSilence } from './joined/silence-verdict.ts';
import { type LogDocument, logDocument } from './log/log-document.ts';
import { judgeLogs } from './log/log-verdict.ts';
import { withoutKeys } from './log/shared-story.ts';
import type { MachineEvidence } from './machine/evidence.ts';
import { judgeMachine } from './machine/machine-verdict.ts';
import { type Profile, profiles } from './profiles.ts';
import { judgeUpgrade } from './upgrade/upgrade-verdict.ts';

export type Evidence =
  | (Beside & {
      readonly kind: 'cluster';
      readonly evidence: ClusterEvidence;
      /** Facts about this machine, if a member runs on it. */
      readonly host: HostEvidence | null;
      /** From `--upgrade-to`. */
      readonly upgrade?: UpgradeEvidence;
    })
  | (Beside & { readonly kind: 'silence'; readonly evidence: SilenceEvidence })
  | { readonly kind: 'machine'; readonly evidence: MachineEvidence }
  | { readonly kind: 'config'; readonly evidence: ConfigEvidence }
  | {
      readonly kind: 'backup';
      readonly evidence: SnapshotEvidence;
      /** If the backup is a data directory with a log. */
      readonly directory?: DirectoryEvidence;
    }
  | { readonly kind: 'directories'; readonly evidence: DirectoriesEvidence }
  | { readonly kind: 'log'; readonly story: LogStory };

export function judgeEvidence(of: Evidence, profile: Profile = profiles.etcd): Answer {
  switch (of.kind) {
    case 'cluster':
      if (of.upgrade !== undefined)
        return judgeUpgrade({
          cluster: of.evidence,
          upgrade: of.upgrade,
          configurations: of.config?.configurations ?? [],
        });
      return joinCluster(judgeCluster(of.evidence, profile, of.host), of);
    case 'silence':
      return judgeSilence(of);
    case 'machine':
      return judgeMachine(of.evidence, profile);
    case 'config':
      return judgeSettings(of.evidence);
    case 'backup':
      return of.directory === undefined ? judgeBackup(of.evidence) : withLog(judgeBackup(of.evidence), of.directory);
    case 'directories':
      return judgeDirectories(of.evidence);
    case 'log':
      return judgeLogs(of.story);
    default:
      return unreachable(of);
  }
}

/** What `--json` prints. */
export function documentOf(of: Evidence, answer: Answer): CheckVerdict | LogDocument {
  const restore = backupIn(of)?.tried;
  return { ...verdictOf(of, answer), ...(restore && { restore }) };
}

function backupIn(of: Evidence): BackupEvidence | null {
  return of.kind === 'cluster' || of.kind === 'backup' ? (of.evidence.backup?.value ?? null) : null;
}

function verdictOf(of: Evidence, answer: Answer): CheckVerdict | LogDocument {
  if (of.kind === 'cluster' || of.kind === 'silence') return joinedDocument(answer, of);
  return of.kind === 'log' ? logDocument(answer) : checkDocument(answer);
}

const hidden = 'xxxxx'; // as Go shows a password in a URL
const secretName = /password|passwd|secret|token|credential|discovery/i;

/**
 * Removes passwords from URLs, commands and settings. It is called before the evidence is judged, so that reports do
 * not have them either.
 */
export function withoutSecrets(of: Evidence): Evidence {
  if (of.kind === 'log') return of; // etcd writes none into its log
  const secrets: unknown[] = [];
  return JSON.parse(JSON.stringify(of), (_, value: unknown) => {
    if (typeof value === 'string') return cleaned(value);
    if (!isSetting(value) || isShown(value.name)) return value;
    // Different ones stay different, because members of a cluster are compared.
    if (!secrets.includes(value.text)) secrets.push(value.text);
    const text = hidden + 'x'.repeat(secrets.indexOf(value.text));
    return { ...value, text, value: ofSameType(value.value, text) };
  }) as Evidence;
}

/** etcd refuses a number where it wants text, so the type has to stay. */
function ofSameType(value: unknown, text: string): unknown {
  if (typeof value === 'number') return 0;
  if (typeof value === 'boolean' || value === null) return value;
  if (Array.isArray(value)) return [];
  return typeof value === 'object' ? {} : text;
}

function isSetting(value: unknown): value is Setting {
  return typeof value === 'object' && value !== null && 'name' in value && 'from' in value && 'text' in value;
}

/**
 * Only flags of etcd, because variables such as ETCD_ROOT_PASSWORD look like flags. A choice, a time or the kind of a token is no
 * secret, and would be judged wrongly without its value.
 */
function isShown(name: string): boolean {
  const flag = etcdFlags.get(name);
  return flag !== undefined && (!secretName.test(name) || flag.kind !== 'string' || name === 'auth-token');
}

/**
 * For a bundle that is passed on: without keys, and with numbers for their prefixes and for the addresses of clients. Kinds of
 * Kubernetes stay.
 */
export function forOthers(of: Evidence): Evidence {
  if (of.kind === 'log') return { ...of, story: withoutKeys(of.story) };
  if (of.kind !== 'cluster' && of.kind !== 'backup') return withoutHotKeys(of);
  const contents = of.evidence.contents?.value ?? null;
  const traffic = ('traffic' in of.evidence ? of.evidence.traffic?.value : null) ?? null;
  const keySets = ('keySets' in of.evidence ? of.evidence.keySets?.value : null) ?? null;
  const clients = ('clients' in of.evidence ? of.evidence.clients?.value : null) ?? null;
  const rows = [
    ...(contents?.prefixes ?? []),
    ...(traffic?.prefixes ?? []),
    ...(traffic?.keys ?? []),
    ...(keySets?.sides ?? []).flatMap(({ prefixes }) => prefixes),
  ];
  const all = [...new Set(rows.map(({ prefix }) => prefix))];
  const names = new Map(
    rows.map(({ prefix, isKind }) => [prefix, isKind || prefix === '' ? prefix : `prefix ${all.indexOf(prefix) + 1}`]),
  );
  const named = <Row extends { readonly prefix: string }>(row: Row): Row => {
    return { ...row, prefix: names.get(row.prefix) ?? '' };
  };
  const backup = backupIn(of);
  const shared = {
    ...(backup?.tried &&
      'words' in backup.tried && { backup: found({ ...backup, tried: { ...backup.tried, words: null } }) }),
    ...(contents && {
      contents: found({
        ...contents,
        prefixes: contents.prefixes.map(named),
        largest: contents.largest && named(contents.largest),
      }),
    }),
    ...(traffic && {
      traffic: found({ ...traffic, prefixes: traffic.prefixes.map(named), keys: traffic.keys.map(named) }),
    }),
    ...(keySets && {
      keySets: found({
        ...keySets,
        sides: keySets.sides.map((side) => ({ ...side, prefixes: side.prefixes.map(named) })),
      }),
    }),
    ...(clients && { clients: found(withoutAddresses(clients)) }),
  };
  return withoutHotKeys({ ...of, evidence: { ...of.evidence, ...shared } } as Evidence);
}

function withoutAddresses(seen: ClientsEvidence): ClientsEvidence {
  const all = [...new Set(seen.clients.map(({ address }) => address))];
  const clients = seen.clients.map((each) => ({ ...each, address: `client ${all.indexOf(each.address) + 1}` }));
  return { ...seen, clients };
}

/** For a page that is shown around: with prefixes, and without single keys. */
export function withoutHotKeys(given: Evidence): Evidence {
  const story = given.kind === 'cluster' || given.kind === 'silence' ? given.story : undefined;
  const of = story === undefined ? given : { ...given, story: withoutKeys(story) };
  const traffic = of.kind === 'cluster' ? (of.evidence.traffic?.value ?? null) : null;
  if (of.kind !== 'cluster' || traffic === null) return of;
  const keys = traffic.keys.map((each) => {
    return { ...each, key: each.prefix === '' ? 'a key without a prefix' : each.prefix.replace(/\/?$/, '/…') };
  });
  return { ...of, evidence: { ...of.evidence, traffic: found({ ...traffic, keys }) } };
}

function cleaned(text: string): string {
  return text
    .replace(/\/\/[^/\s]*@/g, `//${hidden}@`)
    .replace(/([?&][\w-]*(?:password|secret|token|key)=)[^&\s]*/gi, `$1${hidden}`)
    .replace(/-----BEGIN [^]*?(-----END [^-]*-----|$)/g, hidden);
}
