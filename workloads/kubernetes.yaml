# yaml-language-server: $schema=workload.schema.json
#
# Tests whether etcd sustains a Kubernetes cluster of a given size. The workload models the requests of the API servers:
# node lease renewals, node status updates, pod churn, events, watches, object counts, one full pod list, and one
# compaction.
#
#   bench run kubernetes --target etcd:3
#   bench run kubernetes --set nodes=5000 --set podsPerSec=20 --target etcd:3
#   bench run kubernetes --search nodes --target etcd:3
#   bench run kubernetes --target embedded:3 --target etcd:3
#
# The comments cite files in github.com/kubernetes/kubernetes, unless they name another repository. "apiserver" stands
# for staging/src/k8s.io/apiserver/pkg. Values marked as estimates have no source. To measure your own cluster, use
# `bench record`.
#
name: kubernetes
description: Models the etcd traffic of a Kubernetes cluster with a given node count and pod churn.

parameters:
  nodes: 1000
  # Pods started per second, as in a rollout. Pods are deleted at the same rate. This rate does not scale with nodes.
  podsPerSec: 10 # LOAD_TEST_THROUGHPUT in kubernetes/perf-tests, clusterloader2/testing/load/config.yaml
  podsPerNode: 30 # PODS_PER_NODE, in the same file
  apiServers: 3 # one per member of a three-member cluster

clients: 500 # an estimate: enough that no request waits for a client
connections: 30 # an estimate
timeout: 30s # an estimate of the time that a list may take

# Value sizes are for protobuf-encoded objects with managed fields. All sizes except the pod size are estimates.
prefixes:
  leases: # one Lease object per node; these are plain keys, unrelated to etcd leases
    keys: { size: 64B, count: =nodes, order: sequential }
    values: { size: 900B }
    preload: =nodes
  nodes:
    keys: { size: 64B, count: =nodes }
    values: { size: { min: 15KiB, max: 20KiB } }
    preload: =nodes
  pods:
    keys: { size: 96B, count: =nodes * podsPerNode }
    values: { size: 9600B } # 4 kB for a minimal pod, 10 to 20 kB with sidecars: etcd-io/etcd, issue 22332
    preload: =nodes * podsPerNode
  events:
    keys: { size: 96B }
    values: { size: 1KiB }
  # These resources rarely change, but the API servers still watch them.
  configmaps: {}
  deployments: {}
  endpointslices: {}
  namespaces: {}
  replicasets: {}
  secrets: {}
  serviceaccounts: {}
  services: {}

# An API server has one etcd client per resource. Each client watches its resource, and requests progress notifications
# while a consistent read waits.
watchers:
  prefixes:
    - leases
    - nodes
    - pods
    - events
    - configmaps
    - deployments
    - endpointslices
    - namespaces
    - replicasets
    - secrets
    - serviceaccounts
    - services
  count: =apiServers
  streams: =apiServers * 12 # one per prefix; a real cluster has more resources, which are also mostly idle
  prevKv: true
  progress: 100ms # progressRequestPeriod in apiserver/storage/cacher

phases:
  - name: warm-up
    warmUp: true
    duration: 5s
    mix: &mix # Each kubelet renews its lease every 10 s (nodeLeaseRenewIntervalFraction in pkg/kubelet/kubelet.go).
      - { op: update, prefix: leases, rate: =nodes / 10 }
      # Each kubelet reports an unchanged node status every 5 minutes (the default NodeStatusReportFrequency).
      - { op: update, prefix: nodes, rate: =nodes / 300 }
      # An estimate: starting a pod takes four writes (create, bind, two status updates). Deleting a pod takes three
      # (mark for deletion, final status update, delete).
      - { op: update, prefix: pods, rate: =podsPerSec * 7 }
      # The kubelet reads the pod before each of the three status updates (syncPod in
      # pkg/kubelet/status/status_manager.go).
      - { op: range, prefix: pods, rate: =podsPerSec * 3 }
      # Starting a pod emits five events: SuccessfulCreate, Scheduled, Pulled, Created and Started. Deleting a pod emits
      # two: Killing and SuccessfulDelete (pkg/kubelet/events/event.go, pkg/controller/controller_utils.go). Up to 1,000
      # events share a lease (apiserver/storage/etcd3/lease_manager.go). The TTL is one hour in Kubernetes but one
      # minute here, so that events expire as fast as they are created, as in a long-running cluster.
      - { op: put, prefix: events, rate: =podsPerSec * 7, lease: { ttl: 60s, keys: 1000 } }
      # Each API server counts each resource once a minute (CountMetricPollPeriod in apiserver/server/options/etcd.go).
      - { op: range, prefix: leases, rate: =apiServers / 60, span: prefix, only: count }
      - { op: range, prefix: nodes, rate: =apiServers / 60, span: prefix, only: count }
      - { op: range, prefix: pods, rate: =apiServers / 60, span: prefix, only: count }
      - { op: range, prefix: events, rate: =apiServers / 60, span: prefix, only: count }
      - { op: range, prefix: configmaps, rate: =apiServers * 8 / 60, span: prefix, only: count } # for all 8 idle resources
      # Compaction runs every 5 minutes (DefaultCompactInterval in apiserver/storage/storagebackend/config.go).
      - { op: compact, rate: =1 / 300 }
      # One API server starts halfway through the run. Its watch cache lists all pods in pages of 10,000 keys
      # (storageWatchListPageSize in apiserver/storage/cacher/cacher.go).
      - { op: range, prefix: pods, rate: =1 / 300, span: prefix, limit: 10000, pages: true, even: true }

  - name: load
    arrival: { model: open, spacing: poisson } # nodes and pods act independently
    duration: 5m30s # long enough to include the first compaction and its effects
    mix: *mix

quick: # too short to include the pod list and the compaction
  set:
    phases[1].duration: 90s

thresholds:
  minRate: 95%
  # The Kubernetes SLOs require a p99 of 1 s for mutating API calls and 5 s for pod startup
  # (github.com/kubernetes/community, sig-scalability/slos). An API call makes several sequential etcd requests, and a
  # pod start involves several controllers that wait for watch events. Each request and each event therefore gets a
  # tenth of the SLO.
  maxP99: 100ms
  maxEventP99: 500ms
  maxErrors: 0.1%
