/**
 * Procedures for kubeadm's stacked etcd, all of which test/kubernetes runs on a real cluster.
 *
 * etcd is a static pod: the kubelet stops it when its manifest leaves the manifests directory. Started without data, the first
 * member would create a new cluster, so a replaced member rejoins through `kubeadm join`.
 */
import { comment, orStop, shellLine } from '../../../base/shell-line.ts';
import { text } from '../../../troubles/text/distributions.gen.ts';
import { about } from '../about.ts';
import type { Replace } from '../distribution.ts';
import { copyAndVerify, copiedOrGivenUp, etcdHasStopped, withoutClientSettings } from '../host-commands.ts';
import { byHand, namedMember, on, until } from '../plain.ts';

const manifests = '/etc/kubernetes/manifests';
/** On the same file system as the manifests, so that the kubelet never reads half a file. */
const stopped = '/etc/kubernetes/stopped';
/**
 * Controllers and schedulers restart too, because their caches are ahead of restored data. etcd comes last, so that its manifest
 * moves only after all others have.
 */
const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'];
const waitSeconds = 180;

function waitUntil(test: string, reason: string): string {
  return orStop(shellLine(['timeout', `${waitSeconds}`, 'sh', '-c', `until ${test}; do sleep 1; done`]), reason);
}

/** The one on the host network: pods on this node may run API servers of their own. */
const apiServer = '--ns 1 --nslist net -x kube-apiserver';

/**
 * Without a quorum the API server accepts requests and never responds, and the kubelet waits for it for minutes before it stops
 * any pod. It has no state, so it is killed after a grace period. `pkill` exits with 1 only if it has looked and found nothing.
 */
const stopApiServer = [
  `{ timeout 30 sh -c 'while pgrep ${apiServer} >/dev/null; do sleep 1; done' || true; }`,
  waitUntil(`pkill -KILL ${apiServer}; test $? = 1`, 'kube-apiserver is still running'),
];
const etcdIsHealthy = waitUntil(
  'curl -fs "http://127.0.0.1:2381/health?exclude=NOSPACE" >/dev/null',
  'etcd is not healthy',
);

/** Within one item of `volumes`, in whichever order its fields are. */
const hostPathOfData =
  '/volumes:/ { v = 1 } $1 == "-" { p = n = "" } v && $1 == "path:" { p = $2 } /name: etcd-data/ { n = 1 } p && n { print p; exit }';

/** The host path of the volume, which differs from --data-dir after a restore as the Kubernetes documentation describes it. */
export const findData = `DATA=$(awk '${hostPathOfData}' ${stopped}/etcd.yaml)`;

/** Runs `command` with `$f` set to the name of each control plane manifest in `directory`. */
function forManifestsIn(directory: string, command: string): string {
  const files = controlPlane.map((name) => `${name}.yaml`).join(' ');
  return `( for f in ${files}; do test ! -e ${directory}/$f || ${command} || exit; done )`;
}

/** Can be repeated. Sets `$DATA`. */
export const stopControlPlane: readonly string[] = [
  `mkdir -p ${stopped}`,
  forManifestsIn(manifests, `mv ${manifests}/$f ${stopped}`),
  `sync ${manifests} ${stopped}`,
  findData,
  'mkdir -p "$DATA"',
  ...stopApiServer,
  etcdHasStopped('$DATA', waitSeconds),
];

export const isStopped = orStop(`test ! -e ${manifests}/etcd.yaml`, 'stop the control plane first');

/** A manifest that the operator has put back wins. Its stopped version is renamed, so that no later start picks it up. */
export const startControlPlane: readonly string[] = [
  forManifestsIn(
    stopped,
    `if test -e ${manifests}/$f; then mv ${stopped}/$f ${stopped}/$f.old; else mv ${stopped}/$f ${manifests}; fi`,
  ),
];

export const restartKubelet = 'systemctl restart kubelet';

/** The stopped manifest counts only if there is no live one. */
const printManifest = `{ cat ${manifests}/etcd.yaml || cat ${stopped}/etcd.yaml; } 2>/dev/null`;

function manifestHas(pattern: string): string {
  return `${printManifest} | ${shellLine(['grep', '-qE', '--', pattern])}`;
}

export function isNode(name: string): string {
  return orStop(manifestHas(`--name=${name.replace(/[^\w-]/g, '\\$&')}$`), `this host does not run the member ${name}`);
}

/** Prints the data directory, wherever the manifest is. */
export const printDataDirectory = `${printManifest} | awk '${hostPathOfData}'`;

const isDataMounted =
  'sub(/.*--data-dir=/, "") && !d { d = $0 } /mountPath:/ && $NF == d { found = 1 } END { exit !found }';

/** The kubelet also runs a copy that somebody has left next to the manifest. */
export const isEditable = [
  orStop(manifestHas('^ *- etcd$'), 'the manifest does not have the layout of kubeadm'),
  orStop(
    `! grep -ls '^ *- etcd$' ${manifests}/* | grep -qv '/etcd.yaml$'`,
    `another file in ${manifests} starts etcd too`,
  ),
  orStop(
    `${printManifest} | awk '${isDataMounted}'`,
    'the data directory is not the root of a volume',
  ),
];

/** A pod in a crash loop looks stopped, but can restart until the kubelet rescans its manifests, which it does every 20 s. */
export const stopForGood = [
  ...stopControlPlane,
  `until test $(($(date +%s) - $(stat -c %Z ${stopped}/etcd.yaml))) -gt 20; do sleep 1; done`,
  etcdHasStopped('$DATA', waitSeconds),
];

