told: etcd rejected HTTP requests because of their Host header
why: Without TLS, etcd accepts only the hostnames in --host-whitelist, to prevent DNS rebinding attacks.
remedy: Add the hostname that the client uses to --host-whitelist, or use HTTPS.
effect: later
log:
  tells:
    - rejecting HTTP request from "…" to prevent DNS rebinding attacks
    - rejecting HTTP request to prevent DNS rebinding attacks
examples:
  - '{"level":"warn","ts":"2026-03-01T10:00:00.000Z","caller":"embed/serve.go:460","msg":"rejecting HTTP request to prevent DNS rebinding attacks","host":"etcd.example.com"}'
