/** The numbered steps of a restore, for whoever runs the cluster. */
import { capital, formatList } from '../base/figures.ts';
import { failFast, shellLine } from '../base/shell-line.ts';
import { type Distribution, isVendor, type Vendor } from '../checks/repairs/distribution.ts';
import {
  findData,
  forcedSnapshotKubeadm,
  isNode,
  restartKubelet,
  startControlPlane,
  stopControlPlane,
} from '../checks/repairs/distributions/kubeadm.ts';
import { clusterList } from '../checks/repairs/initial-cluster.ts';
import type { NamedMember } from '../checks/repairs/repair.ts';
import { vendorSteps, type VendorTask } from '../checks/repairs/vendor-steps.ts';
import {
  bumpFlags,
  bumps,
  forcedSnapshotCommands,
  type NewCluster,
  restoreCommand,
  restoreTool,
  swapCommands,
} from './restore-commands.ts';
import type { SavedCluster } from './saved-cluster.ts';

export interface Restore {
  readonly cluster: Pick<NewCluster, 'snapshot' | 'members' | 'hasHash'>;
  /** The cluster that wrote the data. */
  readonly saved: SavedCluster;
  /** The copy of a data directory from which a forced start makes the snapshot; null if the snapshot exists. */
  readonly folder: string | null;
  /** The data comes from a data directory, so clients may have seen newer revisions until moments ago. */
  readonly isFromDirectory: boolean;
  /** A timestamp, for names. */
  readonly time: string;
}

/** Sentences, and lines that are printed as they are. */
type Step = readonly [text: string, ...lines: string[]];

/** `own` is called once for standalone etcd and kubeadm, if they are candidates, and `vendor` says what a vendor's steps are for. */
export function stepsByDistribution(
  candidates: readonly Distribution[],
  own: () => Restore,
  vendor: (distribution: Vendor) => VendorTask,
): readonly string[] {
  return candidates.flatMap((distribution) => {
    const heading = candidates.length > 1 ? [`If this is ${distribution.name}:`, ''] : [];
    if (!isVendor(distribution)) return [...heading, ...ownSteps(own(), distribution.id === 'kubeadm')];
    const steps = vendorSteps(distribution, vendor(distribution)).map(({ where, lines }): Step => [
      `${capital(where)}:`,
      ...failFast(lines),
    ]);
    const intro = `${distribution.name} has its own restore procedure, which bench has not tested.`;
    return [...heading, intro, '', ...numbered(steps)];
  });
}

function numbered(steps: readonly Step[]): readonly string[] {
  return steps.flatMap(([text, ...lines], i) => [
    ...text.split('\n').map((line, at) => `${at === 0 ? `${i + 1}.` : '  '} ${line}`),
    '',
    ...(lines.length === 0 ? [] : [...lines.map((line) => `   ${line}`), '']),
  ]);
}

function ownSteps(restore: Restore, isKubeadm: boolean): readonly string[] {
  const { saved, folder, isFromDirectory, time } = restore;
  const isKubernetes = saved.keyMarks.length > 0;
  const cluster: NewCluster = {
    ...{ ...restore.cluster, version: saved.release, token: `restored-${time}` },
    needsBump: isKubernetes || isFromDirectory,
  };
  const hosts = formatList(cluster.members.map(({ name, peerUrls }) => `${name} (${peerUrls.join(', ')})`));
  return [
    `The new cluster has ${hosts}.`,
    ...memberNotes(saved),
    '',
    'Run the commands as root. Each block stops at its first failure; continue only if it succeeded.',
    '',
    ...numbered([
      stopStep(isKubeadm, isKubernetes),
      ...(folder === null ? [] : [forcedStep(folder, cluster, saved, isKubeadm)]),
      ...restoreSteps(cluster, isKubeadm),
      ...swapSteps(cluster, `before-${time}`, isKubeadm),
      ...startSteps(isKubeadm, isKubernetes),
      ...rejoinSteps(cluster.members, saved),
    ]),
    ...versionNotes(cluster),
  ];
}

function memberNotes({ release, learners }: SavedCluster): readonly string[] {
  const staleUrls = [
    'These URLs may be out of date, because etcd 3.5.1 to 3.5.19 does not store changed ones. If a host has a different',
    '--initial-advertise-peer-urls, run this again with --initial-cluster=NAME=URL,... for all members.',
  ];
  return [
    ...(release === '3.5' ? staleUrls : []),
    ...learners.map(
      ({ name, peerUrls }) => `${name || peerUrls.join()} was a learner. Stop it too, and add it again later.`,
    ),
  ];
}

function stopStep(isKubeadm: boolean, isKubernetes: boolean): Step {
  const danger = 'A member that keeps running, or starts later with its old data, forms a second cluster.';
  if (isKubeadm)
    return [
      `On every control plane node, stop the control plane. Keep unreachable nodes powered off.\n${danger}`,
      ...failFast(stopControlPlane),
    ];
  const apiServers = isKubernetes ? '\nThis is the data of a Kubernetes cluster: stop all API servers first.' : '';
  return [
    `Stop etcd on every host that has had a member, including hosts that are not named here.\n${danger}${apiServers}`,
  ];
}

