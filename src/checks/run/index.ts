/** All checks of a run: the cluster, then bench and its host, then the requests. */
import { cpuSteal, eventLoopLag, gcPause, hostCpu, scheduleSlip } from './generator-checks.ts';
import { equalMembers, lostWrites, oneOrder } from './drill-checks.ts';
import { allParts } from './parts-check.ts';
import { otherPrograms } from './other-programs.ts';
import { clients, errors } from './request-checks.ts';
import type { RunCheck } from './run-check.ts';
import { equalData, lastingLeases, newRelease, wayBack } from './upgrade-checks.ts';
import { compactedEvents, everyEvent, eventReading, progressOrder } from './watch-checks.ts';
import { diskCheck, diskFigures, leaderChanges, members, storage } from './server-checks.ts';

/** Only for workloads with events. */
export const drillChecks: readonly RunCheck[] = [lostWrites, oneOrder, equalMembers];

/** Only with `--to`. */
export const upgradeChecks: readonly RunCheck[] = [newRelease, wayBack, equalData, lastingLeases];

/** Only for workloads with watchers. */
export const watchChecks: readonly RunCheck[] = [everyEvent, compactedEvents, progressOrder, eventReading];

/** Only for loads that several hosts sent. */
export const partsChecks: readonly RunCheck[] = [allParts];

export const runChecks: readonly RunCheck[] = [
  members,
  leaderChanges,
  ...diskFigures.map(diskCheck),
  storage,
  cpuSteal,
  hostCpu,
  otherPrograms,
  scheduleSlip,
  gcPause,
  eventLoopLag,
  errors,
  clients,
];
