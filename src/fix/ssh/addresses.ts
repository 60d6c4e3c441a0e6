/** Whether a configuration is that of the host that has it. A cloned VM, or a copied unit, still names the address of the original. */
import { BlockList, isIP, isIPv6 } from 'node:net';
import { isLocal } from '../../collect/ask-servers.ts';
import { endpointsOf } from '../../collect/metrics-routes.ts';
import { listOf } from '../../collect/settings.ts';
import type { Site } from '../../collect/ssh/sites.ts';

/** Behind NAT no host has the address that it advertises, so that alone proves nothing. */
export async function misaddressedAmong(sites: readonly Site[]): Promise<readonly Site[]> {
  const checkAll = (flag: string) => Promise.all(sites.map((site) => hasAddressIn(site, flag, sites)));
  const [advertised, bound] = await Promise.all([
    checkAll('initial-advertise-peer-urls'),
    checkAll('listen-peer-urls'),
  ]);
  const cannotBind = ({ etcds }: Site, i: number): boolean => bound[i] === false && etcds[0].pid === null;
  return sites.filter((site, i) => advertised[i] === false && (advertised.includes(true) || cannotBind(site, i)));
}

/** Null if that cannot be told, as for a wildcard. All hosts must agree on a name, because a clone may map it to itself. */
async function hasAddressIn({ host, etcds }: Site, flag: string, sites: readonly Site[]): Promise<boolean | null> {
  const names = endpointsOf(listOf(etcds[0].settings, flag)).flatMap((endpoint) => endpoint.host ?? []);
  const resolveOn = async (site: Site): Promise<readonly string[]> => {
    const lookups = names.map(async (name) => (isIP(name) ? name : site.host.resolve(name).catch(() => [])));
    return (await Promise.all(lookups)).flat().filter((address) => !isLocal({ host: address }));
  };
  const answers = (await Promise.all(sites.map(resolveOn))).filter((addresses) => addresses.length > 0);
  const own = host.remote.addresses.filter(isIP);
  if (answers.length === 0 || own.length === 0) return null;
  const list = new BlockList(); // compares IPv6 addresses in any notation
  for (const address of own) list.addAddress(address, familyOf(address));
  return answers.every((addresses) => addresses.some((address) => list.check(address, familyOf(address))));
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4';
}
