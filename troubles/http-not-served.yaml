told: a member serves gRPC, but its HTTP endpoints hang or fail
why: Health checks, Prometheus and clients of the JSON gateway, such as Patroni and APISIX, use HTTP. These clients fail, although etcdctl, which uses gRPC, still works.
remedy: Look for gateway errors in the member's log, and check any proxy in front of its client port. To separate HTTP from gRPC traffic, set --listen-client-http-urls. For health checks, set --listen-metrics-urls.
effect: away
caused-by:
  member: [few-descriptors, cpu, cpu-quota, certificate, path-mtu, packet-loss, low-bandwidth]
rule:
  title: Members respond on every protocol
  threshold: /version, /readyz, /health and the JSON gateway respond, if gRPC does
  warns: The check warns if a member responds to gRPC requests, but one of its HTTP endpoints hangs or fails twice. The endpoints are `/version`, `/readyz`, `/health` and the JSON gateway.
  effect: slow
examples: []
