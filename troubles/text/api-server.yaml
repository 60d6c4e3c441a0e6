# The diagnosis of etcd through a Kubernetes API server. src/troubles/template.ts describes the syntax.
headline:
  line: '{state}[ (Kubernetes {version})]'
  PASS: etcd serves the API server's reads and writes
  WARNING: the API server's metrics show a problem with etcd
  FAIL: etcd fails the API server's requests
  INCONCLUSIVE: the API server does not show whether etcd accepts writes

readiness:
  ok: the API server's readiness check of etcd passes
  failed: the API server's readiness check of etcd fails
  unknown: /readyz did not report the state of etcd

requests:
  noMetrics: the API server's metrics were not read
  noWindow: no API server was scraped twice, and counters of different API servers cannot be compared
  noRequests: the API server completed no request to etcd during the check
  noCounter: this version of Kubernetes does not count failed etcd requests
  noWrite: 'no write to etcd succeeded in {ms}[, and {errors} failed]'
  writesFail: 'all {errors} writes of the API server to etcd failed in {ms}'
  errors: '{errors} of {requests} requests of the API server to etcd failed in {ms}'
  slow: '{slow} of {requests} requests of the API server to etcd took longer than {slowMs} in {ms}'

size:
  unknown: the API server does not report the size of the database
  noLimit: 'the database file is {bytes}; the API server does not report the quota'
  ofLimit: 'the database file is {bytes}, which is {share} of the standard limit of {provider} ({limitBytes})'
  nearDefault: "etcd's default quota is {bytes}, so check which quota this cluster has"

resources:
  title: Largest resources
  name: resource
  objects: objects
  bytes: estimated size
  custom: custom resource

remedy:
  own: Check etcd itself with the commands under "Not checked".
  managed: Only the provider can access this etcd. If the problem persists, open a support case with this report.

unseen:
  title: Not checked
  areas: "The API server does not show etcd's members, leader, alarms, quota, disk latency or server logs."
  managed: '{provider} runs this etcd, and only the provider can check it.'
  ssh: 'To check them, run this with the names of your control-plane nodes:'
  k3s: 'k3s runs etcd inside its own process, unless it uses SQLite or another SQL database. To check etcd, run this with the names of your server nodes:'
  talos: 'Talos runs etcd as a system service. To check it, run this with a control-plane node in place of NODE:'
  unknown: 'On a managed control plane, only the provider can check them. Otherwise, run this with the names of the hosts that run etcd:'
  application: "To check an application's etcd instead, add --namespace NAME."
