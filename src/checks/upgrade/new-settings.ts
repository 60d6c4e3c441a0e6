/** What the new release makes of the settings that the members have now. */
import { unseen, found } from '../../collect/seen.ts';
import { etcdFlags } from '../../flags/flag-table.ts';
import { hasFlag, patchOf, releaseOf } from '../../flags/releases.ts';
import { upgradeRules } from '../../troubles/rules.gen.ts';
import { check } from '../check.ts';
import { ofKubeadm } from '../config/config-checks.ts';
import { type Problem, told, typedWords } from '../config/places.ts';
import type { Settings } from '../config/settings.ts';
import { startFaults } from '../config/start-faults.ts';
import { isKubernetes } from '../repairs/distribution.ts';
import { whoRuns } from '../repairs/who-runs-it.ts';
import type { UpgradeCheck } from './subject.ts';

export const newSettings: UpgradeCheck = check({
  ...upgradeRules['upgrade-settings'],
  needs: ({ configurations }) =>
    configurations.length > 0
      ? found(configurations)
      : {
          ...unseen('no settings were read'),
          remedy: 'Add --config with what starts the members, or run this on a member.',
        },
  judge: (configurations: readonly Settings[], { cluster, upgrade: { to } }) => {
    const isRun = whoRuns(cluster).every(isKubernetes);
    const all = configurations.map((each) => under(to, { ...each, ofKubernetes: each.ofKubernetes || isRun }));
    const [ending, lost] = [all.flatMap((each) => endingIn(each, to)), all.flatMap((each) => lostIn(each, to))];
    if (ending.length + lost.length > 0)
      return { status: ending.length > 0 ? 'fail' : 'warn', ...told(...ending, ...lost) };
    const unread = [...new Set(all.flatMap(({ partOf }) => partOf ?? []))];
    return {
      status: 'pass',
      evidence: `${to} takes them${unread.length === 0 ? '' : `; not read: ${unread.join(', ')}`}`,
    };
  },
});

/** Without what the tool that starts etcd sets, and replaces at its own upgrade. */
function under(to: string, settings: Settings): Settings {
  const isOfTool = (name: string, from: string): boolean =>
    from === 'added' || (settings.ofKubernetes && ofKubeadm.has(name));
  const own = settings.settings.filter(({ name, from }) => !isOfTool(name, from) || !isGone(name, to));
  return { ...settings, settings: own, version: to, release: releaseOf(to) };
}

function isGone(name: string, to: string): boolean {
  const flag = etcdFlags.get(name);
  return flag !== undefined && !hasFlag(releaseOf(to)!, flag, patchOf(to));
}

function endingIn(settings: Settings, to: string): readonly Problem[] {
  return startFaults(settings)
    .filter(({ isOfFirstStart, by }) => !isOfFirstStart && by === undefined)
    .map(({ at, wants }) => ({ at, words: `${at.text} ends the start of ${to}: etcd wants ${wants}` }));
}

function lostIn({ settings }: Settings, to: string): readonly Problem[] {
  return settings
    .filter(({ name, from }) => from !== 'flag' && isGone(name, to))
    .map((setting) => {
      const { successor } = etcdFlags.get(setting.name)!;
      return {
        at: setting,
        words: `${typedWords(setting)} is lost${successor === null ? '' : `: ${to} has ${successor}`}`,
      };
    });
}
