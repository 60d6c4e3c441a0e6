# What the errors of clients and wrappers show, and which evidence saved files lack.
rule:
  title: Clients and wrappers report no errors about etcd
  threshold: no current error
  past: 'client logs have {count} {count|error|errors} about etcd, none of which is both recent and persistent'

anyProgram: a client
anyServer: the server
error:
  known: '{problem}: "{message}" (reported by {program}[ for {endpoint}][, {times}])'
  refused: '{program} could not connect to etcd[ at {endpoint}]: connection refused[ ({times})], so etcd was not listening there'
  timeout: '{program} got no response from etcd[ at {endpoint}]: "{message}"[ ({times})]'
  unknown: '{program} reports an error about etcd[ at {endpoint}]: "{message}"[ ({times})]'
  # Only the end of a long log is read.
  times: 'at least {count} times[, last at {time}]'
  reason: '{program} reports that {problem}'
  start: '{member} does not start: {problem}'

missing:
  title: Next step
  fallbackTitle: If you cannot run bench there
  lacks: 'The input lacks {evidence}.'
  worker: This bundle shows no etcd service, as on a worker node. Point talosctl at a control-plane node.
  exhausted: The saved files do not show the cause.
  live: 'Run this read-only check on {host}:'
  collect: 'Collect the evidence with these read-only commands, and check it:'
  assumed: The input does not identify the Kubernetes distribution, so these commands assume kubeadm. On EKS, GKE or AKS, only the provider has access to etcd.
  otherRunner: These commands assume a systemd unit named etcd. For a container, use "docker logs" or "kubectl logs" in place of journalctl.
  orCompose: These commands assume the Helm chart. With Docker Compose, save the output of "docker compose logs etcd" instead.
  eachPod: Repeat these commands for the other etcd pods.
  namespace: If etcd is not in your current namespace, add -n with its namespace.
  managed: 'The cloud provider runs this etcd, and only the provider can read its logs. Open a support case with the error and the output of the read-only commands below. Behind Rancher or Lens, use kubectl 1.34 or later: with --raw, older versions can query another cluster.'

join: 'A join often fails because the member list still has a stale member, left by a node that was reset or deleted. On a control-plane node that works, look for a member whose node is gone or down, with these read-only commands:'

tls:
  likely: 'etcd probably requires TLS, and --cacert, --cert or --key is missing or wrong: {failure}'
  files: A TLS port needs the CA in etcd's --trusted-ca-file, and a client certificate and key that this CA has signed. With kubeadm, they are ca.crt, healthcheck-client.crt and healthcheck-client.key in /etc/kubernetes/pki/etcd.
  retry: 'Repeat the request with TLS. If it still fails, the server log of etcd shows why:'

connection:
  title: Test from the client
  run: "A timeout points to the network or to a stalled member; a TLS error shows that the port is reachable. Run this on the client's host, or in its pod:"
  gateway: '{program} uses the HTTP gateway of etcd, which etcdctl does not need. If only the second command returns 404, set "enable-grpc-gateway: true" in the etcd configuration (etcd 3.4 or later).'

unseen:
  title: Not checked
  live: 'The input lacks {evidence}. For a full check, run this on a host that runs etcd:'
  collect: 'The input lacks {evidence}. To check more, run:'

hosts:
  controlPlane: the affected control-plane node
  etcd: the host that runs etcd

evidence:
  log: "etcd's server log[ from {member}]"
  previousLog: the log of the previous container
  wrapperLog: the log of the service that starts etcd
  status: the status of the members
  members: the member list
  pods: the state of the etcd pods
  config: "etcd's configuration"
  metrics: "etcd's metrics"
  kernelLog: the kernel log

remedy:
  ca: Check that the client uses the CA that signed etcd's server certificate (etcdctl --cacert; kube-apiserver --etcd-cafile). In Kubernetes, etcd usually has its own CA.
  name: Connect with a hostname or IP address that the server certificate lists. If the client must use this address, the certificate needs it in subjectAltName.
  use: Check that the client is configured with a client certificate (extended key usage clientAuth), and that its endpoint is etcd's client port.
  server: Run "bench check" on a host that runs etcd before you change anything. A client's error does not show which member is affected.
  defrag: Defragmentation often outlasts etcdctl's --command-timeout (5 s by default), and then continues on the server. If the member responds to "etcdctl endpoint status", check whether its database has shrunk before you retry with --command-timeout=5m.
