/** Removes secrets, keys and client addresses from evidence before it is reported or shared. */
import type { ClientsEvidence } from '../collect/client-tallies.ts';
import { found } from '../collect/seen.ts';
import { etcdFlags } from '../flags/flag-table.ts';
import type { Setting } from './config/settings.ts';
import { backupIn, type Evidence } from './evidence.ts';
import { withoutKeys } from './log/shared-story.ts';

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
  const story =
    given.kind === 'cluster' || given.kind === 'silence' || given.kind === 'files' ? given.story : undefined;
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
