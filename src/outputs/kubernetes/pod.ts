/** An etcd pod, from `kubectl get` or `kubectl describe`. Times are ISO instants. Null means that the output omits the value. */
export interface EtcdPod {
  readonly name: string;
  readonly namespace: string | null;
  readonly node: string | null;
  /** etcd's `--name`. */
  readonly memberName: string | null;
  /** The addresses of the pod, and the hosts in its advertised URLs. */
  readonly addresses: readonly string[];
  /** Whether the etcd container is running. */
  readonly isRunning: boolean | null;
  readonly startedAt: string | null;
  readonly restarts: number | null;
  /** The latest time that the output mentions. The pod was collected no earlier. */
  readonly seenAt: string | null;
}
