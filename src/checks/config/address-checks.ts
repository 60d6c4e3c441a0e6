/** Checks of the addresses of a member, and of who can connect to them. */
import { formatCount, formatList } from '../../base/figures.ts';
import { configRules } from '../../troubles/rules.gen.ts';
import type { Check, CheckJudgement } from '../check.ts';
import { hasBlank, isOpen, variableOf } from '../../config/launch.ts';
import { judgeProblems, type Problem, told, toldAs, typedWords } from './places.ts';
import { isKnown, isOn, listOf, type Setting, type Settings, settingOf, valueOf } from './settings.ts';

export type ConfigCheck = Check<Settings>;

const initialCluster: ConfigCheck = {
  ...configRules['initial-cluster'],
  judge: (settings) => {
    const list = settingOf(settings, 'initial-cluster');
    if (list === null) return withoutList(settings);
    const names = listOf(settings, 'initial-cluster').map((part) => part.split('=')[0]!);
    const own = settingOf(settings, 'name');
    const { partOf } = settings;
    const isNamed = names.some((name) => hasBlank(name) || name === valueOf(settings, 'name'));
    if (own === null && partOf !== null && !isNamed) {
      const words = `--initial-cluster has ${names.join(', ')}, and ${variableOf('name')} is not in this file`;
      const why = 'A member whose name is not in the list does not start.';
      return { status: 'warn', ...told({ at: list, words }), why, remedy: `Give ${partOf} to have it checked.` };
    }
    // With URLs that are known, the faults of the start tell it.
    const isMissing =
      isKnown(settings, 'name') &&
      !(isOpen(list) && names.some(hasBlank)) &&
      !names.includes(valueOf(settings, 'name'));
    if (isMissing && isOpen(list)) {
      const words = `--initial-cluster has ${names.join(', ')}, and the name of this member is ${valueOf(settings, 'name')}`;
      return { ...toldAs('name-not-listed', 'fail', { at: list, words }), effect: 'no-writes' };
    }
    // A name that is there twice is a mistake, or a member with two URLs. Only for this member the file says which.
    const others = names.filter((name) => name !== own?.text && !hasBlank(name));
    const doubtful = [...new Set(others.filter((name, i) => others.indexOf(name) !== i))];
    const twice = doubtful.map((name) => `--initial-cluster has ${name} twice: one member with two URLs`);
    const ofPods = podWords(settings);
    const judgement = judgeProblems(
      [...twice, ...ofPods].map((words) => ({ at: list, words })),
      'warn',
      names.join(', '),
      'Correct --initial-cluster.',
    );
    const why = 'A new cluster waits for a majority of the list, and a pod that is not in it does not start.';
    return ofPods.length === 0 ? judgement : { ...judgement, why };
  },
};

/** The pods of a StatefulSet have the settings of the first one, with other numbers in their names. */
function podWords(settings: Settings): readonly string[] {
  const { statefulSet: set, copies } = settings;
  const own = valueOf(settings, 'name');
  const first = Number(own.slice(own.lastIndexOf('-') + 1));
  const members = listOf(settings, 'initial-cluster').map((member) => member.split(/=(.*)/s) as [string, string]);
  const urls = new Map(members);
  const isTold = urls.has(own) && own === `${set}-${first}` && ![...urls.keys()].some(hasBlank);
  if (set === undefined || copies === undefined || !isTold) return [];
  const pods = Array.from({ length: copies }, (_, i) => `${set}-${first + i}`);
  const unlisted = pods.filter((pod) => !urls.has(pod));
  // A cluster may have several StatefulSets.
  const isOfSet = (name: string): boolean => name.startsWith(`${set}-`) && /^\d+$/.test(name.slice(set.length + 1));
  const missing = [...urls.keys()].filter((name) => isOfSet(name) && !pods.includes(name));
  const others = pods.filter((pod) => urls.get(pod)?.replaceAll(pod, own) !== urls.get(own) && urls.has(pod));
  const has = `the StatefulSet has ${formatCount(pods.length, 'replica')}, and --initial-cluster`;
  return [
    ...(unlisted.length === 0 ? [] : [`${has} is without ${formatList(unlisted)}`]),
    ...(missing.length === 0 ? [] : [`${has} has ${formatList(missing)} too`]),
    ...others.map((pod) => `the URL of ${pod} in --initial-cluster is unlike that of ${own}`),
  ];
}

