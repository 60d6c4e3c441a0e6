/** Clues from the configuration of members. */
import type { MemberArtifacts } from '../../../collect/member-artifacts.ts';
import { type ConfigEvidence, ofProcess, type Settings } from '../../../collect/settings.ts';
import { text } from '../../../troubles/text/diagnosis.gen.ts';
import type { Reason } from '../../answer.ts';
import type { Finding } from '../../check.ts';
import { assessConfig } from '../../config/assess-config.ts';
import { type Clue, fullShares } from '../../diagnosis/causes.ts';
import { catalogue } from '../../diagnosis/graph.ts';

/** The findings that warn or fail. A running process has started, whatever its settings look like. */
export function risksIn(config: ConfigEvidence): readonly Finding[] {
  const runs = config.configurations.every(({ format }) => format === ofProcess);
  return assessConfig(config).findings.filter(
    (finding) => (finding.status === 'warn' || finding.status === 'fail') && !(runs && stopsStart(finding)),
  );
}

function stopsStart({ status, effect }: Finding): boolean {
  return status === 'fail' && effect === 'no-writes';
}

export interface Configured {
  readonly member: string;
  readonly settings: Settings;
  readonly isRunning: boolean;
}

/** Why a member does not start, or why its leaders change. `logged` has the reasons that logs give for stopped members. */
export function settingsClues(
  { member, settings, isRunning }: Configured,
  config: ConfigEvidence,
  logged: readonly Clue[] = [],
): readonly Clue[] {
  const risks = risksIn({ ...config, configurations: [settings] });
  const risk = isRunning ? risks.find(({ id }) => id === 'election-ratio') : risks.find(stopsStart);
  // The log knows why the member is down, unless its error is only the effect of a mistake in the configuration.
  const stop = logged.find(({ members }) => members.includes(member));
  if (risk === undefined || (stop?.problem && catalogue.scopesOf('settings', stop.problem).length === 0)) return [];
  const { id, evidence, remedy } = risk;
  const words = isRunning ? evidence : text.clues.noStart({ evidence });
  const reason: Reason = { member, from: 'settings', id, words, proof: stop?.reason.proof ?? null, remedy };
  const clue = { state: 'abnormal', signal: `settings-${id}`, effect: 'later', members: [member], reason } as const;
  if (!isRunning) return [{ ...clue, problem: 'settings', summary: text.clues.down({ member, reason: words }) }];
  const summary = text.clues.elections({ reason: words });
  return [{ ...clue, problem: null, summary, shares: fullShares(['elections']) }];
}

/**
 * The risks that count beside a cluster, where they only warn. Whoever names a file wants to hear all of them. Of a configuration
 * that was discovered on a host or in a pod, only those count that would fail `--config`. What `clues` report as a failed start is left out.
 */
export function settingsFindings({ config, local, kube }: MemberArtifacts, clues: readonly Clue[]): readonly Finding[] {
  return (config === undefined ? [] : risksIn(config))
    .filter(({ status }) => (local ?? kube) === undefined || status === 'fail')
    .filter(({ id }) => !clues.some(({ problem, reason }) => problem === 'settings' && reason.id === id))
    .map((risk) => ({ ...risk, id: `settings-${risk.id}`, status: 'warn', effect: 'later' }));
}
