/**
 * The steps that `bench fix --ssh` runs on the hosts of kubeadm and systemd. Each is one `&&` chain that can be repeated after an
 * interruption at any point, and none deletes data.
 */
import { comment, orStop, shellLine } from '../../base/shell-line.ts';
import { text } from '../../troubles/text/fix-ssh.gen.ts';
import type { Replace } from './distribution.ts';
import * as kubeadm from './distributions/kubeadm.ts';
import * as systemd from './distributions/systemd.ts';
import { etcdHasStopped } from './host-commands.ts';
import { clusterList } from './initial-cluster.ts';
import { byHand, namedMember, on, until } from './plain.ts';
import type { HandStep, NamedMember } from './repair.ts';

/** How etcd is installed on a host. */
export interface Installation extends NamedMember {
  /** The ssh destination. */
  readonly host: string;
  readonly dataDirectory: string;
  /** Null for kubeadm's static pod. */
  readonly service: systemd.Service | null;
}

/** Fails unless the steps below fit this host. It changes nothing. */
export function preconditionsOn({ dataDirectory, service }: Installation): readonly string[] {
  const isPlain = (path: string): string => `test ! -L "${path}" && ! mountpoint -q "${path}"`;
  return [
    setData(dataDirectory),
    ...['flock', 'mountpoint', 'sha256sum', 'tar'].map((tool) =>
      orStop(`command -v ${tool} >/dev/null`, `${tool} is not installed`),
    ),
    orStop('test -w "$DATA"', 'the data directory is missing or read-only'),
    orStop(
      ['', '/snap', '/wal'].map((part) => isPlain(`$DATA/member${part}`)).join(' && '),
      'part of the data is on another volume',
    ),
    ...(service ? systemd.isEditable(service) : kubeadm.isEditable),
  ];
}

function setData(directory: string): string {
  return `DATA=${shellLine([directory])}`;
}

/** The hosts run their scripts at the same time. */
function onHosts(
  title: string,
  hosts: readonly Installation[],
  linesFor: (host: Installation) => readonly string[],
): HandStep {
  const scripts = hosts.map((each) => ({ host: each.host, lines: [setData(each.dataDirectory), ...linesFor(each)] }));
  const lines = scripts.flatMap((script) => [comment(`${on(script.host)}:`), script.lines.join(' && ')]);
  return { ...byHand(on(...hosts), lines), automated: { title, scripts } };
}

function stop(hosts: readonly Installation[]): HandStep {
  const title = text.step.stop({ hosts, isKubeadm: hosts[0]!.service === null });
  return onHosts(title, hosts, ({ service }) => (service ? systemd.stop(service) : kubeadm.stopForGood));
}

/** A rename keeps the inodes, so their list proves that every file has arrived. */
function moveAside(id: string): string {
  const kept = `"$DATA/before-${id}"`;
  const inodes = (parent: string): string => `(cd ${parent} && ls -iR member)`;
  const lines = [
    etcdHasStopped(),
    `mkdir -p ${kept}`,
    `{ test ! -e "$DATA/member" || { ${inodes('"$DATA"')} >${kept}/files && mv -T "$DATA/member" ${kept}/member; }; }`,
    orStop(`test ! -e ${kept}/files || ${inodes(kept)} | cmp -s - ${kept}/files`, 'the old data has changed'),
    `touch ${kept}/verified`,
    'sync -f "$DATA"',
  ];
  return `{ test -e ${kept}/verified || { ${lines.join(' && ')}; }; }`;
}

/** The member gets its new flags before it loses its data, so that not even a reboot makes it found a cluster of its own. */
export function replaceOn(host: Installation, id: string): Replace {
  const { service, dataDirectory } = host;
  return (members, member) => {
    const list = clusterList(members, member);
    const join = service ? systemd.joinWith(service, list) : kubeadm.joinWith(list, id);
    const start = onHosts(text.step.rejoin({ member }), [host], () =>
      service ? systemd.start(service) : kubeadm.startControlPlane,
    );
    return {
      preserve: [stop([host])],
      remove: { do: 'remove', member },
      rejoin: [
        onHosts(text.step.moveAside({ member, dataDirectory, id }), [host], () => [...join, moveAside(id)]),
        { do: 'add', member: namedMember(member), isLearner: false },
        { ...start, until: until(member, 'caught-up') },
        ...(service
          ? [
              {
                ...onHosts(text.step.resetUnit({ member, restarts: service.configFile !== null }), [host], () =>
                  systemd.forgetJoin(service),
                ),
                until: until(member, 'caught-up'),
              },
            ]
          : []),
      ],
    };
  };
}

/** `filesFor` maps the paths below `member` to local files. They are uploaded while the old cluster is still untouched. */
export function planRestore(
  hosts: readonly Installation[],
  id: string,
  filesFor: (host: Installation) => Readonly<Record<string, string>>,
): readonly HandStep[] {
  const restored = `"$DATA/restored-${id}"`;
  const prepare = onHosts(text.step.upload({ hosts }), hosts, () => [
    `mkdir -p -m 700 ${restored} ${restored}/snap ${restored}/wal`,
  ]);
  const uploads = hosts.flatMap((each) =>
    Object.entries(filesFor(each)).map(([path, from]) => ({
      host: each.host,
      from,
      to: `${each.dataDirectory}/restored-${id}/${path}`,
    })),
  );
  const swap = [`chown -R --reference="$DATA" ${restored}`, moveAside(id), `mv -T ${restored} "$DATA/member"`];
  const start = onHosts(text.step.start({ isKubeadm: hosts[0]!.service === null }), hosts, ({ service }) =>
    service ? systemd.start(service) : [...kubeadm.startControlPlane, kubeadm.restartKubelet],
  );
  return [
    { ...prepare, automated: { ...prepare.automated!, uploads } },
    stop(hosts),
    onHosts(text.step.swap({ id }), hosts, () => [
      `if test -e ${restored}; then ${swap.join(' && ')}; else test -e "$DATA/before-${id}/verified"; fi`,
      'sync -f "$DATA"',
    ]),
    { ...start, until: until(hosts[0]!, 'caught-up') },
  ];
}