function forcedStep(folder: string, cluster: NewCluster, saved: SavedCluster, isKubeadm: boolean): Step {
  const commands = isKubeadm
    ? forcedSnapshotKubeadm(folder, cluster.snapshot)
    : forcedSnapshotCommands(folder, cluster.snapshot, { version: saved.release, hasUsers: saved.hasUsers });
  return [
    `On ${cluster.members[0]!.name}, in the directory that contains ${folder}, force-start etcd on that copy and take a snapshot.\n` +
      'A forced start cannot bump the revision, so clients must not use this etcd.',
    ...failFast(commands),
  ];
}

/** One step for each host: the line of another host would give it the wrong identity. */
function restoreSteps(cluster: NewCluster, isKubeadm: boolean): readonly Step[] {
  const tool = restoreTool(cluster);
  const instead =
    tool === 'bench ctl'
      ? 'etcdutl 3.5.10 or later, and etcdctl 3.4.27 or later, accept the same arguments as "bench ctl".'
      : `If ${tool} is missing, "bench ctl" accepts the same arguments.`;
  return [
    [
      `Copy the snapshot to each host of the new cluster. The restore there only creates a directory called DIR.\n${instead}`,
    ],
    ...cluster.members.map((member): Step => [
      `Only on ${member.name}, in the directory that contains the snapshot:`,
      ...failFast([...(isKubeadm ? [isNode(member.name)] : []), restoreCommand(member, cluster)]),
    ]),
  ];
}

function swapSteps(cluster: NewCluster, kept: string, isKubeadm: boolean): readonly Step[] {
  const wal = 'WAL=$DATA/member/wal';
  const places: Step = isKubeadm
    ? ['On each of these hosts, set DATA and WAL. Change WAL if etcd has a --wal-dir.', findData, wal]
    : [
        'On each of these hosts, set DATA to the --data-dir of etcd, and WAL to its --wal-dir if it has one.',
        'DATA=/var/lib/etcd',
        wal,
      ];
  return [
    places,
    [
      'Only on a host that has lost its data, create the directories, and give them to the user that runs etcd.',
      'mkdir -p "$DATA/member" "$WAL"',
    ],
    [
      `Move the new data into place. The old data is kept in $DATA/${kept}.\n` +
        'If the first line reports a missing file, nothing has changed: correct DATA or WAL, or repeat the restore.',
      ...failFast(swapCommands(cluster, kept)),
    ],
  ];
}

function startSteps(isKubeadm: boolean, isKubernetes: boolean): readonly Step[] {
  const why = 'because they may have cached newer data';
  if (isKubeadm)
    return [
      ['When all these hosts are ready, start the control plane on each.', ...failFast(startControlPlane)],
      [`Restart the kubelet on every node, and then your controllers and operators, ${why}.`, restartKubelet],
    ];
  const clients = isKubernetes
    ? 'Start the API servers. Then restart all controllers, schedulers and kubelets'
    : 'Restart all clients of etcd';
  return [
    ['When all these hosts are ready, start etcd on each, without --force-new-cluster.'],
    [`${clients}, ${why}.`],
  ];
}

/** For former voters that the new cluster leaves out. */
function rejoinSteps(members: readonly NamedMember[], { voters }: SavedCluster): readonly Step[] {
  const isMember = (voter: NamedMember): boolean =>
    members.some(({ name, peerUrls }) => name === voter.name || peerUrls.some((url) => voter.peerUrls.includes(url)));
  const others = voters.filter((voter) => !isMember(voter)).map((voter) => ({ ...voter, name: voter.name || 'NAME' }));
  if (others.length === 0) return [];
  const endpoint = voters.find(isMember)?.clientUrls[0] ?? 'CLIENT-URL'; // 3.5.1 does not store it
  return [
    [
      'To add the other members again, run this command, with the certificates and the user that your cluster needs.\n' +
        'Never start one of them with its old data, and keep that data: it may have writes that the new cluster lacks.',
      shellLine([
        'bench',
        'fix',
        'replace',
        ...others.map((other) => clusterList([other], other)),
        '--endpoints',
        endpoint,
      ]),
    ],
  ];
}

function versionNotes(cluster: NewCluster): readonly string[] {
  const unknown = [
    'The snapshot does not record its etcd version. With etcd 3.4, use etcdctl instead of etcdutl. With "bench node", move the',
    'data directory away instead, and start each member with --restore SNAPSHOT.',
    '',
  ];
  const unbumped = [
    `If clients watch keys, add ${bumpFlags.join(' ')} to the restore lines, so that the revision does`,
    'not go backwards. These flags exist in "bench ctl", and in etcd from 3.4.27 and 3.5.10 on.',
    '',
  ];
  return [...(cluster.version === null ? unknown : []), ...(bumps(cluster) ? [] : unbumped)];
}
