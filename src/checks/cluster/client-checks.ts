/** Checks of what clients do to a cluster: connections, watches and leases that they leave behind, watches that they do not read, and logins. */
import { formatCount, formatNumber, formatShare } from '../../base/figures.ts';
import { check } from '../check.ts';
import type { BacklogEvidence, ClusterEvidence, UseEvidence } from '../../collect/cluster-evidence.ts';
import type { Seen } from '../../collect/seen.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';
import { troubles } from '../../troubles/table.gen.ts';
import { sum } from '../../base/sum.ts';
import { type ClusterCheck, inMetrics, type Told } from './needs.ts';
import { each } from './remedies.ts';

type With<Name extends keyof UseEvidence> = UseEvidence & { readonly [Key in Name]: NonNullable<UseEvidence[Key]> };

function uses<Name extends keyof UseEvidence>(evidence: ClusterEvidence, ...names: Name[]): Seen<Told<With<Name>>> {
  const tells = (use: UseEvidence): use is With<Name> => names.every((name) => use[name] !== null);
  return inMetrics(evidence, ({ use }) => (tells(use) ? use : null));
}

/** etcd accepts this many connections fewer than its limit of open files (reservedInternalFDNum in embed/etcd.go). */
const ownFiles = 150;
const { connectionShareWarn } = clusterRules.connections.limits;

export const connections: ClusterCheck = check({
  ...clusterRules.connections,
  needs: (evidence) => uses(evidence, 'openFiles', 'openFilesMax'),
  judge: (all) => {
    const shares = all.map(([, use]) => use.openFiles / Math.max(1, use.openFilesMax - ownFiles));
    const full = all.filter((_, i) => shares[i]! >= connectionShareWarn);
    const most = Math.max(...shares);
    const seen = `${formatShare(most)} of the file descriptors for clients are in use`;
    if (full.length === 0) return { status: 'pass', evidence: seen };
    return {
      status: most >= 1 ? 'fail' : 'warn',
      members: full.map(([member]) => member),
      evidence: each(
        full,
        ({ openFiles, openFilesMax: max }) =>
          `has ${formatNumber(openFiles)} of ${formatNumber(max)} files open, mostly connections, of which it accepts ${formatNumber(max - ownFiles)}`,
      ),
    };
  },
});

/** Fewer come from tools such as this one, and from scripts that prepare a cluster. */
const loginsMin = 30;
/** Fewer in a second may be jobs that happened to start together. */
const latelyMin = 10;
/** Less costs under 1 % of a core. */
const loginsPerSecMin = 0.1;
const loginShareMin = 1 / clusterRules.logins.limits.requestsPerLoginMax;

export const logins: ClusterCheck = check({
  ...clusterRules.logins,
  needs: (evidence) => uses(evidence, 'logins', 'requests'),
  judge: (all) => {
    const total = sumOf(all.map(([, use]) => use));
    const perSec = sum(all, ([{ metrics }, use]) => use.logins / (metrics.value?.uptimeSeconds ?? Infinity));
    const lately = sumOf(all.flatMap(([, use]) => use.lately ?? []));
    const isLong = total.logins >= loginsMin && perSec >= loginsPerSecMin && total.share >= loginShareMin;
    const isNow = lately.logins >= latelyMin && lately.share >= loginShareMin;
    const seen = isNow && !isLong ? `${lately.words} during this check` : `${total.words} since the start`;
    if (!isLong && !isNow) return { status: 'pass', evidence: seen };
    const share = isLong ? total.share : lately.share;
    return { status: 'warn', evidence: `clients log in for ${requestWords(share)}: ${seen}` };
  },
});

function sumOf(uses: readonly NonNullable<UseEvidence['lately']>[]): { logins: number; share: number; words: string } {
  const count = sum(uses, (use) => use.logins);
  const others = sum(uses, (use) => use.requests) - count;
  const words = `${formatCount(count, 'login')} for ${formatCount(others, 'other request')}`;
  return { logins: count, share: count / Math.max(1, others), words };
}

