told: a caller opens connections and closes them before the TLS handshake completes, as a TCP health check or a port scan does
why: etcd logs each connection that ends without a handshake. A client whose connect timeout is too short also causes these log lines.
remedy: '{find-caller} If it is a probe or a load balancer, the log lines are harmless. To avoid them, have the caller request /health over HTTP on --listen-metrics-urls.'
effect: none
examples: []
