# The certificates of a running cluster.
notPresented: it presented no certificate
nonePresented: 'not known: no member presented a certificate'
noTls: no TLS

expires: the certificate of {of} expires on {date}, in {days} {days|day|days}
expired: the certificate of {of} expired on {date}
more: '{first}, and {others} {others|other expires|others expire} within {days} days'
moreExpired: '{first}, and {others} {others|other has|others have} expired too'

renew:
  plain: Renew the certificate, and restart one member at a time.
  # https://docs.k3s.io/cli/certificate: a start renews what expires within 90 days.
  byRestart: 'Restart {distribution} on one server at a time: it renews its certificates when it starts.'
  byVendor: 'Follow the {distribution} documentation to renew it: {distribution} issues these certificates.'
  ca: This is a CA, which "kubeadm certs renew" does not renew. Rotate it as the Kubernetes documentation describes.
  startFirst: 'Start or reconnect {down} first: the renewal restarts each member, and quorum would be lost.'
  kubeadm: Renew the certificates and restart the control plane, on one node at a time, and stop if that fails. Then replace your copies of /etc/kubernetes/admin.conf, which is renewed too.

# These follow "its certificate".
fault:
  expired: expired on {date}
  lacks: lacks {lacks}
  otherCa: was issued by a different CA ({issuer}) than the other members' certificates
  otherCaKey: was issued by a different CA than the other members' certificates (also named {issuer}, but with another key)

rejected:
  byPeers: other members reject {name}, whose certificate {fault}
  unknown: 'the peer certificate of {name} {fault}; without the metrics of its peers, it is unknown whether they reject it'
  byPeersRemedy: Issue a corrected peer certificate from the CA in the other members' --peer-trusted-ca-file. Restart the member with it (--peer-cert-file, --peer-key-file), and with the same --peer-trusted-ca-file.
  lacking: the certificate of {name} lacks {lacks}
  byClients: 'etcdctl, kube-apiserver and other Go clients reject a server certificate: {lacking}'
  byClientsRemedy: Issue certificates that list all hostnames and addresses as subject alternative names (SANs), and restart one member at a time.
  byGateway: "etcd's HTTP API does not work on {members}: {why}"
  byGatewayRemedy: 'Give the gRPC gateway a certificate that is valid for client authentication. Since etcd 3.5, set --client-cert-file and --client-key-file. In older versions, the gateway uses the server certificate. That certificate must then have "extendedKeyUsage = serverAuth, clientAuth", and its CA must be in --trusted-ca-file. etcdctl and Kubernetes do not need this API: --enable-grpc-gateway=false disables it, and stops the "bad certificate" log lines.'
