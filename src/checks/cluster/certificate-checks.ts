/** Checks of the certificates of members and clients. */
import { formatCount } from '../../base/figures.ts';
import { foundExcept, type Seen, unseen } from '../../collect/seen.ts';
import { allOf, check, type Problem } from '../check.ts';
import { isKubernetes } from '../repairs/distribution.ts';
import { renewCertificates } from '../repairs/distributions/kubeadm.ts';
import { byHand, on } from '../repairs/plain.ts';
import { printSteps } from '../repairs/print-steps.ts';
import { leaderLast } from '../repairs/upgrade.ts';
import { whoRuns } from '../repairs/who-runs-it.ts';
import { hasMajority, missedMembers } from '../state/member-state.ts';
import { namesOf } from './remedies.ts';
import type { ClusterCheck } from './needs.ts';
import type { CertificateEvidence, ClusterEvidence, MemberEvidence } from '../../collect/cluster-evidence.ts';
import { useAs } from '../../collect/member-probe.ts';
import { clusterRules } from '../../troubles/rules.gen.ts';

const dayMs = 24 * 3600 * 1e3;
const { daysWarn, daysFail } = clusterRules.certificates.limits;

export const certificates: ClusterCheck = check({
  ...clusterRules.certificates,
  needs: shownCertificates,
  judge: (all, evidence) => {
    const { members, checkedAt } = evidence;
    const daysOf = ({ validTo }: CertificateEvidence): number =>
      (new Date(validTo).getTime() - new Date(checkedAt).getTime()) / dayMs;
    const byEnd = all.map((each) => ({ of: each, days: daysOf(each) })).sort((a, b) => a.days - b.days);
    return allOf(
      [
        ...endingSoon(byEnd, evidence),
        ...refusedByMembers(evidence),
        ...refusedByClients(members),
        ...refusedApi(members),
      ],
      endWords(byEnd[0]!),
    );
  },
});

/** Those of the members with TLS, and those of this command. */
function shownCertificates({ members, ownCertificates }: ClusterEvidence): Seen<readonly CertificateEvidence[]> {
  const all = [...members.flatMap((member) => member.certificates), ...ownCertificates];
  const silent = members.filter((each) => each.clientUrls[0]?.startsWith('https:') && each.certificates.length === 0);
  if (all.length > 0)
    return foundExcept(
      all,
      silent.map(({ name, status }) => ({ name, missing: status.missing ?? 'it shows none' })),
    );
  return unseen(silent.length === 0 ? 'no TLS' : 'not known: no member shows its own');
}

interface Ending {
  readonly of: CertificateEvidence;
  readonly days: number;
}

/** `byEnd`: the one that ends first comes first. */
function endingSoon(byEnd: readonly Ending[], evidence: ClusterEvidence): readonly Problem[] {
  const [first, ...others] = byEnd.filter(({ days }) => days < daysWarn);
  if (first === undefined) return [];
  const also = others.length === 0 ? '' : `, and ${formatCount(others.length, 'other')} within ${daysWarn} days`;
  const trouble = first.days < 0 ? 'certificate-time' : 'certificate-ends';
  return [{ trouble, fails: first.days < daysFail, seen: `${endWords(first)}${also}`, ...renewal(first, evidence) }];
}

function renewal({ of, days }: Ending, evidence: ClusterEvidence): Pick<Problem, 'remedy' | 'commands'> {
  const [runner, ...others] = whoRuns(evidence);
  if (runner === undefined || others.length > 0 || !isKubernetes(runner))
    return { remedy: 'Renew the certificate, and restart one member at a time.' };
  // https://docs.k3s.io/cli/certificate: a start renews what expires within 90 days.
  if (runner.id === 'k3s' || runner.id === 'rke2')
    return { remedy: `Restart ${runner.name} on one server at a time: it renews its certificates when it starts.` };
  if (runner.id !== 'kubeadm') return { remedy: `Renew it as ${runner.name} documents: it issues these certificates.` };
  if (of.subject === of.issuer)
    return {
      remedy:
        'This is a CA, which "kubeadm certs renew" does not renew. Rotate it as the Kubernetes documentation describes.',
    };
  const down = missedMembers(evidence);
  if (down.length > 0 && days >= 0)
    return { remedy: `Start ${namesOf(down)} first: the renewal restarts each member, and quorum would be lost.` };
  // A member that is down may be down because of its certificate. The others can restart only once it is back.
  const order = [...down, ...leaderLast(evidence, evidence.members).filter((member) => !down.includes(member))];
  const steps = order.map(({ name }) => byHand(on(name), renewCertificates(hasMajority(evidence))));
  return {
    remedy:
      'Renew the certificates and restart the control plane, on one node at a time, and stop if that fails. Then replace your copies of /etc/kubernetes/admin.conf, which is renewed too.',
    commands: printSteps(evidence, steps),
  };
}

