/** What the checks before an upgrade judge. */
import type { ClusterEvidence } from '../../collect/cluster-evidence.ts';
import type { Settings } from '../../collect/settings.ts';
import type { UpgradeEvidence } from '../../collect/upgrade-evidence.ts';
import type { LogStory } from '../../logs/story.ts';
import type { Check } from '../check.ts';

export interface UpgradeSubject {
  readonly cluster: ClusterEvidence;
  readonly upgrade: UpgradeEvidence;
  /** Of the members whose settings are known. */
  readonly configurations: readonly Settings[];
  /** From `--log`. */
  readonly story?: LogStory;
}

export type UpgradeCheck = Check<UpgradeSubject>;
