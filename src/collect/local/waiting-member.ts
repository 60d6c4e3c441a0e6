/** Reads from the configuration of a member what the probes of its peers need. */
import { filesOn } from '../config-files.ts';
import type { WaitingMember } from '../network/gather-startup.ts';
import { isOn, listOf, valueOf } from '../settings.ts';
import type { LocalMember } from './local-members.ts';

export async function waitingMember(etcd: LocalMember, pid: number, clientUrl: string): Promise<WaitingMember> {
  return { pid, clientUrl, ...(await peerSettings(etcd)) };
}

export async function peerSettings({
  host,
  settings,
  pathOf,
}: LocalMember): Promise<Omit<WaitingMember, 'pid' | 'clientUrl'>> {
  const pemOf = async (...flags: readonly string[]): Promise<string | null> => {
    const path = flags.map((flag) => valueOf(settings, flag)).find((each) => each !== '');
    return path === undefined ? null : (await filesOn(host).read(pathOf(path), null)) || null;
  };
  const isUnverified = isOn(settings, 'peer-auto-tls') && valueOf(settings, 'peer-cert-file') === '';
  return {
    name: valueOf(settings, 'name'),
    listenPeerUrls: listOf(settings, 'listen-peer-urls'),
    advertisedPeerUrls: listOf(settings, 'initial-advertise-peer-urls'),
    initialCluster: listOf(settings, 'initial-cluster').flatMap((entry) => {
      const [, name, url] = /^([^=]*)=(.+)$/.exec(entry) ?? [];
      return name === undefined || url === undefined ? [] : { name, url };
    }),
    joinsExisting: valueOf(settings, 'initial-cluster-state') === 'existing',
    tls: {
      caPem: isUnverified ? null : await pemOf('peer-trusted-ca-file'),
      certPem: await pemOf('peer-client-cert-file', 'peer-cert-file'),
      keyPem: await pemOf('peer-client-key-file', 'peer-key-file'),
      serverName: null,
      insecureSkipVerify: true,
    },
  };
}