function endWords({ of: { of, validTo }, days }: Ending): string {
  const date = validTo.slice(0, 10);
  const end = days < 0 ? `expired on ${date}` : `ends on ${date}, in ${formatCount(Math.floor(days), 'day')}`;
  return `the certificate of ${of} ${end}`;
}

function refusedByMembers(evidence: ClusterEvidence): readonly Problem[] {
  const refused = refusedMembers(evidence).filter(({ trouble }) => trouble !== 'certificate-time'); // the end has words of its own
  if (refused.length === 0) return [];
  const seen = refused.map(({ name, fault }) => `other members refuse ${name}, whose certificate ${fault}`);
  const remedy = clusterRules.certificates.remedies.ofMember;
  return [{ trouble: refused[0]!.trouble, fails: true, seen: seen.join('; '), remedy }];
}

interface RefusedMember {
  readonly name: string;
  /** What is wrong with the certificate of its peer port: `lacks the name 10.0.0.6`. */
  readonly fault: string;
  readonly trouble: 'certificate-time' | 'certificate-name' | 'certificate-use' | 'certificate-ca';
}

/** Members to which others have no connection, and that have a bad certificate. */
export function refusedMembers({
  members,
  checkedAt,
}: Pick<ClusterEvidence, 'members' | 'checkedAt'>): readonly RefusedMember[] {
  const peers = members.flatMap(({ metrics }) => metrics.value?.peers ?? []);
  return members
    .filter(({ id }) => peers.some((peer) => peer.id === id && !peer.connected))
    .map(({ id, name, certificates: all }): RefusedMember => {
      const expired = all.find(({ port, validTo }) => port === 'peer' && new Date(validTo) < new Date(checkedAt));
      const lacks = lackedAt('peer', all);
      const fault = expired === undefined ? lacks && `lacks ${lacks}` : `expired on ${expired.validTo.slice(0, 10)}`;
      if (expired !== undefined) return { name, fault, trouble: 'certificate-time' };
      const [own] = issuersOf(all);
      const others = members.flatMap((other) => (other.name === name ? [] : issuersOf(other.certificates)));
      // With --peer-auto-tls all have the same issuer, and during a change of the CA the others are connected to it.
      const isOdd =
        own !== undefined && others.length > 1 && others.every((each) => each === others[0] && each !== own);
      const views = peers.filter((peer) => peer.id === id);
      if (isOdd && lacks === '' && views.filter(({ connected }) => connected).length < views.length / 2)
        return { name, fault: `is of another CA (${own}) than those of the others`, trouble: 'certificate-ca' };
      const uses = all
        .flatMap((each) => each.lacks)
        .filter((lack) => lack === useAs('server') || lack === useAs('client'));
      return { name, fault, trouble: uses.length > 0 ? 'certificate-use' : 'certificate-name' };
    })
    .filter(({ fault }) => fault !== '');
}

function issuersOf(all: readonly CertificateEvidence[]): readonly string[] {
  return all.flatMap(({ port, issuer }) => (port === 'peer' ? (issuer ?? []) : []));
}

function lackedAt(port: CertificateEvidence['port'], all: readonly CertificateEvidence[]): string {
  return all.flatMap((each) => (each.port === port ? each.lacks : [])).join(' and ');
}

function refusedByClients(members: readonly MemberEvidence[]): readonly Problem[] {
  const lacking = members.flatMap(({ name, certificates: all }) => {
    const lacks = lackedAt('client', all);
    return lacks === '' ? [] : [`that of ${name} lacks ${lacks}`];
  });
  if (lacking.length === 0) return [];
  return [
    {
      trouble: 'certificate-name',
      seen: `etcdctl, kube-apiserver and other Go clients refuse the certificate of a member: ${lacking.join(', ')}`,
      remedy: clusterRules.certificates.remedies.forClients,
    },
  ];
}

/** The member works for all others: gRPC clients have certificates of their own. */
function refusedApi(members: readonly MemberEvidence[]): readonly Problem[] {
  const refused = members.flatMap(({ name, certificates: all }) => {
    const refusal = all.find((each) => each.refusal !== null)?.refusal;
    return refusal === undefined || refusal === null ? [] : [{ name, refusal }];
  });
  if (refused.length === 0) return [];
  const names = refused.map(({ name }) => name).join(', ');
  return [
    {
      seen: `etcd's HTTP API does not work on ${names}: ${refused[0]!.refusal}`,
      remedy: clusterRules.certificates.remedies.forApi,
    },
  ];
}
