/** The addresses at which members look for each other, as the member list has them. */
import { endpointOf, isLocal } from '../../collect/ask-servers.ts';
import type { MemberEvidence } from '../../collect/cluster-evidence.ts';
import { onMachine } from '../repairs/plain.ts';
import { newAddress } from '../repairs/print-steps.ts';
import type { PrintedStep } from '../repairs/repair.ts';

/**
 * Whether other machines would look for it on themselves. An only member works so, with etcd's default URL or after a restore
 * without --initial-advertise-peer-urls, until a second one is added: that one never joins, and nothing can be written.
 */
export function isHidden({ clientUrls, peerUrls }: MemberEvidence): boolean {
  return clientUrls.length > 0 && peerUrls.length > 0 && peerUrls.every(isLocalUrl);
}

/** Makes it known at an address that other machines reach. */
export function showSteps(member: MemberEvidence): readonly PrintedStep[] {
  const known = member.clientUrls.filter((url) => !isLocalUrl(url));
  return [
    onMachine([member], 'start etcd again with an address that other machines reach in --listen-peer-urls'),
    { do: 'update', member, peerUrls: newUrlsOf({ ...member, clientUrls: known }) },
  ];
}

export function isLocalUrl(url: string): boolean {
  const endpoint = endpointOf(url);
  return endpoint !== null && isLocal(endpoint);
}

/**
 * The new host is only known if the member advertises another host to clients than to its peers, as after a restart
 * with a new address.
 */
export function newUrlsOf({ peerUrls, clientUrls }: MemberEvidence): readonly string[] {
  const client = new URL(clientUrls[0] ?? 'http://localhost:2379');
  return peerUrls.map((url) => {
    const peer = new URL(url);
    const isNews = client.hostname !== peer.hostname && client.hostname !== 'localhost';
    return `${peer.protocol}//${isNews ? client.hostname : newAddress}:${peer.port}`;
  });
}
