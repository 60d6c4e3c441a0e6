/** The evidence about members that their API does not give: configuration, logs, hosts and pods. */
import { text } from '../troubles/text/ssh-report.gen.ts';
import type { ConnectFailureKind } from '../client/connect-failure.ts';
import type { LogStory } from '../logs/story.ts';
import type { Availability } from './availability.ts';
import type { CertificateEvidence } from './cluster-evidence.ts';
import type { KubeEvidence } from './kube/kube-evidence.ts';
import type { UnappliedSetting } from './local/declared.ts';
import type { DisplacedEtcd } from './local/displaced.ts';
import type { PartialRestore } from './local/partial-restore.ts';
import type { StartupEvidence } from './network/startup-evidence.ts';
import type { Obstacle } from './obstacles.ts';
import type { ProcessDrift } from './process-drift.ts';
import type { ExitEvidence, ResourceEvidence, VolumeEvidence } from './resources/resource-evidence.ts';
import type { Seen } from './seen.ts';
import type { ConfigEvidence } from './settings.ts';
import type { UnlistedPeer } from './unlisted-peers.ts';

export interface MemberArtifacts {
  /** The settings of members: of `--config`, or of those on this machine. */
  readonly config?: ConfigEvidence;
  /** Their logs: of `--log`, or of those on this machine. */
  readonly story?: LogStory;
  /** Of the machine that has looked, in minutes east of Greenwich. Before 3.5 etcd writes its times without a zone. */
  readonly zoneMinutes?: number;
  /** Only with `--endpoints local` and `--ssh`. */
  readonly local?: LocalEvidence;
  /** Only with `--kube`. */
  readonly kube?: KubeEvidence;
  /** Only with `--ssh`. */
  readonly ssh?: SshEvidence;
}

export interface SshEvidence {
  /** The hosts that supplied evidence, as the user typed them. Printed commands use the paths of the first one. */
  readonly hosts: readonly string[];
  readonly gaps: readonly HostGap[];
  /** The command that repeats this check. */
  readonly command: readonly string[];
}

/** A named host that supplied no evidence, or only what is readable without root (`not-root`). */
export interface HostGap {
  readonly host: string;
  readonly kind: 'unreachable' | 'no-etcd' | 'other-port' | 'no-sudo' | 'sudo-log' | 'not-root';
  /** The connection error, if the host is unreachable. */
  readonly why?: string;
}

export function describeGap({ kind, host, why = '' }: HostGap): string {
  return kind === 'unreachable' ? text.gaps.unreachable({ host, why }) : text.gaps[kind]({ host });
}

export interface LocalEvidence {
  /** Those of the cluster that was checked. */
  readonly members: readonly LocalMemberEvidence[];
  readonly others: readonly OtherEtcd[];
}

export interface LocalMemberEvidence {
  /** Null if the cluster does not tell it. */
  readonly id: string | null;
  readonly name: string;
  /** Only with `--ssh`: the host that has the member's paths. `config.configurations` are in the order of the members. */
  readonly host?: string;
  /** When its process began, as an ISO instant; null if it does not run. */
  readonly startedAt: string | null;
  /** Where its log was read, up to the last line: a path, or a command. Null with `--log`. */
  readonly log: Seen<string> | null;
  readonly certificates: readonly CertificateFile[];
  /** Absent if it does not run, and in older bundles. */
  readonly drift?: ProcessDrift;
  /** Only if several files define its static pod. */
  readonly manifests?: readonly string[];
  /** A data directory with a larger database, inside its own. */
  readonly nestedData?: string;
  readonly displaced?: readonly DisplacedEtcd[];
  readonly unapplied?: readonly UnappliedSetting[];
  /** Of a running member if no endpoint responds. Otherwise the cluster's evidence has them. */
  readonly resources?: ResourceEvidence;
  /** The file systems of a member that is not running. */
  readonly volumes?: readonly VolumeEvidence[];
  /** Only if it runs, and no endpoint responds or there is no leader. */
  readonly startup?: StartupEvidence;
  /** Of a member that is not running. */
  readonly exit?: ExitEvidence;
  /** What would make a start fail. Of a running member, only the faults of its TLS files. */
  readonly obstacles?: readonly Obstacle[];
  /** The peers in its `--initial-cluster` that its member list lacks. */
  readonly unlistedPeers?: readonly UnlistedPeer[];
  /** No endpoint responds, and the check had no client certificate to present. */
  readonly lacksClientCertificate?: boolean;
  /** The command in the repair journal of its host. The host supplies this text, so it is untrusted. */
  readonly unfinishedRepair?: string;
  /** Only if its data is from a restore over ssh that left out members. */
  readonly partialRestore?: PartialRestore;
}

/** Whether this etcd could take the place of a member: it is not listed, does not run, and has no data. */
export function isSpare({ id, exit }: LocalMemberEvidence): boolean {
  return id === null && exit?.isEmpty === true;
}

export interface CertificateFile {
  readonly path: string;
  /** What names it: `--peer-cert-file`, `kube-apiserver`. */
  readonly of: string;
  /** Of several in the file, the one that begins first. Older bundles lack it. */
  readonly validFrom?: string;
  /** Of several in the file, the one that ends last. */
  readonly validTo: string;
  readonly isAuthority: boolean;
  /** The CA that the member itself trusts at this port has not signed it. */
  readonly isForeign: boolean;
}

/** An etcd of this machine that is no member of the cluster that was checked. */
export interface OtherEtcd {
  readonly name: string;
  /** Null if it does not run. */
  readonly pid: number | null;
  /** Only with `--ssh`: the host on which `command` runs. */
  readonly host?: string;
  /** The line that checks it. */
  readonly command: string;
}

/** Of a cluster at which no endpoint answers. */
export interface SilenceEvidence {
  readonly checkedAt: string;
  readonly endpoints: readonly string[];
  /** Why the first one does not: `cannot reach https://10.0.0.5:2379: connection refused`. */
  readonly why: string;
  readonly remedy: string | null;
  /** `timeout` also if it took the connection, and answered no call. */
  readonly kind: ConnectFailureKind;
  /** What the first one shows; null without a handshake. */
  readonly certificate: CertificateEvidence | null;
  /** Only with `--endpoints local`: what the member's peers report, that none of them responds, or that it has none. */
  readonly peers?: Availability | 'silent' | 'none';
}

/** Whether a connection fails in this way for any client, whatever its TLS configuration. */
export function isOutage(kind: ConnectFailureKind): boolean {
  return kind === 'refused' || kind === 'timeout' || kind === 'unreachable';
}
