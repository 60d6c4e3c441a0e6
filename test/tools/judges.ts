/** The result for one subject, for tests of its checks. */
import { assessApiServer } from '../../src/checks/assess/api-server.ts';
import { assessCluster } from '../../src/checks/assess/cluster.ts';
import { assessSavedFiles } from '../../src/checks/assess/saved.ts';
import { assessSilence } from '../../src/checks/assess/silence.ts';
import { conclude } from '../../src/checks/assess/verdict.ts';
import type { Assessment } from '../../src/checks/assessment.ts';
import { assessConfig } from '../../src/checks/config/assess-config.ts';
import { assessDirectories } from '../../src/checks/directories/assess-directories.ts';
import { cutsIn } from '../../src/checks/evidence/cuts.ts';
import { assessLogs } from '../../src/checks/log/assess-logs.ts';
import { assessMachine } from '../../src/checks/machine/assess-machine.ts';
import { assessPeriod } from '../../src/checks/period/assess-period.ts';
import type { Profile } from '../../src/checks/profiles.ts';
import { assessUpgradeOfFiles } from '../../src/checks/upgrade/assess-files.ts';
import { assessUpgrade } from '../../src/checks/upgrade/assess-upgrade.ts';
import type { PeriodEvidence } from '../../src/collect/prometheus/period.ts';

function concluding<Args extends unknown[]>(assess: (...args: Args) => Assessment) {
  return (...args: Args) => conclude(assess(...args));
}

export const judgeCluster = concluding(assessCluster);
export const judgeSilence = concluding(assessSilence);
export const judgeApiServer = concluding(assessApiServer);
export const judgePeriod = concluding((period: PeriodEvidence, profile: Profile) => ({
  ...assessPeriod(period, profile),
  cuts: cutsIn({ period }),
}));
export const judgeSavedFiles = concluding(assessSavedFiles);
export const judgeUpgradeOfFiles = concluding(assessUpgradeOfFiles);
export const judgeUpgrade = concluding(assessUpgrade);
export const judgeDirectories = concluding(assessDirectories);
export const judgeMachine = concluding(assessMachine);
export const judgeLogs = concluding(assessLogs);
export const judgeSettings = concluding(assessConfig);
