told: a caller opens connections and closes them before the TLS handshake completes, as a TCP health check or a port scan does
why: etcd logs each connection that ends without a handshake. A client whose connect timeout is too short causes the same lines.
remedy: '{find-caller} If it is a probe or a load balancer, the lines are harmless: check /health over HTTP on --listen-metrics-urls to avoid them.'
effect: none
examples: []
