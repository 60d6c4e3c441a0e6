/**
 * k3s and RKE2. Etcd has no flags there: a server joins the one that `server:` names, or makes a new and empty Kubernetes if nothing
 * does. Deleting the node removes the member.
 */
import { shellLine } from '../../../base/shell-line.ts';
import type { MemberEvidence } from '../../../bench/evidence/cluster-evidence.ts';
import { about } from '../about.ts';
import type { Force, Kubernetes } from '../distribution.ts';
import { byHand, on, until } from '../plain.ts';
import type { HandStep } from '../repair.ts';
import { defragmentOneByOne, helperOf, hostOf, nameOf, othersOf } from './lines.ts';

export const k3s = rancher('k3s', 'k3s', 6443);
export const rke2 = rancher('rke2', 'rke2-server', 9345);

/** `service` is the one of systemd, and other servers join at `port`. */
function rancher(id: 'k3s' | 'rke2', service: string, port: number): Kubernetes {
  const { name } = about[id];
  const data = `/var/lib/rancher/${id}/server/db`;
  const settings = `/etc/rancher/${id}/config.yaml`;
  const [stop, start] = [`systemctl stop ${service}`, `systemctl start ${service}`];

  /** Its data are kept. With them go the snapshots that are in the same folder. */
  const rejoin = (member: MemberEvidence, to: string): HandStep =>
    byHand(
      on(nodeOf(member)),
      [
        `mv ${data} ${data}-before`,
        `# ${settings} needs the lines "server: https://${to}:${port}" and "token: ...", and no "cluster-init". Without "server", an empty ${name} starts`,
        `# the token is in /var/lib/rancher/${id}/server/token on the other servers`,
        start,
      ],
      until(member, 'caught-up'),
    );

  const reset = (flags: readonly string[]): readonly string[] => [
    `# take "server:" out of ${settings} for now, if it is there`,
    shellLine([id, 'server', '--cluster-reset', ...flags]),
    start,
  ];

  const force: Force = (members, survivor, prepare) => [
    byHand(on(...members.map(nodeOf)), [stop]),
    byHand(on(nodeOf(survivor)), [`cp -a ${data} ${data}-before`, ...prepare(`${data}/etcd`), ...reset([])]),
  ];

  return {
    ...about[id],
    replace: (evidence, member) => [
      byHand(on(nodeOf(member)), [stop]),
      byHand(
        'where kubectl works',
        [shellLine(['kubectl', 'delete', 'node', nodeOf(member)])],
        until(member, 'removed'),
      ),
      rejoin(member, hostOf(helperOf(evidence, member))),
    ],
    force,
    revive: (evidence, survivor) => [
      ...force(evidence.members, survivor, () => []),
      ...othersOf(evidence, survivor).map((other) => rejoin(other, hostOf(survivor))),
    ],
    restore: ({ file, members }) => [
      byHand('on all servers', [stop]),
      byHand(`on one server that has the snapshot, such as ${shellLine([nodeOf(members[0] ?? { name: 'SERVER' })])}`, [
        `# on a new machine, add --token= with the token of the old servers`,
        ...reset([`--cluster-reset-restore-path=${file}`]),
      ]),
      byHand('on the other servers', [
        `mv ${data} ${data}-before`,
        `# ${settings} needs a line "server: https://ADDRESS:${port}" with the address of the first one, and no "cluster-init"`,
        start,
      ]),
    ],
    // Each start defragments; etcdctl would stop the API server for as long (https://github.com/k3s-io/k3s/pull/5340).
    defragment: (_plain, members) => [defragmentOneByOne(members, members.map(nodeOf), `systemctl restart ${service}`)],
    stop: [stop],
    start: [start],
  };
}

/** The name of a member is that of its node, with eight digits behind it. */
function nodeOf(member: Parameters<typeof nameOf>[0]): string {
  return nameOf(member).replace(/-[0-9a-f]{8}$/, '');
}
