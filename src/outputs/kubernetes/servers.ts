/** Distinguishes etcd servers from the pods and containers around them: guards, operators, jobs, clients and sidecars. */

const helperRoles = `
  guard quorum operator druid backups? snapshots? snapshotter restore defrag\\w* compact\\w* maintenance cleanup job cronjob pre post hook
  client proxy grpc gateway exporter metrics monitor\\w* certs? setup init installer migrat\\w+ webhook controller-manager debug
  browser keeper ui workbench benchmark
`.match(/\S+/g)!;
const helper = new RegExp(`etcd-(?:[a-z]+-)?(?:${helperRoles.join('|')})(?:-|$)`);
/** The names of these pods end in the name of their node, which may contain "etcd". */
const namedAfterNode = /^(?:kube-(?!etcd)|installer-|revision-pruner-|cloud-controller-|nginx-proxy-|haproxy-)/;

/** For output that shows only the name of a pod. */
export function isServerName(pod: string): boolean {
  return /(?:^|-)etcd\d*(?:-|$)/.test(pod) && !helper.test(pod) && !namedAfterNode.test(pod);
}

/** The name of the StatefulSet, if the pod is named like one of its replicas. */
export function statefulSetOf(pod: string): string | null {
  return /^(.+)-\d{1,2}$/.exec(pod)?.[1] ?? null;
}

export interface ContainerSpec {
  readonly name: string;
  readonly image: string;
  /** The command and its arguments. */
  readonly words: readonly string[];
}

/** Clients and jobs use the image of etcd too, so the image alone is not enough. */
export function serverAmong<Spec extends ContainerSpec>(pod: string, containers: readonly Spec[]): Spec | undefined {
  const candidates = containers.filter(
    ({ words }) =>
      !/(?:^|\/)(?:etcdctl|etcdutl|sleep|tail)$/.test(words[0] ?? '') &&
      !words.some((word) => word === 'grpc-proxy' || word === 'gateway'),
  );
  const byCommand = candidates.find(
    ({ words }) => /(?:^|\/)etcd$/.test(words[0] ?? '') || builtInFlags(words) !== null,
  );
  if (byCommand !== undefined || helper.test(pod)) return byCommand;
  return (
    candidates.find(({ name }) => name === 'etcd' || name === 'etcd-member') ??
    candidates.find(({ image }) => isServerName(pod) && /etcd(?:-manager(?:-slim)?)?(?:[:@]|$)/.test(image))
  );
}

/** The flags of `bench node`; null for any other command. The image may have any name, and `bench` is its entry point. */
export function builtInFlags(words: readonly string[]): readonly string[] | null {
  const first = words.findIndex((word) => word.startsWith('-'));
  const isServer = words[first - 1] === 'node' && words.some((word) => word.startsWith('--listen-client-urls'));
  return isServer ? words.slice(first) : null;
}