function requestWords(share: number): string {
  const every = Math.round(1 / share);
  return every <= 1 ? 'every request' : every === 2 ? 'every second request' : `one of ${every} requests`;
}

const { watchersMin } = clusterRules.watchers.limits;

export const watchers: ClusterCheck = check({
  ...clusterRules.watchers,
  needs: (evidence) => uses(evidence, 'keys', 'watchers', 'watchStreams'),
  judge: (all) => {
    // A client has one stream for all its watches. With more watches than keys it watches a key twice.
    const doubled = all.filter(([, use]) => use.watchers >= watchersMin && use.watchers > use.keys * use.watchStreams);
    const most = Math.max(...all.map(([, use]) => use.watchers));
    if (doubled.length === 0) return { status: 'pass', evidence: `${formatNumber(most)} on a member at most` };
    const seen = doubled.map(
      ([{ name }, use]) =>
        `clients keep ${formatNumber(use.watchers)} watches open on ${name}, in ${formatCount(use.watchStreams, 'stream')}, though the database has only ${formatCount(use.keys, 'key')}`,
    );
    return { status: 'warn', evidence: seen.join('; ') };
  },
});

export const slowWatchers: ClusterCheck = check({
  ...clusterRules['slow-watchers'],
  needs: (evidence) => inMetrics(evidence, ({ backlogs = [] }) => (backlogs.length < 2 ? null : backlogs)),
  judge: (all) => {
    const stuck = all.filter(([, looks]) => isStuck(looks));
    if (stuck.length === 0) return { status: 'pass', evidence: 'none stays behind' };
    const seen = stuck.map(
      ([{ name }, looks]) => `at least ${formatNumber(looks.at(-1)!.events)} events wait at ${name}`,
    );
    return {
      status: 'warn',
      members: stuck.map(([member]) => member),
      evidence: `${troubles['slow-watcher'].told}: ${seen.join('; ')}`,
    };
  },
});

/** The check takes a third look if events wait at two. */
const looksMin = 3;
/** Events for other clients pass through meanwhile. */
const passingShareMax = 0.05;

/**
 * Many watches of one client fill its queue for a moment with each put, also if it reads at once. Then the queue comes and goes, and
 * many times as much passes through it. That of a client that does not read stays as it is, whatever others get meanwhile.
 */
function isStuck(looks: readonly BacklogEvidence[]): boolean {
  const waiting = looks.map(({ events }) => events);
  const [least, most] = [Math.min(...waiting), Math.max(...waiting)];
  const isBehind =
    least >= clusterRules['slow-watchers'].limits.eventsMin && looks.every(({ watchers }) => watchers !== 0);
  if (looks.length < looksMin || !isBehind) return false;
  return most - least <= passingShareMax * least || looks.at(-1)!.sent - looks[0]!.sent < least;
}

const { leasesMin, leasesMany, leasesPerClient } = clusterRules.leases.limits;

export const leases: ClusterCheck = check({
  ...clusterRules.leases,
  needs: (evidence) => uses(evidence, 'keys', 'leases', 'openFiles'),
  judge: (all) => {
    // All members have the same leases, and each counts from its own start.
    const count = Math.max(...all.map(([, use]) => use.leases));
    const keys = Math.max(...all.map(([, use]) => use.keys));
    const files = sum(all, ([, use]) => use.openFiles);
    const seen = `${formatCount(count, 'lease')} granted and not ended`;
    const isLeft = count >= leasesMin && count > leasesPerClient * files;
    if (!isLeft || (count <= keys && count < leasesMany)) return { status: 'pass', evidence: seen };
    const unused = count > keys ? `, though the database has only ${formatCount(keys, 'key')}` : '';
    return {
      status: 'warn',
      evidence: `leases pile up: ${seen}${unused}, by fewer than ${formatNumber(files)} clients`,
    };
  },
});
