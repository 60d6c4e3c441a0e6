/** Finds clients whose traffic never reaches etcd's container. */
import type { Settings } from '../../collect/settings.ts';
import { text } from '../../troubles/text/config.gen.ts';
import { type Mismatch, mismatch } from './mismatches.ts';

const say = text.routes;

/** Only a risk: the pods may be defined in another file. */
export function orphanServices({ deployment, statefulSet }: Settings): readonly Mismatch[] {
  const services = deployment?.pods?.services ?? [];
  // Without a StatefulSet, each member usually has its own Service, and often its own file.
  if (statefulSet === undefined && services.some(({ selectsPods }) => selectsPods === true)) return [];
  return services
    .filter(({ isOrphan }) => isOrphan === true)
    .map((service) => mismatch('risk', service, say.noPods({ name: service.name }), say.noPodsFix));
}

export function unreachableEndpoints({ deployment }: Settings): readonly Mismatch[] {
  if (deployment?.compose === undefined || deployment.network !== 'own') return [];
  const { names, allNames, networks, endpoints } = deployment.compose;
  return endpoints.flatMap((endpoint) => {
    const { service, host, networks: own } = endpoint;
    if (own === undefined || allNames === null) return [];
    if (names.includes(host) && !own.some((network) => networks.includes(network)))
      return [mismatch('risk', endpoint, say.noNetwork({ service, host }), say.noNetworkFix)];
    // Compose also resolves PROJECT-SERVICE-1.
    const isKnown = allNames.some((name) => host === name || host.includes(`-${name}-`));
    if (isKnown || !/^[a-z\d-]*etcd[a-z\d-]*$/.test(host)) return [];
    return [mismatch('risk', endpoint, say.unknownHost({ service, host }), say.unknownHostFix)];
  });
}