/** Edits the stopped manifest as `kubeadm join` would write it, and keeps all other flags. */
export function joinWith(initialCluster: string, id: string): readonly string[] {
  const [manifest, original] = [`${stopped}/etcd.yaml`, `${stopped}/etcd-before-${id}.yaml`];
  const edits = [
    '/^ *- .?--initial-cluster(-state)?=/d',
    String.raw`s|^( *- )etcd$|&\n\1--initial-cluster=${initialCluster}\n\1--initial-cluster-state=existing|`,
  ];
  return [
    isStopped,
    `{ test -e ${original} || { cp -p ${manifest} ${original}.tmp && mv ${original}.tmp ${original}; }; }`,
    shellLine(['sed', '-E', '-i', edits.join('; '), manifest]),
    `sync ${original} ${manifest} ${stopped}`,
  ];
}

const hasNoWalDirectory = orStop(`! ${manifestHas('--wal-dir')}`, 'these steps do not cover a separate --wal-dir');

/** They are not copied, because an edit may be what broke the member. Flags that must not return are left out. */
const listLostFlags = [
  orStop(`test -e ${manifests}/etcd.yaml`, 'join the node first'),
  shellLine([
    'awk',
    '{ $1 = $1 } NR == FNR { kept[$0]; next } /^- .?--/ && !($0 in kept) && !/--(initial-cluster|force-new-cluster|data-dir)/',
    `${manifests}/etcd.yaml`,
    `${stopped}/etcd.yaml`,
  ]),
];

export const replaceKubeadm: Replace = (members, member) => {
  const { name } = namedMember(member);
  const others = members.filter((other) => other !== member && !other.isLearner);
  const helper = others.find(({ status }) => status.value !== null) ?? others[0] ?? member;
  return {
    preserve: [
      byHand(on(namedMember(helper)), [comment(text.kubeadm.keepFlags)]),
      byHand(on(name), [
        comment(text.kubeadm.copy),
        ...[isNode(name), hasNoWalDirectory, ...stopControlPlane, ...copyAndVerify(['/etc/kubernetes'])],
      ]),
    ],
    remove: { do: 'remove', member, needsCopy: true },
    rejoin: [
      byHand(on(namedMember(helper)), [
        comment(text.kubeadm.deleteNode),
        shellLine(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'delete', 'node', '--ignore-not-found', name]),
        'KEY=$(kubeadm certs certificate-key)',
        'kubeadm init phase upload-certs --upload-certs --certificate-key "$KEY"',
        'kubeadm token create --print-join-command --certificate-key "$KEY"',
      ]),
      byHand(on(name), [
        comment(text.kubeadm.reset),
        ...[isNode(name), orStop(`test ! -e ${manifests}/etcd.yaml`, 'run the copy step first'), findData],
        ...['test -d "$DATA"', etcdHasStopped(), copiedOrGivenUp],
        // That phase would empty /var/lib/etcd, whether or not it is the directory that was copied.
        'kubeadm reset -f --skip-phases=remove-etcd-member',
        'find "$DATA/" -mindepth 1 -delete',
      ]),
      byHand(on(name), [comment(text.kubeadm.join)], until(member, 'caught-up')),
      byHand(on(name), [comment(text.kubeadm.lostFlags), ...listLostFlags]),
    ],
  };
};

/**
 * Force-starts etcd on the copy in `folder`, and saves `snapshot`. The node has neither etcd nor etcdctl, so this is a temporary static pod. Its
 * only clients would be the API servers, which are stopped.
 */
export function forcedSnapshotKubeadm(folder: string, snapshot: string): readonly string[] {
  const [ca, certificate, key] = about.kubeadm.certificates;
  const pod = 'etcd-recovery.yaml';
  const edits = [
    "-e 's/^  name: etcd$/&-recovery/'",
    String.raw`-e 's/^    - etcd$/&\n    - --force-new-cluster/'`,
    `-e "s|path: $DATA\\$|path: $PWD/${folder}|"`,
  ];
  const save = `${withoutClientSettings} bench ctl --endpoints=https://127.0.0.1:2379 --cacert=${ca} --cert=${certificate} --key=${key} snapshot save ${snapshot}`;
  return [
    ...[isStopped, hasNoWalDirectory, findData, `test -d ${folder}/member`],
    `sed ${edits.join(' ')} ${stopped}/etcd.yaml >${stopped}/${pod}`,
    orStop(`grep -q ${folder} ${stopped}/${pod}`, 'the manifest has no etcd-data volume'),
    `mv ${stopped}/${pod} ${manifests}`,
    `( trap 'rm ${manifests}/${pod}' EXIT; trap exit INT TERM; ${etcdIsHealthy} && ${save} )`,
    etcdHasStopped(folder, waitSeconds),
  ];
}

/** Can be repeated. `waits` for etcd to be healthy again, which it cannot be while the cluster has no quorum. */
export function renewCertificates(waits: boolean): readonly string[] {
  return [
    orStop(manifestHas('--data-dir'), 'this host is not a control plane node'),
    'cp -a /etc/kubernetes "$(mktemp -d /var/lib/kubernetes-copy-XXXX)"',
    'kubeadm certs renew all',
    ...stopControlPlane,
    ...startControlPlane,
    ...(waits ? [etcdIsHealthy] : []),
  ];
}
