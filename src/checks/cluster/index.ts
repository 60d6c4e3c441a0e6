/** All checks of a running cluster: first what stops it, then what slows it down, then what will be a problem later. */
import type { Check } from '../check.ts';
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import type { Profile } from '../profiles.ts';
import { certificates } from './certificate-checks.ts';
import { connections, leases, logins, slowWatchers, watchers } from './client-checks.ts';
import { corruption } from './corruption.ts';
import { downgrade, membership } from './setup-checks.ts';
import { firstSnapshots } from './first-snapshot.ts';
import { diskChecks } from './latency.ts';
import { membersRun, peerConnections } from './member-checks.ts';
import { outsiders } from './outsiders.ts';
import { leader, memberBehind, peerLinks, quorumMargin } from './quorum-checks.ts';
import { bulkReads, reads } from './read-checks.ts';
import { refusals } from './refusal-checks.ts';
import { alarms, fragmentation, historyKept, quotaUsed } from './space-checks.ts';
import { clocks, elections, roundTrip } from './speed-checks.ts';

export const clusterChecks = (profile: Profile): readonly Check<ClusterEvidence>[] => [
  membersRun,
  quorumMargin,
  leader,
  peerConnections,
  peerLinks,
  firstSnapshots,
  reads,
  outsiders,
  alarms,
  corruption,
  quotaUsed,
  fragmentation,
  historyKept,
  refusals,
  connections,
  logins,
  watchers,
  slowWatchers,
  leases,
  bulkReads,
  ...diskChecks(profile),
  elections,
  memberBehind,
  roundTrip,
  clocks,
  certificates,
  membership,
  downgrade,
];