function withoutList({ settings, copies = 1, partOf, entrypoint, addsNoMembers }: Settings): CheckJudgement {
  const evidence = '--initial-cluster is not set';
  const isFound = settings.some(({ name }) => name.startsWith('discovery'));
  const isWhole = partOf === null || (addsNoMembers === true && partOf === entrypoint);
  if (copies === 1 || !isWhole || isFound) return { status: 'skip', evidence };
  return toldAs('clusters-of-one', 'fail', `${evidence}: ${copies} are started, each as a cluster of its own`);
}

/** Only this machine reaches it. */
export function isLocal(url: string): boolean {
  return /^(unixs?:|https?:\/\/(localhost|127\.[\d.]+|\[::1\])(:|\/|$))/.test(url);
}

/** All addresses of a machine. */
function isEverywhere(url: string): boolean {
  return /\/\/(0\.0\.0\.0|\[::\])/.test(url);
}

/** Several members that find each other at 127.0.0.1 are a test. */
export function isOnOneMachine(settings: Settings): boolean {
  const urls = listOf(settings, 'initial-cluster').map((member) => member.replace(/^[^=]*=/, ''));
  return !settings.isBoxed && urls.length > 1 && urls.every(isLocal);
}

/** etcd does not start with other faults of its URLs. */
const listenUrls: ConfigCheck = {
  ...configRules['listen-urls'],
  judge: (settings) => {
    const troubles = [hiddenFromApi, withoutAdvertised, ofOneNode, hiddenInBox];
    const found = troubles.map((judge) => judge(settings)).find((judgement) => judgement !== null);
    return found ?? { status: 'pass', evidence: 'etcd can listen there' };
  },
};

const clientUrls = 'listen-client-urls';

/** kubeadm and k3s give their API server this address. kubeadm takes --advertise-client-urls instead if it is among its flags. */
function hiddenFromApi(settings: Settings): CheckJudgement | null {
  const at = settingOf(settings, clientUrls);
  const isMoved = settingOf(settings, 'advertise-client-urls')?.from === 'flag';
  const isForApi = !isMoved && /127\.0\.0\.1|\[::1\]/.test(settings.added?.[clientUrls] ?? '');
  const isHidden = (url: string): boolean => url.startsWith('https:') && !isEverywhere(url) && !isLocal(url);
  if (!isForApi || at === null || !listOf(settings, clientUrls).every(isHidden)) return null;
  return toldAs('hidden-from-api', 'warn', { at, words: `${typedWords(at)} has no https://127.0.0.1:2379` });
}

/** In a file of variables, whose unit may set the rest. */
function withoutAdvertised(settings: Settings): CheckJudgement | null {
  const at = settingOf(settings, clientUrls);
  const advertise = 'advertise-client-urls';
  const isOfFile = at?.from === 'variable' && settings.isVariables === true;
  if (!isOfFile || settingOf(settings, advertise) !== null) return null;
  const words = `${variableOf(clientUrls)} is set, and ${variableOf(advertise)} is not in this file`;
  const why = 'etcd does not start with one of them alone.';
  const remedy = `Add it, or give ${settings.partOf} to have it checked.`;
  return { status: 'warn', ...told({ at, words }), why, remedy };
}

/** Only the node with this address can listen there. */
function ofOneNode({ settings, isForAllNodes = false }: Settings): CheckJudgement | null {
  const ofNode = settings.filter(
    ({ name, from, text }) =>
      isForAllNodes && from === 'flag' && name.startsWith('listen-') && text.split(',').some(isOfOneMachine),
  );
  if (ofNode.length === 0) return null;
  const words = (at: Setting): string => `${typedWords(at)} goes to every control plane node`;
  return toldAs('address-of-one-node', 'warn', ...ofNode.map((at) => ({ at, words: words(at) })));
}

function isOfOneMachine(url: string): boolean {
  return !isLocal(url) && !hasBlank(url) && !isEverywhere(url);
}

function hiddenInBox(settings: Settings): CheckJudgement | null {
  const [at, urls] = [settingOf(settings, clientUrls), listOf(settings, clientUrls)];
  const isBoxed = settings.isBoxed === true && settings.partOf === null && isKnown(settings, clientUrls);
  if (!isBoxed || !urls.every((url) => isLocal(url) && !url.startsWith('unix'))) return null;
  const words = `it listens at ${urls.join(', ')} only, and its container has a localhost of its own`;
  return toldAs('hidden-in-container', 'warn', { at, words });
}

/** URLs that others reach, each with its place. Those that something else fills in are left out. */
function openUrls(settings: Settings, name: string): { readonly at: Setting; readonly url: string }[] {
  const setting = settingOf(settings, name);
  if (setting === null) return [];
  const urls = listOf(settings, name).filter((url) => !isLocal(url) && !/^[^:]*[${]/.test(url));
  return urls.map((url) => ({ at: setting, url }));
}

/** etcd then forgets all that is set for clients' certificates (`SelfCert` in its transport package), and says nothing. */
function makesCertificate(settings: Settings, prefix: '' | 'peer-'): boolean {
  const isGiven = ['cert-file', 'key-file'].some((name) => valueOf(settings, prefix + name) !== '');
  return isOn(settings, `${prefix}auto-tls`) && !isGiven;
}

const openPorts: ConfigCheck = {
  ...configRules['open-ports'],
  judge: (settings) => {
    const isChecked = (prefix: '' | 'peer-'): boolean =>
      isOn(settings, `${prefix}client-cert-auth`) || valueOf(settings, `${prefix}trusted-ca-file`) !== '';
    const problems = (['', 'peer-'] as const).flatMap((prefix) => {
      const open = openUrls(settings, prefix === '' ? 'listen-client-urls' : 'listen-peer-urls');
      const plain = open.filter(({ url }) => url.startsWith('http:'));
      if (plain.length > 0) return plain.map(({ at, url }) => ({ at, words: `${url} has no TLS` }));
      const [first] = open;
      if (first === undefined || settings.partOf !== null) return [];
      const why = makesCertificate(settings, prefix)
        ? `${prefix}auto-tls switches --${prefix}client-cert-auth off`
        : isChecked(prefix)
          ? null
          : `${prefix}client-cert-auth is off`;
      return why === null ? [] : [{ at: first.at, words: `${first.url} asks for no certificate: --${why}` }];
    });
    const gateway = isChecked('')
      ? openUrls(settings, 'listen-client-http-urls').filter(({ url }) => url.startsWith('http:'))
      : [];
    return judgeProblems(
      [
        ...problems,
        ...gateway.map(({ at, url }) => ({
          at,
          words: `${url} in --listen-client-http-urls has no TLS: anybody writes through the JSON gateway there, without a certificate`,
        })),
      ],
      'warn',
      'none is open',
      gateway.length > 0 && problems.length === 0
        ? 'Use https:// for --listen-client-http-urls.'
        : 'Use https:// URLs with certificates of your own, --client-cert-auth and --peer-client-cert-auth.',
    );
  },
};

const advertised: ConfigCheck = {
  ...configRules['advertised-urls'],
  judge: (settings) => {
    const several = listOf(settings, 'initial-cluster').length > 1 && !isOnOneMachine(settings);
    const wrong = ['advertise-client-urls', 'initial-advertise-peer-urls'].flatMap((name) => {
      const setting = settingOf(settings, name);
      if (setting === null || setting.from === 'added') return [];
      return listOf(settings, name)
        .filter((url) => isEverywhere(url) || (several && isLocal(url)))
        .map((url) => ({ at: setting, words: `${url} is advertised, which leads others to their own machine` }));
    });
    const untold = several ? untoldWords(settings) : [];
    const unheard = unheardWords(settings);
    return judgeProblems(
      [...wrong, ...untold, ...unheard],
      unheard.length > 0 && (settings.copies ?? 1) > 1 ? 'fail' : 'warn',
      'others can reach them',
      wrong.length + untold.length > 0
        ? "Advertise this machine's own address."
        : 'Listen at the address that is advertised, or at 0.0.0.0.',
    );
  },
};

/** etcd takes an address of the machine only if it listens at all of them. */
function untoldWords(settings: Settings): Problem[] {
  const name = 'initial-advertise-peer-urls';
  const isTold = settingOf(settings, name) !== null || !isKnown(settings, name);
  if (isTold || listOf(settings, 'listen-peer-urls').some(isEverywhere)) return [];
  const words = `--${name} is not set: the member tells its peers ${valueOf(settings, name)}`;
  return [{ at: settingOf(settings, 'initial-cluster')!, words }];
}

/** A member that advertises its address and listens at localhost works if it can dial the others. */
function unheardWords(settings: Settings): Problem[] {
  const urls = unheardPeerUrls(settings);
  if (urls.length === 0) return [];
  const at = settingOf(settings, 'listen-peer-urls') ?? settingOf(settings, 'initial-advertise-peer-urls')!;
  const name = valueOf(settings, 'name');
  const own = listOf(settings, 'listen-peer-urls').join(', ');
  const { copies = 1 } = settings;
  const all = copies > 1 ? `all ${copies} are like that, so` : 'if all are like that';
  const words =
    `${hasBlank(name) ? 'the member' : name} tells its peers ${urls.join(', ')}, and listens at ${own} only: ` +
    `no other member can connect to it, and ${all} the cluster never forms`;
  return [{ at, words }];
}

/** The peer URLs that the member advertises, if it listens for nobody but its own machine. */
export function unheardPeerUrls(settings: Settings): readonly string[] {
  const advertised = listOf(settings, 'initial-advertise-peer-urls').filter((url) => !isLocal(url));
  const own = listOf(settings, 'listen-peer-urls');
  const isElsewhere = settingOf(settings, 'listen-peer-urls') === null && settings.partOf !== null;
  const isAlone = listOf(settings, 'initial-cluster').length === 1;
  return isElsewhere || isAlone || !own.every(isLocal) ? [] : advertised;
}

const podOrder: ConfigCheck = {
  ...configRules['pod-order'],
  judge: (settings) => {
    const { gate, copies = 1 } = settings;
    if (gate === undefined || copies < 2 || listOf(settings, 'initial-cluster').length < 2)
      return { status: 'pass', evidence: 'none does' };
    const waits = [
      ...(gate.isInOrder ? ['the others start only after it'] : []),
      ...(gate.isHidden ? ['DNS has no pod that is not ready'] : []),
    ];
    const words = `the first pod is ready only with a majority, and ${waits.join(', and ')}: the cluster never forms`;
    const remedies = [
      ...(gate.isInOrder
        ? ['podManagementPolicy: Parallel in the StatefulSet, which has to be created anew for that']
        : []),
      'publishNotReadyAddresses: true in its Service',
    ];
    return { status: 'fail', ...told({ at: gate, words }), remedy: `Set ${remedies.join(', and ')}.` };
  },
};

export const addressChecks: readonly ConfigCheck[] = [listenUrls, initialCluster, podOrder, openPorts, advertised];
